package org.gatun.sim.ring;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.ProcessTrace;

/**
 * Records the trace of one incarnation of a node. It intercepts the callbacks from the ring to the group layer and
 * observes outgoing frames. Not thread-safe.
 */
public final class RingRecorder implements RingListener {
    private static final int[] NONE = {};

    /** The shortest frame into which a packet is split (PROTOCOL, 3.1). */
    private static final int MIN_SPLIT_LENGTH = 1200;

    private final RingListener layer;
    private final ProcessTrace trace;
    private final int nodeId;
    private final BiConsumer<ConfigurationId, int[]> installed;
    private final TransportControl network;
    /** Whether the last new frame of this visit has the length at which a packet is split. */
    private boolean lastFilledDatagram;

    /** The sequence numbers that this node has used in its last regular configuration. */
    private final Set<Integer> used = new HashSet<>();

    private List<TotemFrame.Reservation> announced = List.of();
    private ConfigurationId current;
    private int[] members = NONE;
    private TotemFrame incoming;
    private boolean acceptedToken;
    private int[] requestsTaken = NONE;
    /** The ring of the last delivery since the last regular configuration, or {@code null}. */
    private RingId deliveredIn;

    private int deliveredUpTo;
    /**
     * The ring of the last delivery before the token arrived. The token may be held, and requesting messages that
     * arrive meanwhile is legitimate.
     */
    private RingId visitIn;

    private int visitUpTo;
    /** The ring of the last token. The next fields are that token's seq and the highest aru seen in that ring. */
    private RingId tokenIn;

    private int tokenSeq;
    private int highestAru;
    private RingId passedIn;
    private int passedSeq;
    private boolean holding;

    public RingRecorder(
            final RingListener layer,
            final ProcessTrace trace,
            final int nodeId,
            final TransportControl network,
            final BiConsumer<ConfigurationId, int[]> installed) {
        this.layer = layer;
        this.trace = trace;
        this.nodeId = nodeId;
        this.network = network;
        this.installed = installed;
    }

    public int[] members() {
        return members;
    }

    /** Called before an incoming frame is passed to the ring. */
    public void onIncoming(final TotemFrame frame) {
        acceptedToken = false;
        incoming = frame.bytes().byteSize() >= 57 && frame.type() == TotemFrame.TOKEN ? frame : null;
    }

    /** Called after the ring has processed the incoming frame. */
    public void onIncomingProcessed() {
        incoming = null;
    }

    /** Called when the ring multicasts a frame. */
    public void onMulticast(final TotemFrame frame) {
        final long length = frame.bytes().byteSize();
        if (length < TotemFrame.PAYLOAD || !frame.isOrdinaryMcast() || frame.isRelayedSkip()) {
            return;
        }
        final RingId ring = frame.messageRing();
        final int epoch = trace.epochOf(ring);
        final int seq = frame.seq();
        final boolean isNew = frame.origin() == nodeId && !used.contains(seq);
        if (isNew && frame.isSkip()) {
            for (final int number : frame.skipped()) {
                used.add(number);
                trace.skip(epoch, number);
            }
        } else if (frame.isSkip()) {
            trace.retransmit(frame.origin(), epoch, ProcessTrace.skipCounter(seq), ring, seq, 0);
        } else if (isNew) {
            used.add(seq);
            if (lastFilledDatagram) {
                trace.part();
            }
            final long unused = Math.max(MIN_SPLIT_LENGTH, network.maxUnfragmentedLength()) - length;
            lastFilledDatagram = unused >= 0 && unused <= Short.BYTES;
            trace.send(epoch, frame.counter(), seq, frame.isSafe(), frame.hash());
        } else {
            trace.retransmit(frame.origin(), epoch, frame.counter(), ring, seq, frame.hash());
        }
    }

    @Override
    public void onWithheld(final MemorySegment segment, final long offset, final int length) {
        onMulticast(new TotemFrame(segment.asSlice(offset, length)));
    }

