package org.gatun.bench.stress;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Sends numbered messages through a single-producer, single-consumer queue, and checks that they arrive complete and in
 * order. Adds no synchronisation of its own.
 */
public abstract class SequencedQueue {
    /** The length of every message in bytes. */
    protected static final int LENGTH = 1000;

    private final MemorySegment message = Arena.ofAuto().allocate(LENGTH, Integer.BYTES);
    private int produced;
    private int consumed;

    /** Enqueues a copy of the message, and returns false if the queue is full. */
    protected abstract boolean offer(MemorySegment source);

    /** Dequeues a message, and returns "empty" or the result of calling {@link #check} before freeing its space. */
    public abstract String consume();

    /** Enqueues the next message, and returns "sent" or "full". */
    public final String produce() {
        for (int at = 0; at < LENGTH; at += Integer.BYTES) {
            message.set(ValueLayout.JAVA_INT, at, produced + 1);
        }
        if (!offer(message)) {
            return "full";
        }
        produced++;
        return "sent";
    }

    /** Produces until the queue is full, and returns this. */
    public final SequencedQueue fill() {
        String result;
        do {
            result = produce();
        } while (result.equals("sent"));
        return this;
    }

    /** Consumes the remaining message, if any, and returns "intact" if all that were sent have now arrived. */
    public final String drain() {
        final boolean isCorrupt = consume().equals("corrupt");
        return isCorrupt ? "corrupt" : consumed == produced ? "intact" : "lost";
    }

    /** Returns "intact" if the bytes are the next message, or else "corrupt". */
    protected final String check(final MemorySegment segment, final long offset, final int length) {
        consumed++;
        // Backwards, so that the reads cross a concurrent write.
        for (int at = LENGTH - Integer.BYTES; at >= 0; at -= Integer.BYTES) {
            if (segment.get(ValueLayout.JAVA_INT, offset + at) != consumed) {
                return "corrupt";
            }
        }
        return length == LENGTH ? "intact" : "corrupt";
    }
}
