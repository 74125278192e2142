package org.gatun;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/** A {@link GroupListener} that reads each message in place, so that a delivery neither copies nor allocates. */
@FunctionalInterface
public interface SegmentListener extends GroupListener {
    /**
     * Called when a message is delivered.
     *
     * @param from the sender, which may be this process
     * @param segment holds the message only during this call, and must not be modified
     * @param offset the position of the message in the segment, in bytes
     * @param length the length of the message in bytes
     */
    void onMessage(Member from, MemorySegment segment, long offset, int length);

    /** Passes the bytes from position to limit to {@link #onMessage(Member, MemorySegment, long, int)}. */
    @Override
    default void onMessage(final Member from, final ByteBuffer message) {
        onMessage(from, MemorySegment.ofBuffer(message), 0, message.remaining());
    }
}
