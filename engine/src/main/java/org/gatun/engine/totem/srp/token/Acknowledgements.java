package org.gatun.engine.totem.srp.token;

import org.gatun.engine.totem.srp.ordering.AcknowledgementTable;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * Tells the members which messages this node holds, so that they learn when a quorum does. Every message and skip
 * acknowledges too, and so does the token. An acknowledgement of its own is therefore needed only for speed, and is not
 * retransmitted. {@code docs/PROTOCOL.md}, 2.1, has the rules, and {@code src/test/spin/uniform.pml} the model.
 *
 * <pre>
 *  event                                                      acknowledgement to
 *  this node holds a message that requests one to its sender  the sender
 *  it holds a message that requests one to all                all
 *  it delivers its own message of the first kind              all, unless any two members are a quorum
 *  its delivery has waited for a whole rotation               all
 * </pre>
 *
 * An acknowledgement is an {@link ExtensionEnvelope} with this body:
 * <pre>
 *  offset  size  field      type    meaning
 *       0    12  ring_id    struct  u32 rep, u64 seq
 *      12     4  aru        u32     the sender has all frames up to here
 *      16     4  delivered  u32     it has delivered them up to here, so a quorum holds those
 *      20     8  held       u64     bit i: it holds aru + 1 + i
 * </pre>
 * Confined to the ring thread; does not allocate.
 */
final class Acknowledgements {
    private static final int ARU = ExtensionEnvelope.RING_BODY;
    private static final int DELIVERED = ARU + Integer.BYTES;
    private static final int HELD = DELIVERED + Integer.BYTES;
    private static final int LENGTH = HELD + Long.BYTES;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final AcknowledgementTable table;
    private final Frame control;
    private final NodeSet requesters = new NodeSet();

    /** Whether a frame has arrived since the last {@link #send}. */
    private boolean mayBeDue;
    /** The highest delivered number at the last {@link #send} or visit. */
    private int announced;
    /** The number for which delivery waited at the last visit, or else the last delivered one. */
    private int awaitedAtVisit;

    Acknowledgements(final RingContext ring, final ReceiveWindow receiveWindow) {
        this.ring = ring;
        this.receiveWindow = receiveWindow;
        this.table = receiveWindow.acknowledgements;
        this.control = new Frame(ring.options.arena().allocate(LENGTH, 8));
    }

    void onInstall() {
        announced = receiveWindow.highDelivered();
        awaitedAtVisit = announced;
    }

    /** Called for each new frame of the installed ring. */
    void onMessage() {
        mayBeDue = true;
    }

    /** Records an acknowledgement, and returns whether it was valid. */
    boolean onAcknowledgement(final Frame frame) {
        final boolean isValidPeerFrame = ring.isMyFrame(frame, LENGTH)
                && frame.nodeId() != ring.myId
                && ring.members().contains(frame.nodeId());
        final boolean isValid = isValidPeerFrame
                && receiveWindow.isNear(frame.getInt(ARU))
                && receiveWindow.isNear(frame.getInt(DELIVERED));
        if (isValid) {
            table.acknowledge(frame.nodeId(), frame.getInt(ARU), frame.getLong(HELD));
            table.confirm(SequenceNumbers.min(frame.getInt(DELIVERED), receiveWindow.highSeq()));
            mayBeDue = true;
        }
        return isValid;
    }

    /**
     * Delivers what a token confirms, and adds what this node knows to it. The token's aru confirms nothing while one member
     * lacks a message, so a node that still waits at its second visit acknowledges again.
     */
    void onToken(final OrfToken token, final int passedAru) {
        final boolean hasWaited = receiveWindow.awaitsQuorum();
        receiveWindow.updateSafeEnd(token.aru, passedAru);
        if (!ring.usesReservations()) {
            return;
        }
        if (token.confirmed != 0 && receiveWindow.isNear(token.confirmed) && token.seq - token.confirmed >= 0) {
            table.confirm(token.confirmed);
        }
        if (hasWaited) {
            receiveWindow.deliver();
        }
        announced = receiveWindow.highDelivered();
        table.confirm(announced);
        token.confirmed = table.confirmed();
        final int awaited = announced + (receiveWindow.awaitsQuorum() ? 1 : 0);
        if (awaited != announced && awaited == awaitedAtVisit) {
            encode(receiveWindow.heldAboveAru());
            ring.multicastToOthers(control, LENGTH);
        }
        awaitedAtVisit = awaited;
    }

    boolean mayBeDue() {
        return mayBeDue;
    }

    /** Sends the acknowledgements that are due, if the ring is operational. One covers a whole receive batch. */
    void send(final boolean isOperational) {
        mayBeDue = false;
        if (!isOperational) {
            return;
        }
        final long held = receiveWindow.heldAboveAru();
        final boolean isRequestedByAll = collectRequests(held);
        if (hasDeliveredOwnRequest() || isRequestedByAll) {
            encode(held);
            ring.multicastToOthers(control, LENGTH);
        } else if (requesters.size() > 0) {
            encode(held);
            for (int i = 0; i < requesters.size(); i++) {
                ring.transport.sendToken(requesters.get(i), control.segment(), 0, LENGTH);
                ring.transport.flush();
            }
        }
    }

    /**
     * Finds the {@link #requesters} among the held messages that this node's own entry of the table does not cover yet.
     *
     * @return whether one of those messages needs an acknowledgement to all members
     */
    private boolean collectRequests(final long held) {
        final int self = ring.members().indexOf(ring.myId);
        final int aru = receiveWindow.aru();
        final int end = aru + Long.SIZE - Long.numberOfLeadingZeros(held);
        boolean isForAll = false;
        requesters.clear();
        for (int seq = table.aruOf(self) + 1; seq - end <= 0; seq++) {
            final boolean isHeld = seq - aru <= 0 || (held >>> (seq - aru - 1) & 1) != 0;
            final Frame frame = isHeld && !table.hasAcknowledged(self, seq) ? receiveWindow.frame(seq) : null;
            final int from = frame == null ? ring.myId : McastMessage.systemFrom(frame);
            if (from != ring.myId && McastMessage.hasFlag(frame, McastMessage.ACKNOWLEDGE_TO_SENDER)) {
                requesters.add(from);
            }
            isForAll |= from != ring.myId && McastMessage.hasFlag(frame, McastMessage.ACKNOWLEDGE_TO_ALL);
        }
        table.acknowledge(ring.myId, aru, held);
        return isForAll;
    }

    /** Returns whether this node has just delivered a message that only it can know to be held by a quorum. */
    private boolean hasDeliveredOwnRequest() {
        boolean hasDelivered = false;
        while (announced - receiveWindow.highDelivered() < 0) {
            final Frame frame = receiveWindow.frame(++announced);
            hasDelivered |= frame != null
                    && McastMessage.systemFrom(frame) == ring.myId
                    && McastMessage.hasFlag(frame, McastMessage.ACKNOWLEDGE_TO_SENDER);
        }
        return hasDelivered && !table.isQuorumWithAnyOther();
    }

    private void encode(final long held) {
        ring.beginFrame(control, ExtensionEnvelope.ACKNOWLEDGEMENT);
        control.putInt(ARU, receiveWindow.aru());
        control.putInt(DELIVERED, receiveWindow.highDelivered());
        control.putLong(HELD, held);
    }
}
