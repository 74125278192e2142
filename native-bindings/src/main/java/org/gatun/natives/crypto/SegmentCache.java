package org.gatun.natives.crypto;

import java.lang.foreign.MemorySegment;

/** Caches the {@link MemorySegment} views of a few arrays, because creating a view allocates. Not thread-safe. */
final class SegmentCache {
    private static final int CAPACITY = 8;

    private final byte[][] arrays = new byte[CAPACITY][];
    private final MemorySegment[] segments = new MemorySegment[CAPACITY];
    private int oldest;

    /** Returns a view of the whole array. */
    MemorySegment of(final byte[] array) {
        for (int i = 0; i < CAPACITY; i++) {
            if (arrays[i] == array) {
                return segments[i];
            }
        }
        final MemorySegment segment = MemorySegment.ofArray(array);
        arrays[oldest] = array;
        segments[oldest] = segment;
        oldest = (oldest + 1) % CAPACITY;
        return segment;
    }
}
