package org.gatun.engine.totem.srp;

import java.util.Arrays;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * Keeps a node that is cut off from delivering its own messages, which clients such as pmxcfs take for completed writes.
 * C corosync numbers a message only when the token has just arrived. A message that is numbered from a reservation, with
 * a token that was parked here, or at the first visit after the token was parked is <em>unacknowledged</em>. A flag in its
 * header shows that. Its sender's delivery stops at it until one of these happens:
 * <ul>
 * <li>All of the sender's <em>witnesses</em> have acknowledged it, or a later one. They are its predecessors in the ring,
 * as many as it needs to be the only quorum, without a quorum device. A node that has no quorum to lose needs none.
 * <li>The token has made a whole rotation since it was sent.
 * <li>A new ring is installed; see {@link org.gatun.engine.totem.TotemGroupListener#onUnacknowledgedMessages}.
 * </ul>
 *
 * A skip acknowledges the number that it names, and witnesses often skip, because they own the preceding numbers.
 * Otherwise they send an {@link ExtensionEnvelope} with the ring id and the u32 number. It is not retransmitted, because
 * the token follows. Confined to the ring thread; does not allocate per message.
 */
final class Acknowledgements {
    private static final int SEQ = ExtensionEnvelope.RING_BODY;
    private static final int LENGTH = SEQ + Integer.BYTES;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final Frame control;

    private final NodeSet witnesses = new NodeSet();
    /** For each of {@link #witnesses}, the number up to which it has acknowledged. */
    private final int[] acknowledgedBy = new int[NodeSet.MAX];
    /** The number up to which the next token acknowledges. */
    private int rotating;

    /** The members whose witness this node is. */
    private final NodeSet witnessed = new NodeSet();
    /** For each of {@link #witnessed}, the number of its last message. */
    private final int[] received = new int[NodeSet.MAX];
    /** Those of {@link #witnessed} to which an acknowledgement is due. */
    private final NodeSet due = new NodeSet();

    Acknowledgements(final RingContext ring, final ReceiveWindow receiveWindow) {
        this.ring = ring;
        this.receiveWindow = receiveWindow;
        this.control = new Frame(ring.options.arena().allocate(LENGTH, 8));
    }

    /** Call it when a ring has been installed, and when the quorum rule has changed. */
    void chooseWitnesses() {
        final NodeSet members = ring.members();
        final int position = members.indexOf(ring.myId);
        final NodeSet partition = new NodeSet();
        partition.add(ring.myId);
        witnesses.clear();
        for (int distance = 1; distance < members.size() && !isEnough(partition); distance++) {
            final int predecessor = members.get(Math.floorMod(position - distance, members.size()));
            partition.add(predecessor);
            witnesses.add(predecessor);
        }
        Arrays.fill(acknowledgedBy, receiveWindow.highDelivered());
        due.clear();
        witnessed.clear();
        partition.clear();
        // A member needs this node if it is not quorate with the members in between.
        for (int distance = 1; distance < members.size(); distance++) {
            final int successor = members.get((position + distance) % members.size());
            partition.add(successor);
            if (isEnough(partition)) {
                break;
            }
            witnessed.add(successor);
        }
    }

    /** Returns whether these members are quorate and the others are not. With {@code two_node}, both can be. */
    private boolean isEnough(final NodeSet partition) {
        final NodeSet others = new NodeSet();
        others.setDifference(ring.members(), partition);
        return ring.quorumRule() == QuorumRule.NONE || ring.keepsQuorum(partition) && !ring.keepsQuorum(others);
    }

    // ---- the sender

    /** Called when this node has sent these numbers without a rotating token. */
    void await(final int first, final int last) {
        if (witnesses.size() == 0) {
            return;
        }
        if (!receiveWindow.hasUnacknowledged()) {
            rotating = first - 1;
            Arrays.fill(acknowledgedBy, 0, witnesses.size(), rotating);
        }
        receiveWindow.addUnacknowledged(first, last);
    }

    /** Called when a token visit ends. */
    void beginRotation() {
        rotating = receiveWindow.highSeq();
    }

    /** Called when a token arrives. Returns whether a message was waiting, and may now be deliverable. */
    boolean endRotation() {
        final boolean isAwaited = ring.state() == RingState.OPERATIONAL && receiveWindow.hasUnacknowledged();
        if (isAwaited) {
            receiveWindow.acknowledge(rotating);
        }
        return isAwaited;
    }

    void onAcknowledgement(final Frame frame) {
        if (ring.isMyFrame(frame, LENGTH)) {
            onAcknowledged(frame.nodeId(), frame.getInt(SEQ));
        }
    }

    private void onAcknowledged(final int nodeId, final int seq) {
        final int witness = receiveWindow.isUnacknowledged(seq) ? witnesses.indexOf(nodeId) : -1;
        if (witness >= 0) {
            acknowledgedBy[witness] = SequenceNumbers.max(acknowledgedBy[witness], seq);
            int byAll = seq;
            for (int i = 0; i < witnesses.size(); i++) {
                byAll = SequenceNumbers.min(acknowledgedBy[i], byAll);
            }
            receiveWindow.acknowledge(byAll);
        }
    }

    // ---- the witness

    /** Handles a new frame of another member. */
    void onMessage(final Frame frame) {
        final int from = McastMessage.systemFrom(frame);
        if (McastMessage.isSkip(frame)) {
            onAcknowledged(from, McastMessage.skipCause(frame));
        } else if (McastMessage.requestsAcknowledgement(frame) && witnessed.contains(from)) {
            received[witnessed.indexOf(from)] = McastMessage.seq(frame);
            due.add(from);
        }
    }

    /** Called when this node has multicast a skip that names a number. */
    void onSkipSent(final int cause) {
        for (int i = due.size() - 1; i >= 0; i--) {
            if (received[witnessed.indexOf(due.get(i))] == cause) {
                due.remove(due.get(i));
            }
        }
    }

    boolean areDue() {
        return due.size() > 0;
    }

    /** Sends the acknowledgements that are due. One covers all frames of a sender in a receive batch. */
    void send() {
        for (int i = 0; i < due.size(); i++) {
            ring.beginFrame(control, ExtensionEnvelope.ACKNOWLEDGEMENT);
            control.putInt(SEQ, received[witnessed.indexOf(due.get(i))]);
            ring.transport.sendToken(due.get(i), control.segment(), 0, LENGTH);
            ring.transport.flush();
        }
        due.clear();
    }
}
