package org.gatun.engine.totem.srp.membership;

import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.FailureDetector;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;

/**
 * Applies received joins to this node's proposal, by C corosync's rules or by those of link state; see
 * {@link Membership}. Confined to the ring thread.
 */
public final class JoinHandler {
    private final RingContext ring;
    private final Membership membership;
    private final MembershipProposal proposal;
    private final MembershipFilter filter;
    private final LinkStatePolicy linkState;
    private final FencingDeadline deadline;
    private final FailureDetector detector;
    private final JoinMessage join = new JoinMessage();

    public JoinHandler(final RingContext ring, final Membership membership) {
        this.ring = ring;
        this.membership = membership;
        this.proposal = membership.proposal;
        this.filter = membership.filter;
        this.linkState = membership.linkState;
        this.deadline = membership.deadline;
        this.detector = ring.detector;
    }

    public void onJoin(final Frame frame, final long nowNs) {
        if (!join.decode(frame) || join.systemFrom == 0 || !filter.isPlausibleInJoin(join.ringSeq)) {
            ring.counters.rxMsgDropped++;
            return;
        }
        // A node that was removed from the nodelist may still send a leave for its current ring.
        if (!(join.leave && ring.members().contains(join.systemFrom)) && filter.isUnconfigured(join.systemFrom)) {
            return;
        }
        if (filter.dropsJoin(join, membership.usesLinkState(), nowNs)) {
            ring.counters.rxMsgDropped++;
            return;
        }
        detector.onCapabilities(join.systemFrom, join.capabilities, nowNs);
        detector.onJoinReceived(join.systemFrom, nowNs);
        if (filter.isStaleAfterPause(join, nowNs) || !membership.admits(join.systemFrom, nowNs)) {
            return;
        }
        if (!filter.isStale(join.systemFrom, join.ringSeq)) {
            deadline.setPresent(
                    join.systemFrom,
                    join.proc.contains(ring.myId)
                            && !join.failed.contains(ring.myId)
                            && !join.failed.contains(join.systemFrom),
                    nowNs);
        }
        if (Long.compareUnsigned(ring.tokenRingSeq(), join.ringSeq) < 0) {
            ring.recordRingSeq(join.ringSeq);
        }
        switch (ring.state()) {
            case OPERATIONAL -> {
                if (!membership.predatesOperationalRing(join.systemFrom, join.ringSeq)
                        && !join.failed.contains(ring.myId)) {
                    process(nowNs);
                }
            }
            case GATHER -> process(nowNs);
            case COMMIT -> {
                if (concernsNewRing() || outgrowsNewRing()) {
                    process(nowNs);
                    membership.enterGather(GatherReason.JOIN_IN_COMMIT, nowNs);
                } else if (precludesNewRing()) {
                    // Yield alone. A failed list with only some of the members would compete with the sender's.
                    proposal.failNewMembers();
                    membership.enterGather(GatherReason.JOIN_IN_COMMIT, nowNs);
                }
            }
            case RECOVERY -> {
                if (concernsNewRing()) {
                    if (senderHasInstalledRing()) {
                        proposal.resetToNewRing();
                    }
                    process(nowNs);
                    ring.counters.recoveryTokenLost++;
                    membership.enterGather(GatherReason.JOIN_IN_RECOVERY, nowNs);
                }
            }
        }
    }

    private boolean concernsNewRing() {
        return ring.newMembers().contains(join.systemFrom) && Long.compareUnsigned(join.ringSeq, ring.seq()) >= 0;
    }

    /**
     * Returns whether a member that the commit token has not reached has meanwhile found another node, or will find that a
     * departed one is back. It will never accept the token, and C corosync waits for the token timeout then. A late join
     * cannot show either, and a replayed one shows it only once.
     */
    private boolean outgrowsNewRing() {
        final boolean isDeparture = join.leave || join.withdraws();
        if (!membership.usesLinkState() || filter.isStale(join.systemFrom, join.ringSeq) || isDeparture) {
            return false;
        }
        return ring.newMembers().contains(join.systemFrom)
                ? !join.proc.isSubsetOf(proposal.procList())
                : detector.departed().contains(join.systemFrom) && join.ringSeq > ring.oldRing.seq();
    }

    /**
     * Returns whether a member that the commit token has not reached now proposes a ring of several nodes without this
     * one. It will never accept the token, and waiting for the token timeout would only prolong this node's quorum.
     */
    private boolean precludesNewRing() {
        final boolean proposesOtherRing = join.failed.contains(ring.myId) && join.proc.size() - join.failed.size() > 1;
        if (membership.usesLinkState() || !proposesOtherRing) {
            return false;
        }
        final boolean isFromMember =
                ring.members().contains(join.systemFrom) && ring.newMembers().contains(join.systemFrom);
        final boolean isNotBeforeOldRing = Long.compareUnsigned(join.ringSeq, ring.oldRing.seq()) >= 0;
        return isFromMember && isNotBeforeOldRing && linkState.othersHaveMajority();
    }

