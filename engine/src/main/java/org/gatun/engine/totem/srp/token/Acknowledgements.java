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
 *  in a ring that {@linkplain SkipRelay relays skips}, also:
 *  it gets a message of the first kind, or withholds a skip   the sender
 *  it has skips to relay, and delivers its own message        all
 *  it has such skips, and its aru reaches its own safe one    all
 * </pre>
 *
 * An acknowledgement is an {@link ExtensionEnvelope} with this body:
 * <pre>
 *  offset  size  field      type    meaning
 *       0    12  ring_id    struct  u32 rep, u64 seq
 *      12     4  aru        u32     the sender has all frames up to here
 *      16     4  delivered  u32     it has delivered them up to here, so a quorum holds those
 *      20     8  held       u64     bit i: it holds aru + 1 + i
 *      28     4  single     u32     it holds this message, which may be beyond those. Omitted if the next field is
 *      32     n  skips      struct  a report of {@link SkipRelay}. Omitted if it is empty
 * </pre>
 * Confined to the ring thread; does not allocate.
 */
final class Acknowledgements {
    private static final int ARU = ExtensionEnvelope.RING_BODY;
    private static final int DELIVERED = ARU + Integer.BYTES;
    private static final int HELD = DELIVERED + Integer.BYTES;
    private static final int LENGTH = HELD + Long.BYTES;
    private static final int SINGLE = LENGTH;
    private static final int SKIPS = SINGLE + Integer.BYTES;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final AcknowledgementTable table;
    private final Frame control;
    private final SkipRelay relay;
    /** The members to which this node owes an acknowledgement. */
    private final NodeSet requesters = new NodeSet();
    /** For each of them, its latest message that this node holds, or a number up to the aru. */
    private final int[] singles = new int[NodeSet.MAX];

    /** Whether a frame has arrived since the last {@link #send}. */
    private boolean mayBeDue;
    /** The highest delivered number at the last {@link #send} or visit. */
    private int announced;
    /** The aru at the last {@link #send}. */
    private int completed;
    /** The number for which delivery waited at the last visit, or else the last delivered one. */
    private int awaitedAtVisit;

    Acknowledgements(final RingContext ring, final ReceiveWindow receiveWindow, final SkipRelay relay) {
        this.ring = ring;
        this.relay = relay;
        this.receiveWindow = receiveWindow;
        this.table = receiveWindow.acknowledgements;
        this.control = new Frame(ring.options.arena().allocate(SKIPS + SkipRelay.LENGTH_MAX, 8));
    }

    void onInstall() {
        announced = receiveWindow.highDelivered();
        awaitedAtVisit = announced;
        completed = announced;
        requesters.clear();
    }

    /** Called for each new frame of the installed ring, after this node has withheld its skips for it. */
    void onMessage(final Frame frame) {
        mayBeDue = true;
        // Only an acknowledgement reports withheld skips, so no other frame of this node can stand in for it.
        final boolean isOwed = relay.takeWithheld() || McastMessage.hasFlag(frame, McastMessage.ACKNOWLEDGE_TO_SENDER);
        final int from = McastMessage.systemFrom(frame);
        if (isOwed && ring.relaysSkips() && from != ring.myId) {
            addRequester(from);
            if (receiveWindow.holds(frame)) {
                singles[requesters.indexOf(from)] = McastMessage.seq(frame);
            }
        }
    }

    private void addRequester(final int nodeId) {
        if (requesters.add(nodeId)) {
            singles[requesters.indexOf(nodeId)] = receiveWindow.aru();
        }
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
            if (frame.length() > SKIPS && receiveWindow.isNear(frame.getInt(SINGLE))) {
                table.acknowledgeSingle(frame.nodeId(), frame.getInt(SINGLE));
                relay.decode(frame, SKIPS);
            }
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
        // The token confirms what this node has delivered, but carries no skips.
        final boolean owesRelay = hasDeliveredOwnRequest() && relay.hasUnrelayed();
        table.confirm(announced);
        token.confirmed = table.confirmed();
        final boolean mayAwaitRelay = relay.hasUnrelayed() && receiveWindow.aru() != receiveWindow.highSeq();
        final int awaited = announced + (receiveWindow.awaitsQuorum() || mayAwaitRelay ? 1 : 0);
        if (owesRelay || (awaited != announced && awaited == awaitedAtVisit)) {
            multicast(receiveWindow.heldAboveAru());
        }
        awaitedAtVisit = awaited;
    }

