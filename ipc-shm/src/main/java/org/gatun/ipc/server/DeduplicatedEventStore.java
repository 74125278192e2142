package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.natives.linux.Errno;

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
    private final List<Block> blocks = new ArrayList<>();
    private final List<Integer> free = new ArrayList<>();
    private Block current;
    private int tail;
    private int lastOffset;
    private int lastLength;

    private static final class Block {
        private final int index;
        private final EventChunkPool.Chunk chunk;
        private int references = 1;

        private Block(final int index, final EventChunkPool.Chunk chunk) {
            this.index = index;
            this.chunk = chunk;
        }
    }

    DeduplicatedEventStore(final EventChunkPool memory) {
        this.memory = memory;
    }

    /**
     * Stores an event made of two parts, of at most {@link #BLOCK} bytes. The caller must {@link #retain} its block
     * before the next call.
     *
     * @return a handle for {@link #block}, {@link #segment} and {@link #offset}, or -ENOMEM
     */
    long add(
            final MemorySegment start,
            final long startOffset,
            final int startLength,
            final MemorySegment rest,
            final long restOffset,
            final int restLength) {
        final int length = startLength + restLength;
        if (!equalsLastEvent(start, startOffset, startLength, rest, restOffset, restLength)) {
            if ((current == null || BLOCK - tail < length) && !startBlock()) {
                return -Errno.ENOMEM;
            }
            final MemorySegment bytes = current.chunk.bytes();
            MemorySegment.copy(start, startOffset, bytes, tail, startLength);
            if (restLength > 0) {
                MemorySegment.copy(rest, restOffset, bytes, tail + startLength, restLength);
            }
            lastOffset = tail;
            lastLength = length;
            tail += length + ALIGNMENT - 1 & -ALIGNMENT;
        }
        return (long) current.index << Integer.SIZE | lastOffset;
    }

    private boolean equalsLastEvent(
            final MemorySegment start,
            final long startOffset,
            final int startLength,
            final MemorySegment rest,
            final long restOffset,
            final int restLength) {
        if (current == null || lastLength != startLength + restLength) {
            return false;
        }
        final MemorySegment bytes = current.chunk.bytes();
        final long middle = (long) lastOffset + startLength;
        return MemorySegment.mismatch(start, startOffset, startOffset + startLength, bytes, lastOffset, middle) < 0
                && (restLength == 0
                        || MemorySegment.mismatch(
                                        rest, restOffset, restOffset + restLength, bytes, middle, middle + restLength)
                                < 0);
    }

    private boolean startBlock() {
        final EventChunkPool.Chunk chunk = memory.acquire(BLOCK);
        if (chunk == null) {
            return false;
        }
        if (current != null) {
            final Block full = current;
            current = null;
            release(full.index);
        }
        final int index = free.isEmpty() ? blocks.size() : free.removeLast();
        current = new Block(index, chunk);
        if (index == blocks.size()) {
            blocks.add(current);
        } else {
            blocks.set(index, current);
        }
        tail = 0;
        lastLength = 0;
        return true;
    }

    MemorySegment segment(final long handle) {
        return blocks.get(block(handle)).chunk.bytes();
    }

    static int offset(final long handle) {
        return (int) handle;
    }

    /** Returns the index of the block that holds an event. */
    static int block(final long handle) {
        return (int) (handle >>> Integer.SIZE);
    }

    /** Increments a block's reference count. */
    void retain(final int block) {
        blocks.get(block).references++;
    }

    /** Decrements a block's reference count, and frees the block when no client references it. */
    void release(final int index) {
        final Block block = blocks.get(index);
        block.references--;
        if (block == current && block.references == 1) {
            // Only the writer's reference is left: do not keep the block while no client needs it.
            current = null;
            block.references = 0;
        }
        if (block.references == 0) {
            blocks.set(index, null);
            free.add(index);
            memory.release(block.chunk);
        }
    }
}
