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

    /** Returns whether each synchronisation waits for a quorum device. */
    default boolean hasDevice() {
        return false;
    }
}
