package org.gatun.replica;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.gatun.GatunException;
import org.gatun.Group;

/**
 * Sends a replica's messages without blocking the caller. Under backpressure they wait for a sender thread, and other
 * kinds overtake the commands, so that a loaded replica does not appear to hang. Thread-safe.
 */
final class Outbox {
    private record Queued(boolean isCommand, long sequence, ByteBuffer message) {}

    /** Maximum size in bytes of a message that is offered on the calling thread. Longer ones take too long to send. */
    static final int MAX_INLINE_BYTES = 16 * 1024;

    private final BlockingQueue<Queued> queue = new PriorityBlockingQueue<>(
            1, Comparator.comparing(Queued::isCommand).thenComparingLong(Queued::sequence));
    private final AtomicLong sequence = new AtomicLong();
    /** Number of queued or in-progress sends, which the fast path must not overtake. */
    private final AtomicInteger queuedSends = new AtomicInteger();

    /** Offers a message to the group, or else queues it. Calls must not be concurrent. */
    void add(final Group group, final ByteBuffer message) {
        if (queuedSends.get() > 0 || !tryOffer(group, message)) {
            queuedSends.incrementAndGet();
            queue.add(new Queued(ReplicaMessages.isCommand(message), sequence.incrementAndGet(), message));
        }
    }

    private static boolean tryOffer(final Group group, final ByteBuffer message) {
        try {
            return message.remaining() <= MAX_INLINE_BYTES && group.offer(message);
        } catch (final GatunException e) {
            return false;
        }
    }

    /** Passes the queued messages to a blocking send, until the calling thread is interrupted. */
    void drain(final Consumer<ByteBuffer> send) {
        try {
            while (true) {
                send.accept(queue.take().message());
                queuedSends.decrementAndGet();
            }
        } catch (final InterruptedException e) {
            queue.clear();
        }
    }
}
