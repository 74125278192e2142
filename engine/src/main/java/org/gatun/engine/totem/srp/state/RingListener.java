package org.gatun.engine.totem.srp.state;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.RingId;

/** Receives the ring's packets and events on behalf of the process group layer. Called on the ring thread. */
public interface RingListener {
    /**
     * Delivers one packet, the payload after the multicast header, in agreed order. The bytes are valid only during the
     * call.
     */
    void onDeliver(int nodeId, MemorySegment packet, long offset, int length, boolean foreignOrder);

    /** Reports a configuration change. The listener may retain the arrays. */
    void onConfigurationChange(boolean transitional, RingId ringId, int[] members, int[] left, int[] joined);

    /** Reports that the following packets belong to service synchronisation ({@code true}) or to regular traffic. */
    void onWaitingTransAck(boolean waiting);

    /** Called when a token has been accepted. Packets to be sent during this visit must be committed now. */
    void onTokenReceived();

    /** Called when the token has been forwarded after {@code SingleRing.requestTokenCallback}. */
    void onTokenSent();
}
