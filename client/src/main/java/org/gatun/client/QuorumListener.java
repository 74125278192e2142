package org.gatun.client;

import org.gatun.ipc.api.RingId;

/**
 * Receives notifications from the quorum service. Called inside {@link Quorum#dispatch}; may call any other method of
 * the connection.
 */
public interface QuorumListener {
    /**
     * Called after each ring change and whenever the quorum state changes.
     *
     * @param ringId the ring id; its representative is 0 with {@link QuorumModel#V0}
     * @param members the ring members in ascending order
     */
    default void quorum(final boolean isQuorate, final RingId ringId, final int[] members) {}

    /**
     * Called when the ring membership changes, before the quorum notification. {@link QuorumModel#V1} only.
     *
     * @param members the current members
     * @param joined the nodes that joined; empty in the initial notification after {@link Quorum#trackStart}
     * @param left the nodes that left
     */
    default void nodeList(final RingId ringId, final int[] members, final int[] joined, final int[] left) {}
}
