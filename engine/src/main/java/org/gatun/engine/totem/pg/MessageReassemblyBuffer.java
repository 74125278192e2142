package org.gatun.engine.totem.pg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * The reassembly buffer for one originator's fragmented message in one phase. The buffer grows as needed, up to
 * {@link #MAX}, and is reused. Not thread-safe.
 */
final class MessageReassemblyBuffer {
    /** Maximum message size in bytes, including the group header. */
    static final int MAX = (1 << 20) + (1 << 16);

    private MemorySegment buffer = MemorySegment.NULL;
    private int length;
    private int lastFragment;
    private boolean throwAway;

    MemorySegment buffer() {
        return buffer;
    }

    int length() {
        return length;
    }

    int lastFragment() {
        return lastFragment;
    }

    void setLastFragment(final int fragment) {
        lastFragment = fragment;
    }

    boolean throwsAway() {
        return throwAway;
    }

    void setThrowAway(final boolean away) {
        throwAway = away;
    }

    /**
     * Appends a fragment.
     *
     * @return false if the message would exceed the maximum size
     */
    boolean append(final MemorySegment s, final long offset, final int bytes) {
        if (length + bytes > MAX) {
            return false;
        }
        if (buffer.byteSize() < length + bytes) {
            final long size = Math.min(MAX, Math.max(Long.highestOneBit(length + bytes) << 1, 16_384));
            final MemorySegment larger = Arena.ofAuto().allocate(size, 8);
            MemorySegment.copy(buffer, 0, larger, 0, length);
            buffer = larger;
        }
        MemorySegment.copy(s, offset, buffer, length, bytes);
        length += bytes;
        return true;
    }

    /** Clears the buffered bytes after the message has been delivered or abandoned. */
    void clearData() {
        length = 0;
    }

    /** Returns whether any state carries over to the next packet. */
    boolean isInUse() {
        return length > 0 || lastFragment != 0 || throwAway;
    }

    void reset() {
        length = 0;
        lastFragment = 0;
        throwAway = false;
    }
}
