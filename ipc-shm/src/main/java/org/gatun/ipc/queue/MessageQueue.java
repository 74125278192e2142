package org.gatun.ipc.queue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.util.concurrent.atomic.AtomicLongArray;
import org.gatun.ipc.IpcException;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.MemorySyscalls;

/**
 * A single-producer, single-consumer ring buffer of variable-length messages within one process. It touches only as
 * much memory as the consumer's backlog needs. Non-blocking and allocation-free.
 * <pre>
 *  offset  size  field
 *       0     4  message length; -1 = the next message is at the start of the buffer
 *       8     n  message, padded to 8 bytes
 * </pre>
 */
public final class MessageQueue {
    private static final int HEADER = 8;
    private static final int SKIP = -1;
    /** Beyond this offset, an empty queue wraps to the start, so that the same pages and cache lines are reused. */
    private static final int REWIND_THRESHOLD = 32 * 1024;
    /** Indexes of the counters, spaced apart to avoid false sharing. */
    private static final int WRITTEN = 16;

    private static final int READ = 32;
    private static final int COUNTERS = 48;

    private final MemorySegment bytes;
    private final int capacity;
    /** The total numbers of bytes written and read. */
    private final AtomicLongArray counters = new AtomicLongArray(COUNTERS);
    /** The producer's cached copy of the read counter. */
    private long cachedRead;
    /**
     * Offset of the peeked record. This field and the next, the bytes that the record occupies, belong to the consumer.
     */
    private int peeked;

    private int peekedSize;

    private MessageQueue(final MemorySegment bytes) {
        this.bytes = bytes;
        capacity = (int) bytes.byteSize();
    }

    /**
     * Creates a queue. Its pages are allocated on first use, and freed by {@link #freeMemory} or after the queue is
     * garbage collected.
     *
     * @param lengthMax the maximum message length in bytes; such a message always fits once the queue has drained
     */
    @SuppressWarnings("restricted")
    public static MessageQueue create(final int lengthMax) throws IpcException {
        final int size = 2 * (HEADER + padded(lengthMax));
        final long address = MemorySyscalls.mmap(
                0,
                size,
                MemorySyscalls.PROT_READ | MemorySyscalls.PROT_WRITE,
                MemorySyscalls.MAP_PRIVATE | MemorySyscalls.MAP_ANONYMOUS,
                -1,
                0);
        if (address < 0) {
            throw new IpcException("mmap", (int) address);
        }
        return new MessageQueue(MemorySyscalls.segment(address, size)
                .reinterpret(Arena.ofAuto(), memory -> MemorySyscalls.munmap(memory.address(), size)));
    }

    /**
     * Frees the queue's pages. Call only after the producer has stopped. The address range stays mapped and reads as
     * zeros, but no longer counts as committed memory.
     */
    public void freeMemory() {
        MemorySyscalls.mmap(
                bytes.address(),
                capacity,
                MemorySyscalls.PROT_READ,
                MemorySyscalls.MAP_PRIVATE | MemorySyscalls.MAP_ANONYMOUS | MemorySyscalls.MAP_FIXED,
                -1,
                0);
        // Otherwise the cleaner could unmap the queue first, and the fixed mapping could overwrite unrelated memory.
        Reference.reachabilityFence(bytes);
    }

    private static int padded(final int length) {
        return length + 7 & ~7;
    }

    /**
     * Writes a message made of a head and a body. The body may be {@code null} with length 0.
     *
     * @return 0, or -EAGAIN if the queue is full
     */
    public int write(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        final int length = headLength + bodyLength;
        final int size = HEADER + padded(length);
        final long written = counters.getPlain(WRITTEN);
        int at = (int) (written % capacity);
        if (at >= REWIND_THRESHOLD || written + 2L * size - cachedRead > capacity) {
            cachedRead = counters.getAcquire(READ);
        }
        final boolean rewinds = at >= REWIND_THRESHOLD && cachedRead == written && size <= at;
        final int skipped = rewinds || capacity - at < size ? capacity - at : 0;
        if (written + skipped + size - cachedRead > capacity) {
            return -Errno.EAGAIN;
        }
        if (skipped > 0) {
            bytes.set(ValueLayout.JAVA_INT, at, SKIP);
            at = 0;
        }
        bytes.set(ValueLayout.JAVA_INT, at, length);
        MemorySegment.copy(head, headOffset, bytes, at + HEADER, headLength);
        if (bodyLength > 0) {
            MemorySegment.copy(body, bodyOffset, bytes, (long) at + HEADER + headLength, bodyLength);
        }
        // A volatile write, paired with the read in peek: the caller's check for a waiting consumer must not move
        // before it.
        counters.set(WRITTEN, written + skipped + size);
        return 0;
    }

    public boolean isEmpty() {
        return counters.get(WRITTEN) == counters.getPlain(READ);
    }

    /**
     * Returns the length of the oldest message, which stays queued until {@link #release}, or -EAGAIN if the queue is
     * empty.
     */
    public int peek() {
        if (isEmpty()) {
            return -Errno.EAGAIN;
        }
        final int at = (int) (counters.getPlain(READ) % capacity);
        final int length = bytes.get(ValueLayout.JAVA_INT, at);
        if (length == SKIP) {
            peeked = 0;
            peekedSize = capacity - at;
        } else {
            peeked = at;
            peekedSize = 0;
        }
        final int found = length == SKIP ? bytes.get(ValueLayout.JAVA_INT, 0) : length;
        peekedSize += HEADER + padded(found);
        return found;
    }

    /** Returns the segment that holds the peeked message. */
    public MemorySegment segment() {
        return bytes;
    }

    /** Returns the offset of the peeked message in {@link #segment}, a multiple of 8. */
    public int offset() {
        return peeked + HEADER;
    }

    /** Removes the peeked message and frees its space. */
    public void release() {
        counters.setRelease(READ, counters.getPlain(READ) + peekedSize);
    }
}
