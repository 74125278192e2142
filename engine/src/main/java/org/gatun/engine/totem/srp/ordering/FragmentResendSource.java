package org.gatun.engine.totem.srp.ordering;

import java.lang.foreign.MemorySegment;

/**
 * Lets the group layer put packets ahead of the ordinary send queue, to restart a fragmented message that a
 * configuration change interrupted. Called on the ring thread, never for packets of the synchronisation. Segments are
 * valid only during the call.
 */
public interface FragmentResendSource {

    /** Reports a packet that leaves the ordinary send queue and is multicast in the current ring. */
    void onDequeued(MemorySegment packet, long offset);

    /** Returns the length in bytes of the packet that must precede the send queue, at most {@code maxLength}, or 0 if there is none. */
    int nextLength(int maxLength);

    /** Writes the packet of the length that {@link #nextLength} has returned, which then counts as sent. */
    void writeNext(MemorySegment packet, long offset, int length);
}