    /** Returns the seq field of the last accepted token. */
    public int tokenSeq() {
        return tokenSeq;
    }

    /** Returns true if this node has seen a token of the ring whose aru is at least {@code seq}. */
    public boolean isCoveredByAru(final RingId ring, final int seq) {
        return ring.equals(tokenIn) && highestAru - seq >= 0;
    }

    /** Returns true if the last incoming frame was a token that the ring accepted. */
    public boolean acceptedToken() {
        return acceptedToken;
    }

    /** Called when the ring sends a frame to one node, such as the token or a grant. */
    public void onUnicast(final TotemFrame frame) {
        final List<TotemFrame.Reservation> table = frame.reservations(nodeId);
        for (final TotemFrame.Reservation entry : table) {
            if (!announced.contains(entry)) {
                trace.reserve(entry.ring(), entry.first(), entry.last(), entry.owners());
            }
        }
        announced = table;
        if (frame.type() == TotemFrame.TOKEN) {
            onTokenForwarded(frame);
        }
    }

    private void onTokenForwarded(final TotemFrame token) {
        final RingId ring = token.tokenRing();
        final int tokenSeq = token.tokenSeq();
        if (ring.equals(passedIn) && tokenSeq == passedSeq) {
            return;
        }
        passedIn = ring;
        passedSeq = tokenSeq;
        if (ring.equals(visitIn) && current.equals(ConfigurationId.regular(ring))) {
            for (final int seq : token.requests()) {
                if (Arrays.stream(requestsTaken).noneMatch(taken -> taken == seq)) {
                    trace.requestRetransmit(ring, seq, visitUpTo);
                }
            }
        }
        holding = false;
        trace.passToken(ring, tokenSeq, token.ringSeq(), token.aru(), token.isParked());
    }

    @Override
    public void onPacket(final PooledFrame packet) {
        final TotemFrame frame = new TotemFrame(packet.segment().asSlice(packet.offset(), packet.length()));
        final int seq = frame.seq();
        deliveredIn = frame.messageRing();
        deliveredUpTo = seq;
        final int epoch = trace.epochOf(deliveredIn);
        trace.deliver(frame.origin(), epoch, frame.counter(), seq, frame.hash());
        layer.onPacket(packet);
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] newMembers,
            final int[] left,
            final int[] joined) {
        if (!transitional || current != null) {
            current = new ConfigurationId(ringId, transitional ? current.ring() : null);
            members = newMembers.clone();
            installed.accept(current, members);
            if (!transitional) {
                deliveredIn = null;
                holding &= ringId.equals(tokenIn);
                used.clear();
            }
            trace.install(current, members);
        }
        layer.onConfigurationChange(transitional, ringId, newMembers, left, joined);
    }

    @Override
    public void onSynchronisation() {
        layer.onSynchronisation();
    }

    @Override
    public void beforeVisit() {
        layer.beforeVisit();
    }

    @Override
    public void onEarlyDelivery() {
        layer.onEarlyDelivery();
    }

    @Override
    public void onTokenReceived() {
        if (incoming != null) {
            visitIn = deliveredIn;
            visitUpTo = deliveredUpTo;
            acceptedToken = true;
            holding = true;
            lastFilledDatagram = false;
            requestsTaken = incoming.requests();
            final RingId ring = incoming.tokenRing();
            final int aru = incoming.aru();
            highestAru = ring.equals(tokenIn) && aru - highestAru < 0 ? highestAru : aru;
            tokenIn = ring;
            tokenSeq = incoming.ringSeq();
            trace.token(ring, incoming.tokenSeq(), tokenSeq, aru, incoming.isParked());
            incoming = null;
        } else if (holding) {
            trace.burst();
        }
        layer.onTokenReceived();
    }

    @Override
    public void onContestedMessages() {
        layer.onContestedMessages();
    }

    @Override
    public void onUnconfirmedMessages() {
        layer.onUnconfirmedMessages();
    }

    @Override
    public void onTokenSent() {
        layer.onTokenSent();
    }
}