    boolean mayBeDue() {
        return mayBeDue;
    }

    /** Sends the acknowledgements that are due, if the ring is operational. One covers a whole receive batch. */
    void send(final boolean isOperational) {
        mayBeDue = false;
        if (isOperational) {
            final long held = receiveWindow.heldAboveAru();
            final boolean isRequestedByAll = collectRequests(held);
            final boolean owesRelay = hasCompletedOwnSafeMessage() && relay.hasUnrelayed();
            if (hasDeliveredOwnRequest() || isRequestedByAll || owesRelay) {
                multicast(held);
            } else if (requesters.size() > 0) {
                sendToRequesters(held);
            }
        }
        requesters.clear();
    }

    private void multicast(final long held) {
        ring.multicastToOthers(control, encode(held));
        relay.onRelayed();
    }

    private void sendToRequesters(final long held) {
        final int length = encode(held);
        for (int i = 0; i < requesters.size(); i++) {
            control.putInt(SINGLE, singles[i]);
            ring.transport.sendToken(requesters.get(i), control.segment(), 0, length);
            ring.transport.flush();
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
        for (int seq = table.aruOf(self) + 1; seq - end <= 0; seq++) {
            final boolean isHeld = seq - aru <= 0 || (held >>> (seq - aru - 1) & 1) != 0;
            final Frame frame = isHeld && !table.hasAcknowledged(self, seq) ? receiveWindow.frame(seq) : null;
            final int from = frame == null ? ring.myId : McastMessage.systemFrom(frame);
            if (from != ring.myId && McastMessage.hasFlag(frame, McastMessage.ACKNOWLEDGE_TO_SENDER)) {
                addRequester(from);
            }
            isForAll |= from != ring.myId && McastMessage.hasFlag(frame, McastMessage.ACKNOWLEDGE_TO_ALL);
        }
        table.acknowledge(ring.myId, aru, held);
        return isForAll;
    }

    /** Returns whether this node has just delivered its own message, for which the others may lack the quorum or skips. */
    private boolean hasDeliveredOwnRequest() {
        boolean isDue = false;
        while (announced - receiveWindow.highDelivered() < 0) {
            final Frame frame = receiveWindow.frame(++announced);
            if (frame != null && McastMessage.systemFrom(frame) == ring.myId && McastMessage.isUniform(frame)) {
                final boolean hasCollected = McastMessage.hasFlag(frame, McastMessage.ACKNOWLEDGE_TO_SENDER);
                isDue |= relay.hasUnrelayed() || (hasCollected && !table.isQuorumWithAnyOther());
            }
        }
        return isDue;
    }

    /** A safe message is delivered only when all members have the skips below it, so their relay cannot wait for that. */
    private boolean hasCompletedOwnSafeMessage() {
        boolean hasCompleted = false;
        for (completed = SequenceNumbers.max(completed, receiveWindow.highDelivered());
                completed - receiveWindow.aru() < 0;
                completed++) {
            final Frame frame = receiveWindow.frame(completed + 1);
            hasCompleted |= frame != null && McastMessage.systemFrom(frame) == ring.myId && McastMessage.isSafe(frame);
        }
        return hasCompleted;
    }

    /** Encodes an acknowledgement, and returns its length. */
    private int encode(final long held) {
        ring.beginFrame(control, ExtensionEnvelope.ACKNOWLEDGEMENT);
        control.putInt(ARU, receiveWindow.aru());
        control.putInt(DELIVERED, receiveWindow.highDelivered());
        control.putLong(HELD, held);
        control.putInt(SINGLE, receiveWindow.aru());
        final int end = ring.relaysSkips() ? relay.encode(control, SKIPS) : SKIPS;
        return end == SKIPS ? LENGTH : end;
    }
}
