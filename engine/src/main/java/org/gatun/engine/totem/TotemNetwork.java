package org.gatun.engine.totem;

/**
 * Who looks after the network that the frames take: it knows the nodes, and the ring tells it what may come of the
 * network. All of it is optional. The ring's thread.
 */
public interface TotemNetwork {
    /** Nobody. */
    TotemNetwork NONE = new TotemNetwork() { };

    /** Whether a node is configured, this one included. Where no frames of others are taken, nobody need know. */
    default boolean isConfigured(final int nodeId) {
        return true;
    }

    /**
     * The token has not come back for half the time after which it is lost, and is about to be sent again: perhaps the
     * next node cannot read what this one sends. Once for each token.
     */
    default void tokenUnanswered() {
        // Nothing to do where a frame that arrives can be read.
    }

    /**
     * How many bytes surely find room at another node until it looks at the network. Nobody asks it: hosts are taken to
     * be alike.
     */
    default int room() {
        return Integer.MAX_VALUE;
    }

    /** Frames are about to be sent again, since not all nodes have got them. */
    default void sendsAgain() {
        // Nothing to do where they leave as before.
    }

    /**
     * Sends the following multicasts over every link that is up, or again as the link policy says. Probes use this, so
     * that they rate the node and not one of its links.
     */
    default void useAllLinks(final boolean all) {
        // A transport with one link has no choice.
    }

    /** Returns the longest time, in milliseconds, for which frames are still dropped after an outage has ended. */
    default int linkRecoveryMs() {
        return 0;
    }

    /** A ring of so many members is being installed. */
    default void membershipSize(final int members) {
        // Nothing to do where the state of the network is watched in another way.
    }

    /** The token of a ring that stood is lost. May report through {@link TotemInput#onInterfaceChange}. */
    default void ringLost(final long nowNs) {
        // Nothing to do where the state of the network is watched in another way.
    }
}
