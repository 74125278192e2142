package org.gatun.engine.totem.srp.membership;

import java.util.HashMap;
import java.util.Map;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Limits the effect of stale frames: those whose ring sequence number is below that of the last ring that this node
 * installed with the sender. Such a frame is late or replayed, or its sender has restarted with a lost or restored ring
 * id file. The wire does not show which, so a stale join may add nodes to a ring, but not evict a member. See
 * docs/PROTOCOL.md, 2.7. Confined to the ring thread.
 */
final class StaleFrameFilter {
    /**
     * For how long a node's stale joins count in one membership change, as a multiple of token + consensus. It lets a
     * restarted node outlast the timeouts of other nodes and a lost commit token.
     */
    private static final int GRACE_TIMEOUTS = 2;

    private final RingContext ring;
    /** The sequence number of the last ring installed with each node. */
    private final Map<Integer, Long> sharedRingSeq = new HashMap<>();
    /** The arrival of each node's first stale join in this membership change. */
    private final Map<Integer, Long> firstStaleJoinNs = new HashMap<>();
    /** The members whose joins have failed this node, and that it has not yet failed in return. */
    private final NodeSet accusers = new NodeSet();
    /** Whether a member's current join has failed this node in this membership change. */
    private boolean accusationConfirmed;

    StaleFrameFilter(final RingContext ring) {
        this.ring = ring;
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
    boolean admitStaleJoin(final int nodeId, final long nowNs) {
        final Long firstNs = firstStaleJoinNs.putIfAbsent(nodeId, nowNs);
        return firstNs == null || nowNs - firstNs < GRACE_TIMEOUTS * ring.detector.timeoutNs();
    }

    /**
     * Applies the failed list of a member's join. A stale list is not adopted. If it names this node, the sender is
     * failed only once a current join names this node too: the two may then form a quorate ring without it.
     *
     * @return true if {@code failedList} changed
     */
    boolean mergeFailed(final JoinMessage join, final NodeSet failedList) {
        final boolean isCurrent = !isStale(join.systemFrom, join.ringSeq);
        if (!join.failed.contains(ring.myId)) {
            return isCurrent && failedList.merge(join.failed);
        }
        accusationConfirmed |= isCurrent;
        accusers.add(join.systemFrom);
        if (!accusationConfirmed) {
            return false;
        }
        final boolean changed = failedList.merge(accusers);
        accusers.clear();
        return changed;
    }
}
