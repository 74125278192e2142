package org.gatun.engine.totem.pg;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.RingId;

/**
 * Receives packets and ring events from the process group layer, in ring order. Called on the ring thread, or through a
 * queue on the service thread.
 */
public interface PacketListener {
    /** Delivers one packet, still packed. The bytes are valid only during the call. */
    void onPacket(int nodeId, MemorySegment packet, long offset, int length, boolean foreignOrder);

    /** Reports a configuration change. The listener may retain the arrays. */
    void onConfigurationChange(boolean transitional, RingId ringId, int[] members, int[] left, int[] joined);

    /** Reports that the following packets belong to service synchronisation (true) or to regular traffic (false). */
    void onSynchronisation(boolean begins);

    /** Reports that the token has been forwarded after a token callback was requested. */
    void onTokenSent();
}
