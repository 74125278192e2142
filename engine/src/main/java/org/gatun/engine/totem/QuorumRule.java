package org.gatun.engine.totem;

/**
 * Predicts what becomes of the quorum that this node has last reported, if only some members of its ring remain. The
 * quorum provider supplies it, so that the ring counts votes exactly as the provider does. Implementations are
 * immutable.
 *
 * <p>A node counts as quorate here if another member of its ring may have reported quorum, even if it has not itself.
 * Uniform delivery needs all members of a quorate ring to mark their messages, and to remember that ring.
 */
public interface QuorumRule {
    /** The rule of a node that has no quorum provider, or has not counted any votes yet. */
    QuorumRule NONE = partition -> Outcome.UNCHANGED;

    /** The rule of a node whose provider has found that it has no quorum. */
    QuorumRule INQUORATE = new QuorumRule() {
        @Override
        public Outcome apply(final int[] partition) {
            return Outcome.UNCHANGED;
        }
    };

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

    /** Returns whether the node has a quorum to lose. */
    default boolean hasQuorumToLose() {
        return this != NONE && this != INQUORATE;
    }

    /**
     * Returns whether the node may use reserved sequence numbers. They let it send after a partition has stopped the token.
     * That would lose more writes than C corosync does if the messages are not uniform, and other members report quorum.
     */
    default boolean allowsReservations() {
        return this != INQUORATE && !allowsDisjointQuorums();
    }

    /** Returns the votes of a member. */
    default int votesOf(final int nodeId) {
        return 1;
    }

    /** Returns the votes that make a partition quorate without a tie breaker or quorum device. */
    default long quorumVotes() {
        return Long.MAX_VALUE;
    }

    /**
     * Returns whether two quorums need not share a node, as with {@code two_node} or a quorum device. No acknowledgement
     * then proves that the next quorum has a message, so the ring follows C corosync's token rules.
     */
    default boolean allowsDisjointQuorums() {
        return hasDevice();
    }

    /** Returns whether each synchronisation waits for a quorum device. */
    default boolean hasDevice() {
        return false;
    }
}
