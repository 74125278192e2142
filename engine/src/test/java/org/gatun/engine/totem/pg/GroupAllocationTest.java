package org.gatun.engine.totem.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import org.gatun.engine.totem.TestPacket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupAllocationTest {
    private static final int MESSAGES = 2000;
    private static final int ATTEMPTS = 20;

    private final com.sun.management.ThreadMXBean threads =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

    @ParameterizedTest
    @ValueSource(ints = {64, 1400, 20_000})
    void shouldAllocateNothingFromMulticastToDeliveryWhenWarm(final int length) {
        try (SingleNodeRing node = new SingleNodeRing().started();
                Arena arena = Arena.ofConfined()) {
            final MemorySegment s = arena.allocate(length);
            node.recording = false;
            sendAll(node, s, length);
            long allocated = Long.MAX_VALUE;
            // JIT compilation can charge allocations to this thread during warm-up, so one allocation-free run is
            // enough.
            for (int attempt = 0; attempt < ATTEMPTS && allocated != 0; attempt++) {
                final long delivered = node.delivered;
                final long before = threads.getCurrentThreadAllocatedBytes();
                sendAll(node, s, length);
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
                assertEquals((long) MESSAGES * length, node.delivered - delivered);
            }
            assertEquals(0, allocated);
        }
    }

    @Test
    void shouldAllocateNothingWhenItAssemblesFragments() {
        final RecordingPacketReceiver node = new RecordingPacketReceiver();
        node.recording = false;
        final TestPacket first = new TestPacket(
                RecordingPacketReceiver.SENDER,
                RecordingPacketReceiver.packetOf(1, 0, RecordingPacketReceiver.message(1), new byte[1000]));
        final TestPacket last = new TestPacket(
                RecordingPacketReceiver.SENDER,
                RecordingPacketReceiver.packetOf(0, 1, new byte[900], RecordingPacketReceiver.message(1)));
        long allocated = Long.MAX_VALUE;
        for (int attempt = 0; attempt < ATTEMPTS && allocated != 0; attempt++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < MESSAGES; i++) {
                node.unpacker.onPacket(first);
                node.unpacker.onPacket(last);
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertEquals(0, allocated);
        assertTrue(node.counters.rxMsgDropped > 0);
    }

    private static void sendAll(final SingleNodeRing node, final MemorySegment s, final int length) {
        int sent = 0;
        while (sent < MESSAGES) {
            if (node.send(s, length / 2, length - length / 2)) {
                sent++;
            } else {
                node.run(1);
            }
        }
        node.run(400);
    }
}
