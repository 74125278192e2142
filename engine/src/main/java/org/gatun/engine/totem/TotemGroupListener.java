package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;

/**
 * Receives messages and configuration changes from the process group layer, in a total order shared by all members.
 * Called on the ring thread.
 */
public interface TotemGroupListener {
    /**
     * Delivers one complete message. The bytes are valid only during the call and may be unaligned.
     *
     * @param group the destination group
     * @param nodeId the originating node
     * @param foreignOrder whether the originator uses the opposite byte order
     */
    void onDeliver(GroupName group, int nodeId, MemorySegment message, long offset, int length, boolean foreignOrder);

    /**
     * Reports a configuration change. The listener may retain the arrays.
     *
     * @param transitional true for a transitional configuration, false for a regular one
     * @param ringId the id of the new ring, in both cases
     */
    void onConfigurationChange(boolean transitional, RingId ringId, int[] members, int[] left, int[] joined);

    /**
     * Reports that a ring ends with unconfirmed messages, which no quorum is known to have. They are delivered next, and
     * clients must not see them before the quorum of the new ring.
     */
    void onUnconfirmedMessages();

    /**
     * Reports that other nodes may have continued without those messages. Clients must read them without quorum, although
     * the ring that is being installed may be quorate.
     */
    default void onContestedMessages() {}

    /** Delivers a datagram of another member, outside the total order. The bytes are valid only during the call. */
    default void onDatagram(final int nodeId, final MemorySegment datagram, final long offset, final int length) {}

    /** Called at the end of the first token visit after {@link TotemGroupSender#requestTokenCallback}. */
    void onTokenSent();
}
