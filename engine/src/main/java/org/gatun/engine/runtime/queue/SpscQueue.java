package org.gatun.engine.runtime.queue;

import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import com.lmax.disruptor.YieldingWaitStrategy;
import java.lang.foreign.Arena;
import org.gatun.natives.abi.Platform;
import org.gatun.natives.linux.MemorySyscalls;
import org.gatun.natives.memory.SegmentView;

/**
 * A queue made of a Disruptor ring buffer and an optional circular payload buffer. The producer never blocks;
 * {@link #tryClaim} fails instead. The consumer peeks at the oldest event and removes it only after handling it. Each payload is
 * contiguous. Payload positions increase monotonically. An empty payload buffer rewinds, so the queue touches only as
 * much memory as the consumer's backlog needs. Not thread-safe: its single producer and consumer share a thread.
 */
final class SpscQueue {
    static final int SLOTS = 4096;
    /** The size of the payload buffer in bytes: a power of two, enough for a dozen maximum-size messages. */
    static final long PAYLOAD_BYTES = 16L << 20;

    /** Beyond this offset in bytes, an empty payload buffer rewinds. */
    private static final int REWIND_BYTES = 32 * 1024;

    private final RingBuffer<QueueSlot> ring =
            RingBuffer.createSingleProducer(QueueSlot::new, SLOTS, new YieldingWaitStrategy());
    private final Sequence consumed = new Sequence();
    private final SegmentView payloads = new SegmentView();
    private long claimed = -1;
    /** The position just after the last claimed payload byte. */
    private long payloadEnd;
    /** The position to which the payload buffer last rewound. No earlier byte is in use. */
    private long payloadStart;
    /** The position before which the consumer has released all payload bytes. */
    private long payloadReleased;

    /** Creates a queue whose events have no payload bytes. */
    SpscQueue() {
        ring.addGatingSequences(consumed);
        consumed.set(ring.getCursor());
    }

    /** Creates a queue with a payload buffer that the arena owns. */
    SpscQueue(final Arena arena) {
        this();
        // An arena touches all pages at once, and a mapping only those that are used.
        payloads.wrap(
                Platform.hasNativeAccess()
                        ? MemorySyscalls.mapAnonymous(arena, PAYLOAD_BYTES)
                        : arena.allocate(PAYLOAD_BYTES, Long.BYTES));
    }

    SegmentView payloads() {
        return payloads;
    }

    long payloadOffset(final QueueSlot event) {
        return event.payload & (PAYLOAD_BYTES - 1);
    }

    /**
     * Claims a slot and {@code length} payload bytes, for the caller to fill and publish.
     *
     * @return the slot, or {@code null} if the queue is full
     */
    QueueSlot tryClaim(final QueueSlot.Kind kind, final int length) {
        return tryClaim(kind, length, 0);
    }

    /** Claims a slot, but returns {@code null} if the queue is full or fewer than {@code spare} slots would remain. */
    QueueSlot tryClaim(final QueueSlot.Kind kind, final int length, final int spare) {
        if (!ring.hasAvailableCapacity(1 + spare)) {
            return null;
        }
        final long tail = PAYLOAD_BYTES - (payloadEnd & (PAYLOAD_BYTES - 1));
        final boolean rewinds = PAYLOAD_BYTES - tail > REWIND_BYTES && payloadReleased == payloadEnd;
        final long position = length <= tail && !rewinds ? payloadEnd : payloadEnd + tail;
        if (rewinds) {
            payloadStart = position;
        }
        if (position + length - oldestPayload() > PAYLOAD_BYTES) {
            return null;
        }
        payloadEnd = position + length;
        claimed = ring.next();
        final QueueSlot event = ring.get(claimed);
        event.kind = kind;
        event.payload = position;
        event.length = length;
        return event;
    }

    private long oldestPayload() {
        return Math.max(payloadStart, payloadReleased);
    }

    /** Publishes the last claimed slot. */
    void publish() {
        ring.publish(claimed);
    }

    /** Returns whether the last published event is of this kind and has not been consumed. */
    boolean endsWith(final QueueSlot.Kind kind) {
        return consumed.get() < claimed && ring.get(claimed).kind == kind;
    }

    /** Returns the oldest unconsumed event, or {@code null} if there is none. */
    QueueSlot peek() {
        final long next = consumed.get() + 1;
        return next <= ring.getCursor() ? ring.get(next) : null;
    }

    /** Removes the event returned by {@link #peek}. */
    void take(final QueueSlot event) {
        payloadReleased = event.payload + event.length;
        event.change = null;
        consumed.set(consumed.get() + 1);
    }

    /** Returns the sequence of the last published slot, or -1 if there is none. */
    long published() {
        return ring.getCursor();
    }

    /** Returns whether the queue is empty. */
    boolean isEmpty() {
        return consumed.get() >= ring.getCursor();
    }

    /** Returns the percentage of slots or payload bytes in use, whichever is higher. */
    int percentUsed() {
        final long slots = ring.getCursor() - consumed.get();
        return (int) Math.max(slots * 100 / SLOTS, (payloadEnd - oldestPayload()) * 100 / PAYLOAD_BYTES);
    }
}
