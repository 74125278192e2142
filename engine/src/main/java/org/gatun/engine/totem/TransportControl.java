package org.gatun.engine.totem;

/**
 * The ring's interface to the management side of the transport: queries about the network, and notifications of ring
 * events that may indicate network problems. All methods have defaults. Called on the ring thread.
 */
public interface TransportControl {

    /**
     * Returns whether a node, including this one, is configured. The default suits transports that already drop frames
     * from unconfigured nodes.
     */
    default boolean isConfigured(final int nodeId) {
        return true;
    }

    /**
     * Called once per token when it has not returned within half the token timeout and is about to be retransmitted.
     * The next node may be unable to decrypt this node's frames.
     */
    default void onTokenOverdue() {}

    /** Returns whether the transport has loaded a key, and will not use it before the peers' reports are delivered. */
    default boolean awaitsKeyActivation() {
        return false;
    }

    /**
     * Returns how many bytes a peer can safely buffer before it next reads from the network. This is a local estimate
     * that assumes all hosts are alike.
     */
    default int receiveBufferBytes() {
        return Integer.MAX_VALUE;
    }

    /** Called when the token is later than the probe timeout. May be spurious, and frequent under load. */
    default void onLossSuspected() {}

    /** Called once per join interval for each node whose join the ring is waiting for. The node may be unconfigured. */
    default void onJoinAwaited(final int nodeId) {}

    /** Returns the length in bytes of the longest frame that the transport sends to all peers as one datagram each. */
    default int maxUnfragmentedLength() {
        return Integer.MAX_VALUE;
    }

    /** Returns whether frames for all nodes are sent by IP multicast, which a switch may delay relative to tokens. */
    default boolean usesIpMulticast() {
        return false;
    }

    /** Called before frames that some nodes have missed are retransmitted. */
    default void onRetransmit() {}

    /**
     * Sends subsequent frames on every link that is up, instead of those of the link policy. Probes use all
     * links, so that they measure the node rather than one of its links. So does a token after {@code token_retransmit}.
     */
    default void useAllLinks() {}

    /** Ends {@link #useAllLinks}. */
    default void useLinkPolicy() {}

    /** Returns the longest time, in milliseconds, for which frames are still dropped after an outage has ended. */
    default int linkRecoveryMs() {
        return 0;
    }

    /** Called when a ring with the given number of members is being installed. */
    default void membershipSize(final int members) {}

    /**
     * Called when the token of an established ring is lost. May call back through
     * {@link TransportListener#onInterfaceChange}.
     */
    default void ringLost(final long nowNs) {}
}
