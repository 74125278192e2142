package org.gatun.engine.totem.srp.unicast;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;

/**
 * Flow control for the frames that clients cause outside the ordered stream: datagrams, reports and requests for reports.
 * A member gets one window of packets and then a credit request. That follows them through the network's queues, so the
 * member's grant shows that they have left the network. The token cannot show this: it takes another path, and an idle
 * ring holds it. The body of a request is a u64 id, which the grant echoes.
 *
 * <p><b>Invariant.</b> At most one window, rounded up to a frame, is in flight to a member. The windows of all members
 * together occupy a port of 10 Mbit/s for at most an eighth of the token timeout: the slowest supported network. That
 * bound excludes the rounding, which adds up to a frame per sender. With {@code link_mode} active or rr, a grant proves
 * only that one link has drained, which may be the fastest, so the invariant does not hold for a slower one.
 * <pre>
 *  state    event                      action
 *  open     a frame                    send it; if that uses up the window, request credit: waiting
 *  waiting  a frame                    queue it, or drop it if the queue is full
 *  waiting  a timeout, frames queued   request again, and double the timeout; at token_retransmit, drop the queue
 *  waiting  the grant                  halve the window after a timeout, or else grow it; send the queue: open
 *  any      any other grant            ignore it
 *  any      a request                  grant it
 * </pre>
 * Neither a timeout nor a new ring gives credit, so a member that is paused or runs C corosync gets only one window.
 * Frames are not retransmitted. Allocates only for the first frames to a member. Confined to the ring thread.
 */
public final class UnicastSender {
    private static final int CREDIT_LENGTH = ExtensionEnvelope.BODY + Long.BYTES;
    /** The Ethernet MTU. A shorter packet counts as much, because many queues are limited in packets. */
    private static final int PACKET = 1500;
    /** The time for which a packet occupies a port of 10 Mbit/s. */
    private static final long PACKET_NS = 1_200_000;
    /** A quarter of Linux's default queue length. It limits the window for each peer, not the sum at a port. */
    private static final int MAX_WINDOW = 250;
    /** Holds the 16 chunks that a replica's transfer has in flight, and the votes among them. */
    private static final int DATAGRAM_QUEUE_BYTES = 160 * 1024;
    /** The rest is reserved for reports, so that tools work while a client floods the member. */
    private static final int QUEUE_BYTES = DATAGRAM_QUEUE_BYTES + 2 * ReportExchange.MAX_LENGTH;

    private static final class Peer {
        private int nodeId;
        private int window;
        /** The packets that may still be sent. The state is open while this is positive. */
        private int credit;
        /** The credit requests that have been sent for this window. */
        private int requests;

        private long requestId;
        private long requestedNs;
        private long timeoutNs;
        /** Frames, each after its length as an int. Null until one has had to wait. */
        private Frame queue;

        private int queuedBytes;
        /** Whether the queue has waited for a whole timeout when that expires. */
        private boolean wasQueuedAtRequest;
    }

    private final RingContext ring;
    private final Frame control;
    private final List<Peer> peers = new ArrayList<>();
    private long lastRequestId = Long.MIN_VALUE;

    public UnicastSender(final RingContext ring) {
        this.ring = ring;
        this.control = new Frame(ring.options.arena().allocate(CREDIT_LENGTH));
    }

    /** Returns whether the node is another member of the installed ring. */
    boolean isPeer(final int nodeId) {
        return nodeId != ring.myId && ring.members().contains(nodeId);
    }

    /** Sends, queues or drops a datagram. Does nothing unless the node is another member. */
    void sendDatagram(final int nodeId, final Frame frame, final int length) {
        send(nodeId, frame, length, DATAGRAM_QUEUE_BYTES);
    }

    /** Like {@link #sendDatagram}, for a report or a request for one. */
    void sendReport(final int nodeId, final Frame frame, final int length) {
        send(nodeId, frame, length, QUEUE_BYTES);
    }

    private void send(final int nodeId, final Frame frame, final int length, final int queueLimit) {
        if (!isPeer(nodeId)) {
            return;
        }
        final Peer peer = peer(nodeId);
        if (peer.credit > 0) {
            transmit(peer, frame, 0, length);
        } else {
            enqueue(peer, frame, length, queueLimit);
        }
        if (peer.credit <= 0) {
            // Callers have no clock. A time in the past makes the timer expire in the next cycle.
            ring.timers.arm(RingTimers.CREDIT, 0, ring.counters.lastTokenRxNs);
        }
    }

    /** Returns the state for a member. A new member takes over the memory of one that has left. */
    private Peer peer(final int nodeId) {
        Peer unused = null;
        for (int i = 0; i < peers.size(); i++) {
            final Peer peer = peers.get(i);
            if (peer.nodeId == nodeId) {
                return peer;
            }
            unused = isPeer(peer.nodeId) ? unused : peer;
        }
        if (unused == null) {
            unused = new Peer();
            peers.add(unused);
        }
        unused.nodeId = nodeId;
        unused.queuedBytes = 0;
        open(unused, MAX_WINDOW);
        return unused;
    }

    private void open(final Peer peer, final int window) {
        peer.window = Math.clamp(window, 1, maxWindow());
        peer.credit = peer.window;
        peer.requests = 0;
    }

    private int maxWindow() {
        final long shareNs = maxQueueNs() / (ring.members().size() - 1);
        final long packets = Math.min(shareNs / PACKET_NS, ring.network.receiveBufferBytes() / PACKET);
        return Math.clamp(packets, 1, MAX_WINDOW);
    }

