package org.gatun;

import java.util.List;

/**
 * The quorum state of a partition. Immutable.
 *
 * @param isQuorate whether the partition has quorum
 * @param nodeIds its node ids in ascending order; empty if the engine is down or the cluster has no quorum provider
 */
public record QuorumState(boolean isQuorate, List<Integer> nodeIds) {
    /** Creates a quorum state with an immutable copy of the node ids. */
    public QuorumState {
        nodeIds = List.copyOf(nodeIds);
    }
}
