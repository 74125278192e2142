package org.gatun;

import java.util.Comparator;
import java.util.Objects;

/**
 * Decides which partitions may change a replicated state, and whose state wins when diverged partitions merge. All
 * replicas must use the same policy, except that the two counts are fixed by the replicas that create the state.
 *
 * @param quorumSize the number of nodes that must hold a command before it is committed
 * @param voterCount the number of nodes that must have a replica before a new state is created. Only those nodes vote
 *     from then on. With {@link Integer#MAX_VALUE}, every node votes and a quorum is enough to create the state
 * @param mergePriority the order of partitions in a merge: the greatest keeps its state, and the others lose their
 *     changes
 */
public record PartitionPolicy(int quorumSize, int voterCount, Comparator<Partition> mergePriority) {
    private static final Comparator<Partition> BY_RECENCY =
            Comparator.comparingLong(Partition::epoch).thenComparingLong(Partition::changes);

    /** Creates a partition policy, rejecting one under which no partition could make progress. */
    public PartitionPolicy {
        if (quorumSize < 1 || quorumSize > voterCount) {
            throw new IllegalArgumentException(
                    "quorumSize out of range 1..voterCount: quorumSize=" + quorumSize + ", voterCount=" + voterCount);
        }
        Objects.requireNonNull(mergePriority);
    }

    /**
     * Returns a policy that requires a majority. At most one partition makes progress, and no committed command is
     * lost.
     *
     * @param voterCount the number of nodes that may have a replica. Creating a new state waits for all of them,
     *     because any one could hold an older state
     */
    public static PartitionPolicy majority(final int voterCount) {
        return new PartitionPolicy(voterCount / 2 + 1, voterCount, BY_RECENCY);
    }

    /**
     * Returns a policy that lets every partition make progress, however small. In a merge, the partition with the most
     * members wins, and among equals the one with the latest epoch, then the most changes. Replicas that hang for three
     * {@linkplain ReplicaOptions#withStallBound stall bounds} count as a partition.
     */
    public static PartitionPolicy allowAll() {
        return new PartitionPolicy(
                1,
                Integer.MAX_VALUE,
                Comparator.<Partition>comparingInt(
                                partition -> partition.members().size())
                        .thenComparing(BY_RECENCY));
    }
}
