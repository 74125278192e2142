package org.gatun;

/**
 * Says how many nodes vote for a replicated state. A command is committed once a majority of them hold it, so at most
 * one partition makes progress. The number matters only when a state is created or lost; {@link
 * Replica#changeVoters} changes the voters later.
 *
 * @param voterCount the number of nodes that must run a replica before a state is created or counts as lost,
 *     because any one could hold it. Those nodes become the voters of a new state
 */
public record PartitionPolicy(int voterCount) {
    /**
     * Creates a policy.
     *
     * @throws IllegalArgumentException if the number is not positive
     */
    public PartitionPolicy {
        if (voterCount < 1) {
            throw new IllegalArgumentException("voterCount must be positive: voterCount=" + voterCount);
        }
    }

    /** Returns the policy for this many voters. */
    public static PartitionPolicy majority(final int voterCount) {
        return new PartitionPolicy(voterCount);
    }
}
