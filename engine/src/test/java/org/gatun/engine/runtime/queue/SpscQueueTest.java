package org.gatun.engine.runtime.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.Packet;
import org.gatun.engine.totem.PacketListener;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.SendQueueLevel;
import org.gatun.engine.totem.srp.buffer.FramePool;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SpscQueueTest {
    /** Long enough to count against the budget of the pool. */
    private static final int FRAME_LENGTH = FramePool.SMALL_SLOT + 1;

    private final Arena arena = Arena.ofShared();
    private final FramePool frames = new FramePool(arena);
    private final RecordingSendQueue target = new RecordingSendQueue();
    private final CommandQueue commands = new CommandQueue(arena, target, () -> {});

    @AfterEach
    void close() {
        arena.close();
    }

    @Test
    void shouldDeliverEventsInOrder() {
        final DeliveryQueue queue = new DeliveryQueue();
        final Recorder recorder = new Recorder();
        queue.deliverTo(recorder, change -> {});
        queue.onConfigurationChange(true, new RingId(1, 5), new int[] {1}, new int[0], new int[0]);
        deliver(queue, 7);
        queue.onSynchronisation(true);
        queue.onTokenSent();
        queue.onSynchronisation(false);
        assertEquals(4, queue.poll(10));
        assertEquals(List.of("configuration 1.5", "message 7", "synchronisation", "token"), recorder.seen);
        assertTrue(queue.isEmpty());
    }

    @Test
    void shouldDeliverTheOldestEventsWhenQueueIsFull() {
        final DeliveryQueue queue = new DeliveryQueue();
        final Recorder recorder = new Recorder();
        queue.deliverTo(recorder, change -> {});
        final int count = SpscQueue.SLOTS + 100;
        for (int i = 0; i < count; i++) {
            deliver(queue, i);
        }
        assertEquals(100, recorder.seen.size());
        assertEquals(SpscQueue.SLOTS, queue.poll(count));
        for (int i = 0; i < count; i++) {
            assertEquals("message " + i, recorder.seen.get(i));
        }
    }

    @Test
    void shouldNotReuseUnreleasedPayloadBytes() {
        final SpscQueue queue = new SpscQueue(arena);
        assertEquals(0, claim(queue, 600));
        assertEquals(-1, claim(queue, 600));
        assertEquals(600, claim(queue, 400));
        queue.take(queue.peek());
        assertEquals(0, claim(queue, 600));
        assertEquals(-1, claim(queue, 1));
        queue.take(queue.peek());
        assertEquals(600, claim(queue, 400));
    }

    /** Publishes a payload and returns its offset, or -1 if it does not fit. The unit is 1/1024 of the buffer. */
    private static long claim(final SpscQueue queue, final int units) {
        final int unit = (int) (SpscQueue.PAYLOAD_BYTES / 1024);
        final QueueSlot slot = queue.tryClaim(QueueSlot.Kind.MESSAGE, units * unit);
        if (slot == null) {
            return -1;
        }
        queue.publish();
        return queue.payloadOffset(slot) / unit;
    }

    @Test
    void shouldKeepAMessageAtTheHeadWhileTheSendQueueIsFull() {
        target.full = true;
        final MemorySegment bytes = arena.allocate(8);
        assertTrue(commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 8, bytes, 0, 0));
        assertTrue(commands.multicast(MessageKind.NEW_PACKET, GroupName.SERVICES, bytes, 4, 3, bytes, 0, 0));
        commands.requestTokenCallback();
        assertEquals(0, commands.poll(0, 10));
        target.full = false;
        assertEquals(3, commands.poll(0, 10));
        assertEquals(List.of("message 8", "apart 3", "callback"), target.seen);
    }

    @Test
    void shouldPassAMessageAtOnceUnlessAnEarlierOneWaits() {
        final MemorySegment bytes = arena.allocate(8);
        commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 1, bytes, 0, 0);
        target.full = true;
        commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 2, bytes, 0, 0);
        target.full = false;
        commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 3, bytes, 0, 0);
        assertEquals(List.of("message 1"), target.seen);
        commands.poll(0, 10);
        assertEquals(List.of("message 1", "message 2", "message 3"), target.seen);
    }

    @Test
    void shouldRejectOversizedMessage() {
        target.full = true;
        final MemorySegment bytes = arena.allocate(2 << 20);
        assertThrows(
                IllegalArgumentException.class,
                () -> commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 8, bytes, 0, 2_000_000));
        assertEquals(0, commands.poll(0, 10));
    }

    @Test
    void shouldAcceptCommandsWhenFullOfMessages() {
        target.full = true;
        final MemorySegment bytes = arena.allocate(8);
        int messages = 0;
        while (commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 8, bytes, 0, 0)) {
            messages++;
        }
        for (int i = 0; i < SpscQueue.SLOTS; i++) {
            commands.requestTokenCallback();
            commands.forceGather();
        }
        target.full = false;
        assertEquals(messages + 2, commands.poll(0, SpscQueue.SLOTS));
        assertEquals(
                List.of("gather", "callback"),
                target.seen.stream().filter(seen -> !seen.startsWith("message")).toList());
    }

    @Test
    void shouldKeepOlderMessagesOutOfASynchronisation() {
        target.synchronising = true;
        final MemorySegment bytes = arena.allocate(16);
        commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 1, bytes, 0, 0);
        // The ring is in configuration 1 before the services learn of it.
        assertEquals(0, commands.poll(1, 10));
        commands.configurationReported(1);
        commands.multicast(MessageKind.AGREED, GroupName.SYNC, bytes, 0, 2, bytes, 0, 0);
        assertEquals(1, commands.poll(1, 10));
        // The end of a synchronisation is ignored if a newer configuration has superseded it.
        commands.synchronisationComplete();
        commands.poll(2, 10);
        commands.configurationReported(2);
        commands.multicast(MessageKind.AGREED, GroupName.SYNC, bytes, 0, 3, bytes, 0, 0);
        commands.synchronisationComplete();
        commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 4, bytes, 0, 0);
        commands.poll(2, 10);
        assertEquals(List.of("message 2", "message 3", "complete", "message 1", "message 4"), target.seen);
    }

    @Test
    void shouldReserveFromFreeCapacityOfSendQueue() {
        target.capacity = 4;
        target.full = true;
        assertEquals(0, commands.reserve(10));
        target.freeUnits = 2;
        assertEquals(2, commands.reserve(1400));
        assertEquals(0, commands.reserve(10));
        commands.release(2);
        assertEquals(1, commands.reserve(10));
        commands.release(1);
        final MemorySegment bytes = arena.allocate(1400);
        commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 1400, bytes, 0, 0);
        assertEquals(0, commands.reserve(10), "queued payloads count against the capacity");
        target.full = false;
        commands.poll(0, 10);
        assertEquals(1, commands.reserve(10));
        assertEquals(-1, commands.reserve(4_000_000));
        assertEquals(SendQueueLevel.CRITICAL, commands.queueLevel());
        commands.release(1);
        target.freeUnits = 4;
        assertEquals(SendQueueLevel.LOW, commands.queueLevel());
    }

    /** A rejected multicast has no response, so the level must stop the clients before a reservation fails. */
    @Test
    void shouldReportCriticalLevelBeforeRejectingShortMessages() {
        target.bytesPerUnit = 65_000;
        target.capacity = 64;
        target.full = true;
        target.freeUnits = 63;
        final MemorySegment bytes = arena.allocate(64);
        int queued = 0;
        for (; commands.queueLevel() != SendQueueLevel.CRITICAL; queued++) {
            assertTrue(commands.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, 64, bytes, 0, 0));
        }
        assertEquals(SpscQueue.SLOTS * 3 / 4, queued);
        assertEquals(1, commands.reserve(64));
    }

    @Test
    void shouldReuseTheSamePagesWhileTheConsumerKeepsUp() {
        final SpscQueue queue = new SpscQueue(arena);
        for (int i = 0; i < 1000; i++) {
            final QueueSlot slot = queue.tryClaim(QueueSlot.Kind.MESSAGE, i % 100 == 0 ? 1 << 20 : 1000);
            assertTrue(queue.payloadOffset(slot) <= 32 * 1024);
            queue.publish();
            assertTrue(queue.percentUsed() <= 7);
            queue.take(queue.peek());
        }
    }

    @Test
    void shouldKeepAFrameThatTheRingHasFreedUntilItIsDelivered() {
        final DeliveryQueue queue = new DeliveryQueue();
        final Recorder recorder = new Recorder();
        queue.deliverTo(recorder, change -> {});
        final int slots = frames.remaining(FRAME_LENGTH);
        deliver(queue, 1);
        deliver(queue, 2);
        assertEquals(slots - 2, frames.remaining(FRAME_LENGTH));
        queue.poll(10);
        assertEquals(List.of("message 1", "message 2"), recorder.seen);
        assertEquals(slots, frames.remaining(FRAME_LENGTH));
    }

    /** Delivers a frame and frees it at once, as the ring does when it installs the next one. */
    private void deliver(final DeliveryQueue queue, final int number) {
        final PooledFrame frame = frames.allocate(FRAME_LENGTH);
        frame.putInt(McastMessage.LENGTH, number);
        queue.onPacket(frame);
        frame.free();
    }

    private static final class Recorder implements PacketListener {
        private final List<String> seen = new ArrayList<>();

        @Override
        public void onPacket(final Packet packet) {
            seen.add("message " + packet.segment().get(ValueLayout.JAVA_INT_UNALIGNED, packet.payloadOffset()));
        }

        @Override
        public void onConfigurationChange(
                final boolean transitional,
                final RingId ringId,
                final int[] members,
                final int[] left,
                final int[] joined) {
            seen.add("configuration " + ringId);
        }

        @Override
        public void onSynchronisation(final boolean begins) {
            seen.add("synchronisation");
        }

        @Override
        public void onUnacknowledgedMessages() {}

        @Override
        public void onTokenSent() {
            seen.add("token");
        }
    }
}
