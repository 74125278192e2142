package org.gatun.engine.totem;

/**
 * Receives the packets and events of the ring, in ring order. Called on the ring thread, or through a queue on the
 * service thread.
 */
public interface PacketListener {
    /** Delivers a packet, which is valid only during the call unless the listener retains it. */
    void onPacket(Packet packet);

    /**
     * Reports that a ring ends with messages of this node that no quorum may have received. They are delivered next, and
     * clients must not see them before the quorum of the new ring.
     */
    void onUnacknowledgedMessages();

    /** Reports a configuration change. The listener may retain the arrays. */
    void onConfigurationChange(boolean transitional, RingId ringId, int[] members, int[] left, int[] joined);

    /** Reports that the following packets belong to service synchronisation (true) or to regular traffic (false). */
    void onSynchronisation(boolean begins);

    /** Reports that the token has been forwarded after a token callback was requested. */
    void onTokenSent();
}
