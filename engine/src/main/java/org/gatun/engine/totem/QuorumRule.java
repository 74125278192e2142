package org.gatun.engine.totem;

/**
 * Predicts what becomes of the quorum that this node has last reported, if only some members of its ring remain. The
 * quorum provider supplies it, so that the ring counts votes exactly as the provider does. Implementations are
 * immutable.
 */
public interface QuorumRule {
    /** The rule of a node that has no quorum to lose, or no quorum provider. */
    QuorumRule NONE = partition -> Outcome.UNCHANGED;

    /** The effect of a partition on the reported quorum. */
    enum Outcome {
        /** The partition is quorate by itself, or the node has no quorum to lose. */
        UNCHANGED,
        /** The partition is quorate only if the quorum device chooses it. */
        DEVICE_DECIDES,
        /** The partition is not quorate. */
        LOST
    }

    /**
     * Returns the outcome for a partition.
     *
     * @param partition the ids of some nodes, with or without this one. A node whose votes are not known has none.
     */
    Outcome apply(int[] partition);

    /** Returns the votes of a member. */
    default int votesOf(final int nodeId) {
        return 1;
    }

    /** Returns the votes that make a partition quorate without a tie breaker or quorum device. */
    default long quorumVotes() {
        return Long.MAX_VALUE;
    }

    /**
     * Returns whether two partitions can be quorate at the same time, as with {@code two_node}. Each would complete its
     * own unconfirmed messages, so the ring follows C corosync's token rules.
     */
    default boolean allowsDisjointQuorums() {
        return false;
    }

    /**
     * Returns whether all members must hold a message, because a quorum device may choose which of them continue. Unlike
     * {@link #hasDevice}, this is also true on a member whose own device is not registered.
     */
    default boolean requiresAllMembers() {
        return hasDevice();
    }

    /** Returns whether each synchronisation waits for a quorum device. */
    default boolean hasDevice() {
        return false;
    }
}
