package org.gatun.replica.host;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.gatun.GatunException;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.wire.ReplicaMessages;
import org.gatun.spi.DatagramGroup;

/**
 * Sends a replica's messages without blocking the caller. Under backpressure they wait for a sender thread, and other
 * kinds overtake the commands, so that a loaded replica does not appear to hang. Calls of {@link #add} must not be
 * concurrent.
 */
final class Outbox {
    /** The node id that stands for a multicast. */
    static final int ALL = 0;

    private record Queued(boolean isCommand, long sequence, int nodeId, ByteBuffer message) {}

    private final BlockingQueue<Queued> queue = new PriorityBlockingQueue<>(
            1, Comparator.comparing(Queued::isCommand).thenComparingLong(Queued::sequence));
    /** Number of queued or in-progress sends, which the fast path must not overtake. */
    private final AtomicInteger queuedSends = new AtomicInteger();

    private long sequence;

    /** Offers a message to the group, or else queues it. */
    void add(final DatagramGroup group, final int nodeId, final ByteBuffer message) {
        if (queuedSends.get() > 0
                || message.remaining() > ReplicaHost.MAX_INLINE_BYTES
                || !tryOffer(group, nodeId, message)) {
            queuedSends.incrementAndGet();
            queue.add(new Queued(ReplicaMessages.isCommand(message), ++sequence, nodeId, message));
        }
    }

    private static boolean tryOffer(final DatagramGroup group, final int nodeId, final ByteBuffer message) {
        try {
            return nodeId == ALL ? group.offer(message) : group.offerDatagram(nodeId, message);
        } catch (final GatunException e) {
            return false;
        }
    }

    /**
     * Passes the queued multicasts to a blocking send, until the calling thread is interrupted. A datagram is offered
     * once more, and then dropped.
     */
    void drain(final DatagramGroup group, final Consumer<ByteBuffer> send) {
        try {
            while (true) {
                final Queued next = queue.take();
                if (next.nodeId == ALL) {
                    send.accept(next.message);
                } else {
                    tryOffer(group, next.nodeId, next.message);
                }
                queuedSends.decrementAndGet();
            }
        } catch (final InterruptedException e) {
            queue.clear();
        }
    }
}
