package org.gatun.engine.totem.srp.membership;

import static org.gatun.engine.totem.RingCorruptionError.check;

import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.OldRingState;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * The commit phase of the Totem membership protocol. The commit token makes two rotations: the first collects each
 * member's state on its old ring, and the second distributes it and starts the recovery. Confined to the ring thread.
 */
public final class CommitPhase {
    /**
     * Upper bound of the random increment used when the next ring sequence number is not yet on disk, as after most
     * crashes. Keep it small: DLM 4.0 and older hang once the number exceeds 2^32.
     */
    private static final int MAX_RANDOM_SKIP = 1 << 20;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final Recovery recovery;
    private final MembershipProposal proposal;
    private final MembershipFilter filter;
    private final FencingDeadline deadline;
    private final OldRingState oldRing;
    private final Frame commitBytes;
    private final byte[] commitment;
    private final CommitToken incoming = new CommitToken();
    private final CommitToken token = new CommitToken();
    /** Whether this node, as the representative, has originated the new ring's first ORF token. */
    private boolean originatedOrfToken;
    /** The sequence number of the last ring whose quorum this node has reported. */
    private long reportedSeq;
    /** See {@link CommitToken#quorateSeq}. */
    private long quorateSeq;
    /** Whether a member of any ring of this node has known of a quorate ring. Its clients may complete writes without a message. */
    private boolean hasMetQuorum;

    CommitPhase(
            final RingContext ring,
            final ReceiveWindow receiveWindow,
            final Recovery recovery,
            final MembershipProposal proposal,
            final MembershipFilter filter,
            final FencingDeadline deadline) {
        this.ring = ring;
        this.receiveWindow = receiveWindow;
        this.recovery = recovery;
        this.proposal = proposal;
        this.filter = filter;
        this.deadline = deadline;
        this.oldRing = ring.oldRing;
        this.commitBytes = new Frame(ring.options.arena().allocate(CommitToken.LENGTH_MAX, 8));
        final ExitNotice notice = ring.options.exitNotice();
        this.commitment = notice == null ? new byte[ExitNotice.COMMITMENT_LENGTH] : notice.commitment();
    }

    void onSynchronised() {
        reportedSeq = ring.seq();
        onQuorumRuleChanged();
    }

    /**
     * Called for each new rule, because a quorum device may cast its vote after the synchronisation. The rings of engines that
     * have all just started count only from their first message: no write can have completed before that, so a majority that
     * has restarted does not contest the writes of the survivors.
     */
    public void onQuorumRuleChanged() {
        final boolean marksWrites =
                ring.usesReservations() && !ring.quorumRule().allowsDisjointQuorums();
        final boolean knowsNoWrite = marksWrites && !hasMetQuorum && receiveWindow.uniformRingSeq() == 0;
        if (ring.quorumRule().hasQuorumToLose() && !knowsNoWrite) {
            quorateSeq = Math.max(quorateSeq, reportedSeq);
        }
    }

    /** Originates the commit token for the proposed ring, of which this node must be the representative. */
    void createRing(final long nowNs) {
        long ringSeq = ring.tokenRingSeq() + 4;
        if (!ring.store.reserve(ringSeq)) {
            // The number is not on disk, or not yet. Instead of blocking, skip ahead at random, which also makes reuse
            // unlikely.
            ringSeq += ring.options.random().applyAsInt(MAX_RANDOM_SKIP);
        }
        token.create(ring.myId, ringSeq, proposal.candidates());
        token.capabilities = ring.ownCapabilities;
        enterCommit(nowNs);
    }

    private void enterCommit(final long nowNs) {
        recovery.abort();
        receiveWindow.saveOld();
        ring.form(token.ringRep, token.ringSeq, token.members);
        fillMyEntry();
        ring.timers.cancel(RingTimers.JOIN);
        ring.timers.cancel(RingTimers.SEND_JOIN);
        ring.timers.cancel(RingTimers.CONSENSUS);
        originatedOrfToken = false;
        ring.tokenTimers.arm(nowNs);
        ring.enter(RingState.COMMIT, null);
        sendToken(nowNs);
    }

    private void fillMyEntry() {
        final int mine = token.index;
        check(token.members.get(mine) == ring.myId, "a node fills in only its own entry of the commit token");
        token.oldRep[mine] = oldRing.rep();
        token.oldSeq[mine] = oldRing.seq();
        token.aru[mine] = oldRing.aru();
        token.highDelivered[mine] = receiveWindow.highDelivered();
        token.received[mine] = oldRing.aru() == oldRing.highSeq() ? 1 : 0;
        int highest = oldRing.aru();
        for (int i = 0; i <= mine; i++) {
            if (oldRing.isOriginOf(token, i)) {
                highest = SequenceNumbers.max(highest, token.aru[i]);
            }
        }
        for (int i = 0; i <= mine; i++) {
            if (oldRing.isOriginOf(token, i) && SequenceNumbers.less(token.aru[i], highest)) {
                token.received[i] = 0;
            }
        }
        token.capabilities &= ring.ownCapabilities;
        System.arraycopy(commitment, 0, token.commitments, mine * commitment.length, commitment.length);
        quorateSeq = Math.max(quorateSeq, receiveWindow.uniformRingSeq());
        token.quorateSeq[mine] = quorateSeq;
        token.unconfirmedSeq[mine] = recovery.unconfirmed.ringSeq();
        token.index = mine + 1;
    }

