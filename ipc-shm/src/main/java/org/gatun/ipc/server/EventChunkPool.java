package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.MemorySyscalls;

/**
 * A pool of native memory for the events queued for slow clients, in chunks whose sizes are powers of two. Unused
 * chunks are returned to the kernel, except for a small reserve for the next burst. Not thread-safe.
 */
final class EventChunkPool {
    static final int MIN_CHUNK_SIZE = 64 * 1024;
    static final int MAX_CHUNK_SIZE = 2 * 1024 * 1024;
    private static final int SIZES = Integer.numberOfTrailingZeros(MAX_CHUNK_SIZE / MIN_CHUNK_SIZE) + 1;
    private static final long RESERVE_BYTES = 4L * 1024 * 1024;

    final long limit;
    private final Chunk[] idle = new Chunk[SIZES];
    private long idleBytes;
    private long mappedBytes;

    /** A block of memory. */
    static final class Chunk {
        final MemorySegment bytes;
        final int size;
        /** The next chunk in its queue or free list. */
        Chunk next;
        /** The number of users of a block of the {@link DeduplicatedEventStore}. */
        int references;

        private Chunk(final MemorySegment bytes) {
            this.bytes = bytes;
            size = (int) bytes.byteSize();
        }
    }

    /** The limit is in bytes for all clients together, including free chunks. */
    EventChunkPool(final long limit) {
        this.limit = limit;
    }

    /**
     * Returns a chunk of the given size, which must be a power of two, or {@code null} if the limit is reached or the
     * system is out of memory.
     */
    Chunk acquire(final int size) {
        final int sizeClass = sizeClass(size);
        final Chunk chunk = idle[sizeClass];
        if (chunk != null) {
            idle[sizeClass] = chunk.next;
            chunk.next = null;
            idleBytes -= size;
            return chunk;
        }
        while (mappedBytes + size > limit && idleBytes > 0) {
            unmapOne();
        }
        if (mappedBytes + size > limit) {
            return null;
        }
        final long address = MemorySyscalls.mmap(
                0,
                size,
                LinuxAbi.PROT_READ | LinuxAbi.PROT_WRITE,
                LinuxAbi.MAP_PRIVATE | LinuxAbi.MAP_ANONYMOUS,
                -1,
                0);
        if (address < 0) {
            return null;
        }
        mappedBytes += size;
        return new Chunk(MemorySyscalls.segment(address, size));
    }

    void release(final Chunk chunk) {
        final int sizeClass = sizeClass(chunk.size);
        chunk.next = idle[sizeClass];
        idle[sizeClass] = chunk;
        idleBytes += chunk.size;
    }

    /**
     * Returns whether the free chunks exceed the reserve. If so, {@link #unmapOne} should be called in a duty cycle
     * that has time left.
     */
    boolean hasSurplus() {
        return idleBytes > RESERVE_BYTES;
    }

    /** Unmaps one of the largest free chunks. At least one must exist. */
    void unmapOne() {
        int sizeClass = SIZES - 1;
        while (idle[sizeClass] == null) {
            sizeClass--;
        }
        final Chunk chunk = idle[sizeClass];
        idle[sizeClass] = chunk.next;
        idleBytes -= chunk.size;
        mappedBytes -= chunk.size;
        MemorySyscalls.munmap(chunk.bytes.address(), chunk.size);
    }

    /** Unmaps all free chunks. */
    void close() {
        while (idleBytes > 0) {
            unmapOne();
        }
    }

    private static int sizeClass(final int size) {
        return Integer.numberOfTrailingZeros(size / MIN_CHUNK_SIZE);
    }
}
