package org.gatun.engine.runtime.queue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * A circular buffer for the payloads of one queue. Each payload is contiguous, and payloads are released in the order
 * in which they were claimed. Positions increase monotonically, and {@link #offset} maps them into the segment.
 *
 * <p>Only the producer may call {@link #claim}, and only the consumer {@link #release}.
 */
final class PayloadArea {
    private final MemorySegment segment;
    private final long capacity;
    private final long mask;
    private long end;
    private volatile long released;

    /**
     * Allocates the buffer.
     *
     * @param capacity the size in bytes, a power of two and at least twice the largest payload
     */
    PayloadArea(final Arena arena, final long capacity) {
        if (Long.bitCount(capacity) != 1) {
            throw new IllegalArgumentException("capacity must be a power of two: capacity=" + capacity);
        }
        this.segment = arena.allocate(capacity, 64);
        this.capacity = capacity;
        this.mask = capacity - 1;
    }

    MemorySegment segment() {
        return segment;
    }

    long offset(final long position) {
        return position & mask;
    }

    /**
     * Claims {@code length} contiguous bytes.
     *
     * @return their position, or -1 if the consumer must release space first
     */
    long claim(final int length) {
        final long tail = capacity - (end & mask);
        final long start = length <= tail ? end : end + tail;
        if (start + length - released > capacity) {
            return -1;
        }
        end = start + length;
        return start;
    }

    /** Returns the position just after the last claimed byte. */
    long end() {
        return end;
    }

    /** Releases all bytes before {@code position} for reuse. */
    void release(final long position) {
        released = position;
    }

    /**
     * Returns the number of claimed bytes not yet released. Exact on the producer thread; elsewhere it may be too high.
     */
    long used() {
        return end - released;
    }
}
