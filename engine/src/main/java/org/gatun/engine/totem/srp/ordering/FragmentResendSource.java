package org.gatun.engine.totem.srp.ordering;

import java.lang.foreign.MemorySegment;

/**
 * Lets the group layer put packets ahead of the ordinary send queue, to restart a fragmented message that a
 * configuration change interrupted. Called on the ring thread, never for packets of the synchronisation. Segments are
 * valid only during the call.
 */
public interface FragmentResendSource {
    /** A no-op implementation for a ring without a group layer, whose packets are never fragments. */
    FragmentResendSource NONE = new FragmentResendSource() {
        @Override
        public void onDequeued(final MemorySegment packet, final long offset) {}

        @Override
        public int nextLength() {
            return 0;
        }

        @Override
        public void writeNext(final MemorySegment packet, final long offset) {
            throw new IllegalStateException("no packet is pending");
        }
    };

    /** Reports a packet that leaves the ordinary send queue and is multicast in the current ring. */
    void onDequeued(MemorySegment packet, long offset);

    /** Returns the length in bytes of the packet that must precede the send queue, or 0 if there is none. */
    int nextLength();

    /** Writes the packet of {@link #nextLength} bytes, which then counts as sent. */
    void writeNext(MemorySegment packet, long offset);
}
