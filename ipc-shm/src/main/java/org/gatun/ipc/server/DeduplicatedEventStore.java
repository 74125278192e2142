package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.server.EventChunkPool.Chunk;
import org.gatun.natives.abi.LinuxAbi;

/**
 * Deduplicated storage for large events queued for slow clients. An event is sent to all clients of a group in
 * succession, so each event is compared with the previous one and stored only once. Not thread-safe.
 */
final class DeduplicatedEventStore {
    /** Minimum length of a shared event in bytes. Shorter events are cheaper to copy. */
    static final int LENGTH_MIN = 4096;
    /** Size of a block in bytes. A block is retained while any client has an event queued in it. */
    static final int BLOCK = EventChunkPool.MAX_CHUNK_SIZE;

    private static final int ALIGNMENT = 8;

    private final EventChunkPool memory;
    private Chunk current;
    private int tail;
    private int lastOffset;
    private int lastLength;

    DeduplicatedEventStore(final EventChunkPool memory) {
        this.memory = memory;
    }

    /**
     * Stores an event made of two parts, of at most {@link #BLOCK} bytes. The caller must hold a reference to the
     * {@link #currentBlock} before the next call.
     *
     * @return the offset of the event in that block, or -ENOMEM
     */
    int add(
            final MemorySegment start,
            final long startOffset,
            final int startLength,
            final MemorySegment rest,
            final long restOffset,
            final int restLength) {
        final int length = startLength + restLength;
        if (current != null
                && lastLength == length
                && matches(lastOffset, start, startOffset, startLength)
                && matches(lastOffset + startLength, rest, restOffset, restLength)) {
            return lastOffset;
        }
        if (current == null || BLOCK - tail < length) {
            final Chunk block = memory.acquire(BLOCK);
            if (block == null) {
                return -LinuxAbi.ENOMEM;
            }
            current = block;
            tail = 0;
        }
        MemorySegment.copy(start, startOffset, current.bytes, tail, startLength);
        if (restLength > 0) {
            MemorySegment.copy(rest, restOffset, current.bytes, tail + startLength, restLength);
        }
        lastOffset = tail;
        lastLength = length;
        tail += length + ALIGNMENT - 1 & -ALIGNMENT;
        return lastOffset;
    }

    private boolean matches(final long stored, final MemorySegment part, final long offset, final int length) {
        return length == 0
                || MemorySegment.mismatch(part, offset, offset + length, current.bytes, stored, stored + length) < 0;
    }

    /** Returns the block that holds the last event added. */
    Chunk currentBlock() {
        return current;
    }

    /** Decrements a block's reference count, and frees the block when no client references it. */
    void release(final Chunk block) {
        if (--block.references == 0) {
            if (block == current) {
                current = null;
            }
            memory.release(block);
        }
    }
}
