package org.gatun.engine.runtime.queue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.ArrayBlockingQueue;
import org.gatun.bench.micro.Microbenchmark;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.pg.PacketListener;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures one delivery through the queue between the ring and service agents. Producer and consumer share a thread, so
 * no wake-up cost is included. The baseline is the JDK's bounded queue plus a copy of the message.
 */
public class SpscQueueBenchmark extends Microbenchmark {
    @Param({"64", "1400", "65536"})
    public int bytes;

    private final Sink sink = new Sink();
    private final ArrayBlockingQueue<MemorySegment> queue = new ArrayBlockingQueue<>(SpscQueue.SLOTS);
    private MemorySegment message;
    private MemorySegment slot;
    private DeliveryQueue deliveries;

    @Setup
    public void setUp() {
        message = Arena.ofAuto().allocate(bytes);
        slot = Arena.ofAuto().allocate(bytes);
        deliveries = new DeliveryQueue(Arena.ofAuto());
    }

    @Benchmark
    public int delivery() {
        deliveries.onPacket(1, message, 0, bytes, false);
        deliveries.poll(sink, 1, number -> {});
        return sink.length;
    }

    @Benchmark
    public MemorySegment baseline() {
        slot.copyFrom(message);
        queue.offer(slot);
        return queue.poll();
    }

    /** Discards deliveries. */
    private static final class Sink implements PacketListener {
        private int length;

        @Override
        public void onPacket(
                final int nodeId,
                final MemorySegment segment,
                final long offset,
                final int packetLength,
                final boolean foreignOrder) {
            length = packetLength;
        }

        @Override
        public void onConfigurationChange(
                final boolean transitional,
                final RingId ringId,
                final int[] members,
                final int[] left,
                final int[] joined) {
            throw new IllegalStateException("failed to enqueue the configuration change");
        }

        @Override
        public void onSynchronisation(final boolean begins) {
            throw new IllegalStateException("failed to enqueue the synchronisation event");
        }

        @Override
        public void onTokenSent() {
            throw new IllegalStateException("failed to enqueue the token event");
        }
    }
}
