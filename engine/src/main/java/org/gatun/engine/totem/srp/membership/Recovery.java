package org.gatun.engine.totem.srp.membership;

import static org.gatun.engine.totem.RingCorruptionError.check;

import java.util.Arrays;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.ordering.McastSender;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.OldRingState;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * The recovery phase of Totem: retransmits the old ring's messages on the new ring, then installs the new ring and
 * enters the operational state. Confined to the ring thread.
 */
public final class Recovery {
    /** The consecutive visits without the retransmission flag which show that no member has more to retransmit. */
    private static final int QUIET_VISITS = 2;

    final UnconfirmedMessages unconfirmed;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final McastSender sender;
    private final OldRingState oldRing;
    /** The transitional members: those that move from this node's old ring to the new one. */
    private final NodeSet transMembers = new NodeSet();

    private final NodeSet left = new NodeSet();
    private final NodeSet joined = new NodeSet();
    private final NodeSet failed = new NodeSet();
    /**
     * The highest old-ring sequence number that any transitional member has delivered. All old members had received the
     * safe messages up to it.
     */
    private int highDelivered;

    /** The complete commit token of the ring in recovery. */
    private CommitToken committed;

    private int installSeq;
    private int retransFlgCount;
    private int rotationCounter;
    private boolean setRetransFlg;
    /**
     * The number of visits at which this node sets the retransmission flag, once, even with nothing to resend. C
     * corosync resets its count of visits without the flag only when it passes the flag on or installs a ring. After an
     * interrupted recovery it would install this ring before it has the old messages, and could never receive them. It
     * takes two visits because a C representative does not count the flag of its own initial token.
     */
    private int flagVisits;
    /** The ring of the last recovery, if this node aborted it but kept its messages together with a quorum. */
    private RingId keptRing;

    public Recovery(final RingContext ring, final ReceiveWindow receiveWindow, final McastSender sender) {
        this.ring = ring;
        this.receiveWindow = receiveWindow;
        this.sender = sender;
        this.oldRing = ring.oldRing;
        this.unconfirmed = new UnconfirmedMessages(ring);
    }

    void enter(final CommitToken token, final long nowNs) {
        check(token.index == token.members.size(), "recovery starts from a complete commit token");
        receiveWindow.beginRecovery();
        sender.beginRecovery(nowNs);
        ring.network.membershipSize(token.members.size());
        committed = token;
        transMembers.clear();
        for (int i = 0; i < ring.members().size(); i++) {
            final int at = token.members.indexOf(ring.members().get(i));
            if (at >= 0 && oldRing.isOriginOf(token, at)) {
                transMembers.add(ring.members().get(i));
            }
        }
        check(
                ring.members().size() == 0 || transMembers.contains(ring.myId),
                "a node is in its own transitional configuration");
        boolean allReceived = true;
        int low = oldRing.highSeq();
        highDelivered = receiveWindow.highDelivered();
        for (int i = 0; i < token.members.size(); i++) {
            if (transMembers.contains(token.members.get(i)) && oldRing.isOriginOf(token, i)) {
                allReceived &= token.received[i] != 0;
                low = SequenceNumbers.min(low, token.aru[i]);
                highDelivered = SequenceNumbers.max(highDelivered, token.highDelivered[i]);
            } else if (keptRing != null && token.comesFrom(i, keptRing.representative(), keptRing.sequence())) {
                // A member has installed that ring, so all its transitional members have kept the same messages.
                receiveWindow.confirmKept();
            }
        }
        keptRing = null;
        if (!allReceived) {
            ring.trace.recoveryOriginates(sender.originate(low, oldRing.highSeq(), transMembers.size()));
        }
        final boolean isEmpty = ring.usesFastFormation()
                && Arrays.stream(token.received, 0, token.members.size()).allMatch(received -> received != 0);
        installSeq = ring.firstSeq();
        // The commit token may already show that no member has anything to retransmit. An abort then has nothing to
        // keep.
        retransFlgCount = isEmpty ? QUIET_VISITS : 0;
        rotationCounter = 0;
        setRetransFlg = false;
        flagVisits = ring.hasCMember() ? 2 : 0;
        ring.tokenTimers.arm(nowNs);
        ring.enter(RingState.RECOVERY, null);
    }

    /** Returns whether the transitional members are a quorum. A node that is not synchronised knows that only if all are. */
    private boolean hasTransitionalQuorum() {
        return ring.members().isSubsetOf(transMembers) || isQuorum(transMembers);
    }

    private boolean isQuorum(final NodeSet nodes) {
        return ring.quorumRule().hasQuorumToLose() && ring.keepsQuorum(nodes);
    }

