package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import org.gatun.ipc.server.EventChunkPool.Chunk;
import org.gatun.natives.abi.LinuxAbi;

/**
 * A FIFO queue of the events that a slow client has not read yet. It is a linked list of pooled chunks, each written
 * once, read once and then released, so data is never moved. Large messages are stored once for all clients in
 * {@link DeduplicatedEventStore}. Not thread-safe.
 * <pre>
 *  offset  size  field
 *       0     8  message length; negative if shared; 0 = the rest of the chunk is unused
 *       8     n  message, padded to 8 bytes; if shared, its i32 offset and the i32 number of its block
 * </pre>
 */
final class OverflowQueue {
    private static final int HEADER = 8;
    private static final int BLOCK_NUMBER = HEADER + Integer.BYTES;
    private static final long SKIP = 0;

    private final EventChunkPool memory;
    private final DeduplicatedEventStore shared;
    private final long limit;
    private Chunk first;
    private Chunk last;
    private int head;
    private int tail;
    private long held;
    private int count;
    /** The {@link DeduplicatedEventStore} blocks that this queue references, oldest first. */
    private final ArrayDeque<Chunk> blocks = new ArrayDeque<>();
    /** The number of the oldest of those blocks. This queue numbers them consecutively. */
    private int firstBlockNumber;

    /** The limit is the maximum memory for this client, in bytes. */
    OverflowQueue(final EventChunkPool memory, final DeduplicatedEventStore shared, final long limit) {
        this.memory = memory;
        this.shared = shared;
        this.limit = limit;
    }

    int count() {
        return count;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Returns the memory held for this client in bytes, including blocks shared with other clients. */
    long held() {
        return held;
    }

    /**
     * Appends a non-empty message made of two parts.
     *
     * @return 0; -ENOBUFS if this client's limit is exceeded; -ENOMEM if the global limit is exceeded or the system is
     *     out of memory
     */
    int append(
            final MemorySegment start,
            final long startOffset,
            final int startLength,
            final MemorySegment rest,
            final long restOffset,
            final int restLength) {
        final int length = startLength + restLength;
        if (length > DeduplicatedEventStore.BLOCK) {
            return -LinuxAbi.ENOBUFS;
        }
        final boolean isShared = length >= DeduplicatedEventStore.LENGTH_MIN;
        final int rc = ensureCapacity(HEADER + (isShared ? Long.BYTES : padded(length)));
        if (rc < 0) {
            return rc;
        }
        final MemorySegment bytes = last.bytes;
        if (isShared) {
            final int offset = shared.add(start, startOffset, startLength, rest, restOffset, restLength);
            if (offset < 0) {
                return offset;
            }
            retain(shared.currentBlock());
            bytes.set(ValueLayout.JAVA_LONG, tail, -length);
            bytes.set(ValueLayout.JAVA_INT, tail + HEADER, offset);
            bytes.set(ValueLayout.JAVA_INT, tail + BLOCK_NUMBER, firstBlockNumber + blocks.size() - 1);
            tail += HEADER + Long.BYTES;

        } else {
            bytes.set(ValueLayout.JAVA_LONG, tail, length);
            MemorySegment.copy(start, startOffset, bytes, tail + HEADER, startLength);
            if (restLength > 0) {
                MemorySegment.copy(rest, restOffset, bytes, tail + HEADER + startLength, restLength);
            }
            tail += HEADER + padded(length);
        }
        count++;
        return held > limit ? -LinuxAbi.ENOBUFS : 0;
    }

    private static int padded(final int length) {
        return length + 7 & ~7;
    }

    private int ensureCapacity(final int needed) {
        if (last != null && last.size - tail >= needed) {
            return 0;
        }
        // Grow by doubling, so that many slightly slow clients use little memory.
        final int size = Integer.highestOneBit(Math.clamp(
                held - (long) blocks.size() * DeduplicatedEventStore.BLOCK,
                EventChunkPool.MIN_CHUNK_SIZE,
                EventChunkPool.MAX_CHUNK_SIZE));
        if (held + size > limit) {
            return -LinuxAbi.ENOBUFS;
        }
        final Chunk chunk = memory.acquire(size);
        if (chunk == null) {
            return -LinuxAbi.ENOMEM;
        }
        if (last == null) {
            first = chunk;
            head = 0;
        } else {
            if (last.size - tail >= HEADER) {
                last.bytes.set(ValueLayout.JAVA_LONG, tail, SKIP);
            }
            last.next = chunk;
        }
        last = chunk;
        tail = 0;
        held += size;
        return 0;
    }

    private void retain(final Chunk block) {
        if (blocks.peekLast() != block) {
            blocks.add(block);
            block.references++;
            held += DeduplicatedEventStore.BLOCK;
        }
    }

    private void releaseBlock() {
        shared.release(blocks.remove());
        firstBlockNumber++;
        held -= DeduplicatedEventStore.BLOCK;
    }

    private long entry() {
        return first.bytes.get(ValueLayout.JAVA_LONG, head);
    }

    /** Returns the segment that holds the oldest message. The queue must not be empty. */
    MemorySegment segment() {
        return entry() < 0 ? blocks.getFirst().bytes : first.bytes;
    }

    /** Returns the offset of the oldest message in {@link #segment}. */
    int offset() {
        return entry() < 0 ? first.bytes.get(ValueLayout.JAVA_INT, head + HEADER) : head + HEADER;
    }

    /** Returns the length of the oldest message. */
    int length() {
        return (int) Math.abs(entry());
    }

    /** Removes the oldest message. */
    void remove() {
        count--;
        if (count == 0) {
            clear();
            return;
        }
        head += HEADER + (entry() < 0 ? Long.BYTES : padded(length()));
        if (first != last && (first.size - head < HEADER || entry() == SKIP)) {
            removeChunk();
        }
        // Messages are in block order, so earlier blocks are no longer needed.
        while (entry() < 0 && firstBlockNumber != first.bytes.get(ValueLayout.JAVA_INT, head + BLOCK_NUMBER)) {
            releaseBlock();
        }
    }

    private void removeChunk() {
        final Chunk chunk = first;
        first = chunk.next;
        head = 0;
        held -= chunk.size;
        memory.release(chunk);
    }

    /** Removes all messages and releases their memory. */
    void clear() {
        while (first != null) {
            removeChunk();
        }
        while (!blocks.isEmpty()) {
            releaseBlock();
        }
        last = null;
        tail = 0;
        count = 0;
    }
}