    /** Returns the time for which all senders together may occupy a member's port. */
    private long maxQueueNs() {
        return ring.parameters().token() * 1_000_000L / 8;
    }

    private void transmit(final Peer peer, final Frame bytes, final int at, final int length) {
        if (ring.transport.isBackPressured()) {
            ring.counters.unicastsDropped++;
            return;
        }
        final int packets = Math.ceilDiv(length, Math.clamp(ring.network.maxUnfragmentedLength(), 1, PACKET));
        // The ring may have grown since the credit was granted.
        peer.credit = Math.min(peer.credit, maxWindow()) - packets;
        ring.transport.sendToken(peer.nodeId, bytes.segment(), bytes.offset() + at, length);
        ring.transport.flush();
    }

    private void enqueue(final Peer peer, final Frame frame, final int length, final int queueLimit) {
        final int end = peer.queuedBytes + Integer.BYTES + length;
        if (end > queueLimit) {
            ring.counters.unicastsDropped++;
            return;
        }
        if (peer.queue == null) {
            peer.queue = new Frame(ring.options.arena().allocate(QUEUE_BYTES));
        }
        peer.queue.putInt(peer.queuedBytes, length);
        peer.queue.view().putBytes(end - length, frame.view(), frame.offset(), length);
        peer.queuedBytes = end;
    }

    private void dropQueue(final Peer peer) {
        for (int at = 0; at < peer.queuedBytes; at += Integer.BYTES + peer.queue.getInt(at)) {
            ring.counters.unicastsDropped++;
        }
        peer.queuedBytes = 0;
    }

    /** Sends the credit requests that are due. */
    public void onTimer(final long nowNs) {
        for (int i = 0; i < peers.size(); i++) {
            final Peer peer = peers.get(i);
            if (isPeer(peer.nodeId)) {
                requestIfDue(peer, nowNs);
            } else {
                dropQueue(peer);
            }
        }
    }

    private void requestIfDue(final Peer peer, final long nowNs) {
        if (peer.credit > 0) {
            return;
        }
        final long maxTimeoutNs = ring.parameters().tokenRetransmit() * 1_000_000L;
        if (peer.requests == 0) {
            // The clock keeps the ids of an earlier incarnation from recurring.
            lastRequestId = Math.max(nowNs, lastRequestId + 1);
            peer.requestId = lastRequestId;
            // A timeout also signals delay, so a lasting load settles at a quarter of what the invariant allows.
            request(peer, Math.min(maxTimeoutNs, ring.counters.rotationTime.minNs() + maxQueueNs() / 4), nowNs);
        } else if (peer.queuedBytes > 0 && nowNs - peer.requestedNs >= peer.timeoutNs) {
            if (peer.wasQueuedAtRequest && peer.timeoutNs >= maxTimeoutNs) {
                dropQueue(peer);
            }
            request(peer, Math.min(maxTimeoutNs, 2 * peer.timeoutNs), nowNs);
        }
        if (peer.queuedBytes > 0) {
            ring.timers.armNoLaterThan(RingTimers.CREDIT, peer.timeoutNs - (nowNs - peer.requestedNs), nowNs);
        }
    }

    private void request(final Peer peer, final long timeoutNs, final long nowNs) {
        peer.requests++;
        peer.wasQueuedAtRequest = peer.queuedBytes > 0;
        peer.requestedNs = nowNs;
        peer.timeoutNs = timeoutNs;
        sendControl(peer.nodeId, ExtensionEnvelope.CREDIT_REQUEST, peer.requestId);
    }

    private void sendControl(final int nodeId, final int type, final long id) {
        if (!ring.transport.isBackPressured()) {
            ExtensionEnvelope.beginFrame(control, ring.myId, type);
            control.putLong(ExtensionEnvelope.BODY, id);
            ring.transport.sendToken(nodeId, control.segment(), 0, CREDIT_LENGTH);
            ring.transport.flush();
        }
    }

    /** Handles a credit request or grant. */
    public void onFrame(final Frame frame, final long nowNs) {
        if (frame.length() < CREDIT_LENGTH || !isPeer(frame.nodeId())) {
            return;
        }
        final long id = frame.getLong(ExtensionEnvelope.BODY);
        if (ExtensionEnvelope.frameType(frame) == ExtensionEnvelope.CREDIT_REQUEST) {
            sendControl(frame.nodeId(), ExtensionEnvelope.CREDIT_GRANT, id);
            return;
        }
        final Peer peer = peer(frame.nodeId());
        if (peer.requests > 0 && id == peer.requestId) {
            open(peer, peer.requests > 1 ? peer.window / 2 : peer.window + Math.ceilDiv(peer.window, 8));
            sendQueue(peer);
            requestIfDue(peer, nowNs);
        }
    }

    private void sendQueue(final Peer peer) {
        int at = 0;
        while (at < peer.queuedBytes && peer.credit > 0) {
            final int length = peer.queue.getInt(at);
            transmit(peer, peer.queue, at + Integer.BYTES, length);
            at += Integer.BYTES + length;
        }
        peer.queuedBytes -= at;
        if (peer.queuedBytes > 0) {
            MemorySegment.copy(peer.queue.segment(), at, peer.queue.segment(), 0, peer.queuedBytes);
        }
    }
}
