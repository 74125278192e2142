package org.gatun;

import java.util.Comparator;
import java.util.Objects;

/**
 * Decides which partitions may change a replicated state, and whose state wins when diverged partitions merge. All
 * replicas must use the same policy, except that the two counts are fixed by the replicas that create the state.
 *
 * @param needed the number of nodes that must hold a command before it is committed
 * @param nodes the number of nodes that must have a replica before a new state is created. Only those nodes vote from
 *     then on. With {@link Integer#MAX_VALUE}, every node votes and a quorum is enough to create the state
 * @param better the order of partitions in a merge: the greatest keeps its state, and the others lose their changes
 */
public record MergeRule(int needed, int nodes, Comparator<Side> better) {
    private static final Comparator<Side> LATER =
        Comparator.comparingLong(Side::epoch).thenComparingLong(Side::changes);

    /** Rejects a policy under which no partition could make progress. */
    public MergeRule {
        if (needed < 1 || needed > nodes) {
            throw new IllegalArgumentException("needed out of range 1..nodes: needed=" + needed + ", nodes=" + nodes);
        }
        Objects.requireNonNull(better);
    }

    /**
     * Returns a policy that requires a majority. At most one partition makes progress, and no committed command is
     * lost.
     *
     * @param nodes the number of nodes that may have a replica. Creating a new state waits for all of them, because any
     *     one could hold an older state
     */
    public static MergeRule majority(final int nodes) {
        return new MergeRule(nodes / 2 + 1, nodes, LATER);
    }

    /**
     * Returns a policy that lets every partition make progress, however small. In a merge, the partition with the most
     * members wins, and among equals the one with the most changes.
     */
    public static MergeRule everySide() {
        return new MergeRule(1, Integer.MAX_VALUE,
            Comparator.<Side>comparingInt(side -> side.members().size()).thenComparing(LATER));
    }
}