    /**
     * Returns whether the join shows that its sender has already installed the ring being formed: it agreed on the same
     * failed list, and only installation clears that list. This node then resets its lists too.
     *
     * <p>C corosync keeps them. If a ring is interrupted after some members have installed it, the others again fail
     * the nodes outside it, and two rings that both do so can interrupt each other forever.
     */
    private boolean senderHasInstalledRing() {
        return join.ringSeq == ring.seq() && !proposal.failedList().isSubsetOf(join.failed);
    }

    private void process(final long nowNs) {
        final int from = join.systemFrom;
        if (join.leave && join.lastFailed != 0) {
            membership.onLeave(join.lastFailed);
        }
        if (membership.usesLinkState() && from != ring.myId && !ProtocolExtension.LINK_STATE.isIn(join.capabilities)) {
            membership.fallBackToCorosyncRules(nowNs);
        }
        if (membership.usesLinkState()) {
            processByLinkState(from, nowNs);
            return;
        }
        if (proposal.matches(join)) {
            if (membership.agree(join, nowNs)) {
                return;
            }
        } else if (addsToProposal() && !proposal.failedList().contains(from) && from != ring.myId) {
            // This node's own joins carry nothing new, and a forged one must not make it fail itself.
            proposal.restrict(join);
            final boolean gainedNodes = proposal.addAll(join.proc);
            final boolean changed = mergeFailed(from) || gainedNodes;
            if (!join.proc.isSubsetOf(proposal.procList())
                    || proposal.failedList().isFull()) {
                proposal.resetToLastMembership();
            }
            // C corosync re-enters gather even if the lists are unchanged. Two nodes that ignore each other's failed
            // list then respond to each other's joins forever, and neither consensus timer expires.
            if (changed) {
                final boolean wasForming = membership.isForming();
                membership.enterGather(GatherReason.MERGE_DURING_JOIN, nowNs);
                if (!gainedNodes && join.failed.contains(ring.myId) && linkState.othersHaveMajority()) {
                    membership.shortenConsensusTimeout(nowNs);
                }
                if (!gainedNodes && !wasForming && proposal.matches(join)) {
                    // Only the failed list changed, and it now matches the sender's, so count its agreement without
                    // another join.
                    membership.agree(join, nowNs);
                }
                return;
            }
        }
        if (ring.state() == RingState.OPERATIONAL) {
            membership.enterGather(GatherReason.JOIN_IN_OPERATIONAL, nowNs);
        }
    }

    private boolean addsToProposal() {
        return !join.proc.isSubsetOf(proposal.procList()) || !join.failed.isSubsetOf(proposal.failedList());
    }

    /** Adopts the failed list of a member, or fails a sender that has failed this node. Returns true on a change. */
    private boolean mergeFailed(final int from) {
        if (ring.members().contains(from)) {
            return filter.mergeFailed(join);
        }
        return join.failed.contains(ring.myId) && proposal.fail(from);
    }

    /**
     * Processes a join under link-state rules. It can add nodes to the gather and count towards consensus, but its
     * failed list excludes no node here.
     */
    private void processByLinkState(final int from, final long nowNs) {
        if (join.leave || join.withdraws()) {
            if (from != ring.myId && proposal.procList().contains(from) && detector.onLeave(from)) {
                if (join.leave) {
                    linkState.onCandidatesChanged(nowNs);
                } else {
                    linkState.onWithdrawal(nowNs);
                }
                membership.applyExclusions(GatherReason.MERGE_DURING_JOIN, nowNs);
            }
            return;
        }
        detector.onRunning(from);
        membership.applyExclusions(GatherReason.MERGE_DURING_JOIN, nowNs);
        if (proposal.failedList().contains(from)) {
            return;
        }
        if (from != ring.myId) {
            linkState.onJoin(join.failed, proposal.failedList(), nowNs);
        }
        if (proposal.addAll(join.proc)) {
            linkState.onGatherGrown(nowNs);
            membership.enterGather(GatherReason.MERGE_DURING_JOIN, nowNs);
        } else if (ring.state() == RingState.OPERATIONAL) {
            membership.enterGather(GatherReason.JOIN_IN_OPERATIONAL, nowNs);
        }
        if (ring.state() == RingState.GATHER && proposal.matches(join)) {
            membership.agree(join, nowNs);
        } else if (from != ring.myId) {
            proposal.removeAgreement(from);
        }
    }
}