    /** Learns from the other members of the old ring that it was quorate, before this node recovers their messages. */
    private void learnOldQuorum() {
        for (int i = 0; i < token.members.size(); i++) {
            hasMetQuorum |= token.quorateSeq[i] != 0 || token.unconfirmedSeq[i] != 0;
            if (oldRing.isOriginOf(token, i) && token.quorateSeq[i] == oldRing.seq()) {
                quorateSeq = oldRing.seq();
            }
        }
    }

    /** Spreads a fallback to C corosync's rules. Its node has stopped probing, and would be excluded as silent. */
    private void agreeOnRules() {
        if (!proposal.usesLinkState()) {
            token.usesLinkState = false;
        } else if (!token.usesLinkState) {
            proposal.abandonLinkState();
        }
    }

    private void sendToken(final long nowNs) {
        agreeOnRules();
        token.tokenSeq++;
        ring.lastToken.store(ring.successor(), commitBytes, token.encode(commitBytes, ring.myId));
        ring.counters.membCommitTokenTx++;
        ring.transport.discardPendingSends();
        ring.timers.arm(RingTimers.TOKEN_RETRANSMIT, ring.parameters().tokenRetransmit(), nowNs);
        ring.lastToken.send();
        ring.lossRecovery.stop();
        ring.onCommitToken(token.capabilities);
        if (!ring.hasCMember()) {
            ring.lossRecovery.start(nowNs);
        }
    }

    /**
     * Returns whether the returning commit token still has this node's entry unchanged. Otherwise the node would be
     * missing from its own transitional configuration.
     */
    private boolean isOwnEntryIntact() {
        final int mine = incoming.members.indexOf(ring.myId);
        return oldRing.isOriginOf(incoming, mine) && incoming.aru[mine] == oldRing.aru();
    }

    /**
     * Returns whether the token is for this node, on its first rotation, and of a later ring of the proposed members.
     *
     * <p>C corosync accepts that only in gather. If commit tokens are slower than joins, the members then commit to an
     * attempt that the representative has abandoned, ignore its next one, and can stay one attempt behind forever.
     * Accepting the later token is the same as a token timeout just before it.
     */
    private boolean startsCommit() {
        final boolean mayRestartCommit = ring.state() == RingState.COMMIT && ring.offers(ProtocolExtension.LINK_STATE);
        if (ring.state() != RingState.GATHER && !mayRestartCommit) {
            return false;
        }
        final boolean isLaterRing = Long.compareUnsigned(incoming.ringSeq, ring.seq()) > 0;
        final boolean isForThisNode =
                incoming.index < incoming.members.size() && incoming.members.get(incoming.index) == ring.myId;
        return incoming.members.isEqualTo(proposal.candidates()) && isLaterRing && isForThisNode;
    }

    public void onCommitToken(final Frame frame, final long nowNs, final OrfTokenSource tokenSource) {
        if (!incoming.decode(frame) || !filter.isPlausible(incoming.ringSeq)) {
            ring.counters.rxMsgDropped++;
            return;
        }
        if (startsCommit()) {
            token.decode(frame);
            enterCommit(nowNs);
            return;
        }
        switch (ring.state()) {
            case COMMIT -> {
                final boolean hasVisitedAll =
                        incoming.index == incoming.members.size() && incoming.members.isEqualTo(ring.newMembers());
                if (ring.isMyRing(incoming.ringRep, incoming.ringSeq) && hasVisitedAll && isOwnEntryIntact()) {
                    token.decode(frame);
                    sendToken(nowNs);
                    tokenSource.beginRing();
                    ring.detector.onCommitted(token);
                    deadline.onCommitted(token, nowNs);
                    learnOldQuorum();
                    recovery.enter(token, nowNs);
                }
            }
            case RECOVERY -> {
                // A duplicate from the first rotation does not show that the second is complete.
                final boolean mayEndSecondRotation =
                        ring.hasCMember() || SequenceNumbers.lessOrEqual(token.tokenSeq, incoming.tokenSeq);
                final boolean mustOriginateToken = ring.isRep() && !originatedOrfToken;
                if (mustOriginateToken && ring.isMyRing(incoming.ringRep, incoming.ringSeq) && mayEndSecondRotation) {
                    originatedOrfToken = true;
                    tokenSource.originate(nowNs);
                }
            }
            default -> {}
        }
    }
}