    /** Returns the retransmission flag for the representative's first token on the new ring. */
    public boolean announceRetransmission() {
        setRetransFlg = flagVisits > 0 || sender.hasRecoveryBacklog();
        flagVisits = 0;
        return setRetransFlg;
    }

    /**
     * Applies the termination rules of recovery on a token visit.
     *
     * @param holds whether the ring has been idle for so long that this node would hold the token
     * @return true if the ring becomes operational with this visit
     */
    public boolean onTokenVisit(final OrfToken token, final boolean holds) {
        if (flagVisits > 0 || sender.hasRecoveryBacklog()) {
            flagVisits = Math.max(0, flagVisits - 1);
            if (token.retransFlg == 0) {
                flagVisits = 0;
                token.retransFlg = 1;
                setRetransFlg = true;
            }
        } else if (token.retransFlg != 0 && (setRetransFlg || holds)) {
            // Also clear a flag that this node did not set if the ring is idle. It probably comes from a corrupted
            // token, and recovery would never end. A node that does have messages to retransmit sets it again on its
            // next visit, and one rotation without the flag does not end recovery.
            token.retransFlg = 0;
            setRetransFlg = false;
        }
        retransFlgCount = token.retransFlg == 0 ? retransFlgCount + 1 : 0;
        if (retransFlgCount == QUIET_VISITS) {
            installSeq = token.seq;
        }
        if (retransFlgCount > QUIET_VISITS && SequenceNumbers.lessOrEqual(installSeq, token.aru)) {
            rotationCounter++;
        } else {
            rotationCounter = 0;
        }
        return rotationCounter == 2;
    }

    /**
     * Aborts any recovery in progress without installing the ring. All recovered messages are kept if another member may
     * have installed it. In a ring with a C member they are dropped, as in C corosync.
     */
    void abort() {
        final boolean mayBeInstalledElsewhere =
                retransFlgCount >= QUIET_VISITS && SequenceNumbers.lessOrEqual(installSeq, receiveWindow.aru());
        if (ring.state() == RingState.RECOVERY
                && ring.supports(ProtocolExtension.SAFE_DELIVERY)
                && mayBeInstalledElsewhere) {
            receiveWindow.keepRecovered(transMembers);
            keptRing = hasTransitionalQuorum() ? ring.id() : null;
        }
    }

    /**
     * Delivers the remaining messages of the old ring, reports the transitional and regular configurations, and starts
     * the new ring.
     *
     * @param leaving the nodes that have sent a leave message
     */
    void enterOperational(final NodeSet leaving) {
        check(
                ring.state() == RingState.RECOVERY && rotationCounter == 2,
                "a ring is installed only after its recovery is complete");
        check(transMembers.isSubsetOf(ring.newMembers()), "the transitional members are members of the new ring");
        receiveWindow.unpackRecovered();
        receiveWindow.acknowledgements.confirm(hasTransitionalQuorum() ? oldRing.highSeq() : highDelivered);
        // The messages that a quorum holds go first. They may end a synchronisation, which would release the events.
        receiveWindow.deliver(oldRing.highSeq(), highDelivered, null);
        if (!hasTransitionalQuorum() && receiveWindow.hasUnconfirmed(transMembers)) {
            unconfirmed.record(transMembers);
        }
        if (!unconfirmed.isEmpty()) {
            ring.listener.onUnconfirmedMessages();
        }
        // Nothing more can be learned about the rest, so it no longer waits in the ring.
        receiveWindow.acknowledgements.confirm(oldRing.highSeq());
        receiveWindow.deliver(oldRing.highSeq(), highDelivered, null);
        left.setDifference(ring.members(), transMembers);
        joined.setDifference(ring.newMembers(), transMembers);
        failed.setDifference(left, leaving);
        ring.install(committed.capabilities);
        ring.counters.tokenGaps.onInstall(
                ring.parameters(), ring.members().size(), left.size(), joined.size(), ring.counters.lastTokenRxNs);
        final RingId id = ring.id();
        ring.listener.onConfigurationChange(
                /* transitional= */ true, id, transMembers.toArray(), left.toArray(), new int[0]);
        sender.synchronising();
        // All transitional members have the remaining messages, but the departed members may not.
        receiveWindow.deliver(oldRing.highSeq(), oldRing.highSeq(), transMembers);
        if (unconfirmed.areContested(committed, joined)) {
            unconfirmed.clear();
            ring.trace.messagesContested();
            ring.listener.onContestedMessages();
        }
        ring.listener.onSynchronisation();
        ring.listener.onConfigurationChange(
                /* transitional= */ false, id, ring.newMembers().toArray(), new int[0], joined.toArray());
        receiveWindow.adoptRecoveryQueue();
        ring.trace.membershipFormed(id, ring.members().toArray(), joined.toArray(), left.toArray(), failed.toArray());
        ring.enter(RingState.OPERATIONAL, null);
    }
}
