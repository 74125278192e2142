package org.gatun.engine.service;

import org.gatun.engine.totem.RingId;

/** The hooks through which a service synchronises its state after a membership change. Called on the ring thread. */
public interface SyncService {
    /**
     * Starts synchronisation for a new regular configuration. The arrays are shared and must not be modified.
     *
     * @param transitional the members that come from the same old ring as this node, in ascending order
     * @param members all members, in ascending order
     */
    default void syncInit(final int[] transitional, final int[] members, final RingId ringId) {}

    /**
     * Sends this node's state to the other members. Called after each token visit until it returns true.
     *
     * @return {@code false} to be called again, because the send queue is full or the service is waiting for something
     */
    default boolean syncProcess() {
        return true;
    }

    /**
     * Returns whether {@link #syncProcess} can make no progress until something happens outside the ring. The token may
     * then be held, and the service must request a token callback when the wait ends.
     */
    default boolean isSyncSuspended() {
        return false;
    }

    /** Called when the synchronisation data of all members has been delivered. */
    default void syncActivate() {}

    /**
     * Called when a configuration change aborts this service's round during the {@link #syncProcess} phase. Another
     * {@link #syncInit} follows.
     */
    default void syncAbort() {}
}
