package org.gatun.engine.totem.srp.membership;

import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Screens the frames that can start or change a gather: joins, commit tokens and the messages of foreign rings. It
 * recognises those that are corrupt, stale or from outside the nodelist. Confined to the ring thread.
 */
final class MembershipFilter {
    /**
     * Ring sequence numbers from this value up are accepted only if they are close to the node's own, so that one
     * corrupt frame cannot exhaust the number space.
     */
    private static final long RING_SEQ_HIGH = 1L << 62;

    private static final long RING_SEQ_NEAR = 1L << 40;

    private static final long RING_SEQ_HIGHEST = RING_SEQ_HIGH + (RING_SEQ_HIGH >> 1);

    private final RingContext ring;
    private final MembershipProposal proposal;
    private final StaleFrameFilter staleFrames;
    private final LinkStatePolicy linkState;
    /** The last ring sequence number rejected as implausible, or 0 if none was. */
    private long rejectedRingSeq;

    /** True for one join interval from {@link #resumedNs}, while the backlog of a pause is read. */
    private boolean ignoresJoins;

    private long resumedNs;

    /** Whether {@link #firstForeignMessageNs} is set for the installed ring. */
    private boolean hasSeenForeignMessage;

    private long firstForeignMessageNs;

    MembershipFilter(
            final RingContext ring,
            final MembershipProposal proposal,
            final StaleFrameFilter staleFrames,
            final LinkStatePolicy linkState) {
        this.ring = ring;
        this.proposal = proposal;
        this.staleFrames = staleFrames;
        this.linkState = linkState;
    }

    void onGather() {
        hasSeenForeignMessage = false;
    }

    /**
     * Returns true for one join interval from the first message of a foreign ring of C corosync. Such a node reports
     * that it has lost quorum only when its service synchronization completes. That sends messages, and an immediate
     * join in response would interrupt it and leave the node quorate for another gather. A later message or
     * merge detect starts the merge.
     */
    boolean defersMerge(final int systemFrom, final long nowNs) {
        // A message from a member's foreign ring shows that it is this node whose quorum is stale.
        if (ring.state() != RingState.OPERATIONAL
                || ring.members().contains(systemFrom)
                || ring.detector.supports(systemFrom, ProtocolExtension.LINK_STATE)) {
            return false;
        }
        if (!hasSeenForeignMessage) {
            hasSeenForeignMessage = true;
            firstForeignMessageNs = nowNs;
        }
        return nowNs - firstForeignMessageNs < ring.parameters().join() * 1_000_000L;
    }

    /**
     * Returns whether a frame's sender is missing from the nodelist, and if so counts the frame as dropped. No token
     * can be sent to such a node, so a ring with it could never form. This happens when a node keeps running after it
     * was removed from the list or given another id.
     */
    boolean isUnconfigured(final int nodeId) {
        final boolean isUnconfigured = !ring.network.isConfigured(nodeId);
        if (isUnconfigured) {
            ring.counters.rxMsgDropped++;
        }
        return isUnconfigured;
    }

    /**
     * Returns whether a ring sequence number is plausible. Every node accepts every number below
     * {@link #RING_SEQ_HIGH}, so that all continue from the same one, even if a corrupt frame has raised it.
     */
    boolean isPlausible(final long ringSeq) {
        return ringSeq >= 0 && (ringSeq < RING_SEQ_HIGH || ringSeq - ring.tokenRingSeq() <= RING_SEQ_NEAR);
    }

    /**
     * Returns whether a join's ring sequence number is plausible or close to the one last rejected. The latter lets a
     * node with an empty state directory join a ring with very high numbers.
     */
    boolean isPlausibleInJoin(final long ringSeq) {
        if (isPlausible(ringSeq)) {
            return true;
        }
        final boolean isRepeated =
                ringSeq > 0 && ringSeq < RING_SEQ_HIGHEST && Math.abs(ringSeq - rejectedRingSeq) <= RING_SEQ_NEAR;
        rejectedRingSeq = ringSeq;
        return isRepeated;
    }

    /** Returns whether the join is a departure that is stale or removes no known node, or has been stale for too long. */
    boolean dropsJoin(final JoinMessage join, final boolean usesLinkState, final long nowNs) {
        final boolean isStale = staleFrames.isStale(join.systemFrom, join.ringSeq);
        if (join.leave) {
            return isStale || !proposal.procList.contains(join.systemFrom);
        }
        if (usesLinkState) {
            // Link state needs no time limit: it excludes a silent node regardless of joins.
            return isStale && join.withdraws();
        }
        return isStale && ring.state() != RingState.OPERATIONAL && !staleFrames.admitStaleJoin(join.systemFrom, nowNs);
    }

    /**
     * Drops the joins that were queued during a pause. If the other members can have evicted this node with a majority,
     * their probes are kept, and so are joins that propose such a majority. These make it give up its quorum at once.
     */
    boolean isStaleAfterPause(final JoinMessage join, final long nowNs) {
        final long pauseNs = ring.pauseDetector.pauseNs(nowNs);
        if (pauseNs == 0) {
            ignoresJoins &= nowNs - resumedNs < ring.parameters().join() * 1_000_000L;
            return ignoresJoins && !proposesMajorityWithoutThisNode(join);
        }
        ring.trace.pauseDetected(pauseNs / 1_000_000);
        ring.pauseDetector.clear(nowNs);
        resumedNs = nowNs;
        ignoresJoins = linkState.othersHaveMajority();
        return ignoresJoins || ring.transport.discardPending();
    }

    private boolean proposesMajorityWithoutThisNode(final JoinMessage join) {
        final TotemParameters p = ring.parameters();
        final NodeSet proposed = new NodeSet();
        proposed.setDifference(join.proc, join.failed);
        return join.failed.contains(ring.myId) && p.isMajority(p.votesOf(proposed.toArray()));
    }
}
