package org.gatun.engine.totem.srp.membership;

import java.util.HashMap;
import java.util.Map;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Screens the frames that can start or change a gather: joins, commit tokens and the messages of foreign rings. It
 * recognises those that are corrupt, stale or from outside the nodelist.
 *
 * <p>A frame is <em>stale</em> if its ring sequence number is below that of the last ring that this node installed with
 * the sender. It is late or replayed, or its sender has restarted with a lost or restored ring id file. The wire does
 * not show which, so a stale join may add nodes to a ring, but not evict a member. See docs/PROTOCOL.md, 2.7. Confined
 * to the ring thread.
 */
final class MembershipFilter {
    /**
     * Ring sequence numbers from this value up are accepted only if they are close to the node's own, so that one
     * corrupt frame cannot exhaust the number space.
     */
    private static final long RING_SEQ_HIGH = 1L << 62;

    private static final long RING_SEQ_NEAR = 1L << 40;

    /**
     * For how long a node's stale joins count in one membership change, as a multiple of token + consensus. It lets a
     * restarted node outlast the timeouts of other nodes and a lost commit token.
     */
    private static final int GRACE_TIMEOUTS = 2;

    private final RingContext ring;
    private final MembershipProposal proposal;
    private final LinkStatePolicy linkState;
    /** The sequence number of the last ring installed with each node. */
    private final Map<Integer, Long> sharedRingSeq = new HashMap<>();
    /** The arrival of each node's first stale join in this membership change. */
    private final Map<Integer, Long> firstStaleJoinNs = new HashMap<>();
    /** The members whose joins have failed this node, and that it has not yet failed in return. */
    private final NodeSet accusers = new NodeSet();
    /** Whether a member's current join has failed this node in this membership change. */
    private boolean accusationConfirmed;
    /** The last ring sequence number rejected as implausible, or 0 if none was. */
    private long rejectedRingSeq;

    /** True for one join interval from {@link #resumedNs}, while the backlog of a pause is read. */
    private boolean ignoresJoins;

    private long resumedNs;

    /** Whether {@link #firstForeignMessageNs} is set for the installed ring. */
    private boolean hasSeenForeignMessage;

    private long firstForeignMessageNs;

    MembershipFilter(final RingContext ring, final MembershipProposal proposal, final LinkStatePolicy linkState) {
        this.ring = ring;
        this.proposal = proposal;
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
        final boolean isRepeated = ringSeq > 0
                && ringSeq <= RingIdStore.SEQUENCE_MAX
                && Math.abs(ringSeq - rejectedRingSeq) <= RING_SEQ_NEAR;
        rejectedRingSeq = ringSeq;
        return isRepeated;
    }

    /** Returns whether the join is a departure that is stale or removes no known node, or has been stale for too long. */
    boolean dropsJoin(final JoinMessage join, final boolean usesLinkState, final long nowNs) {
        final boolean isStale = isStale(join.systemFrom, join.ringSeq);
        if (join.leave) {
            return isStale || !proposal.procList().contains(join.systemFrom);
        }
        if (usesLinkState) {
            // Link state needs no time limit: it excludes a silent node regardless of joins.
            return isStale && join.withdraws();
        }
        return isStale && ring.state() != RingState.OPERATIONAL && !admitStaleJoin(join.systemFrom, nowNs);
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

    /** Records the ring that was just installed. */
    void onInstall() {
        sharedRingSeq.keySet().removeIf(nodeId -> !ring.network.isConfigured(nodeId));
        for (int i = 0; i < ring.members().size(); i++) {
            sharedRingSeq.put(ring.members().get(i), ring.seq());
        }
        firstStaleJoinNs.clear();
        accusers.clear();
        accusationConfirmed = false;
    }

    boolean isStale(final int nodeId, final long ringSeq) {
        final Long shared = sharedRingSeq.get(nodeId);
        return shared != null && Long.compareUnsigned(ringSeq, shared) < 0;
    }

    /**
     * Records a stale join during a membership change. Without a time limit, replayed joins could agree forever on
     * behalf of a node that is down.
     *
     * @return true if the join still counts
     */
    private boolean admitStaleJoin(final int nodeId, final long nowNs) {
        final Long firstNs = firstStaleJoinNs.putIfAbsent(nodeId, nowNs);
        return firstNs == null || nowNs - firstNs < GRACE_TIMEOUTS * ring.detector.timeoutNs();
    }

    /**
     * Applies the failed list of a member's join. A stale list is not adopted. If it names this node, the sender is
     * failed only once a current join names this node too: the two may then form a quorate ring without it.
     *
     * @return true if this node's failed list changed
     */
    boolean mergeFailed(final JoinMessage join) {
        final boolean isCurrent = !isStale(join.systemFrom, join.ringSeq);
        if (!join.failed.contains(ring.myId)) {
            return isCurrent && proposal.failAll(join.failed);
        }
        accusationConfirmed |= isCurrent;
        accusers.add(join.systemFrom);
        if (!accusationConfirmed) {
            return false;
        }
        final boolean changed = proposal.failAll(accusers);
        accusers.clear();
        return changed;
    }
}
