package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class OverflowQueueTest {
    private static final int MIB = 1 << 20;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment message = arena.allocate(MIB, 8);
    private final EventChunkPool memory = new EventChunkPool(32 * MIB);
    private final DeduplicatedEventStore shared = new DeduplicatedEventStore(memory);

    @AfterEach
    void free() {
        memory.close();
        arena.close();
    }

    private int append(final OverflowQueue queue, final int number, final int length) {
        message.asSlice(0, length).fill((byte) number);
        return queue.append(message, 0, length / 3, message, length / 3, length - length / 3);
    }

    @Test
    void shouldKeepMessagesOfAnyLengthInOrder() {
        final Random random = new Random(7);
        final OverflowQueue queue = new OverflowQueue(memory, shared, 32 * MIB);
        final ArrayDeque<Integer> lengths = new ArrayDeque<>();
        int oldest = 0;
        int next = 0;
        for (int step = 0; step < 20_000; step++) {
            final boolean isFilling = step / 1000 % 2 == 0;
            if (lengths.isEmpty() || random.nextInt(10) < (isFilling ? 6 : 4)) {
                final int length = 1 + (random.nextInt(100) == 0 ? random.nextInt(MIB) : random.nextInt(3000));
                assertEquals(0, append(queue, next++, length));
                lengths.add(length);
            } else {
                final int length = lengths.remove();
                assertEquals(length, queue.length());
                assertEquals((byte) oldest, queue.segment().get(ValueLayout.JAVA_BYTE, queue.offset()));
                assertEquals((byte) oldest++, queue.segment().get(ValueLayout.JAVA_BYTE, queue.offset() + length - 1));
                queue.remove();
            }
            assertEquals(lengths.size(), queue.count());
        }
        queue.clear();
        assertEquals(0, queue.held());
        assertTrue(queue.isEmpty());
    }

    /**
     * Twelve group members do not read. Their events fit as 25 MB of shared data, whereas 300 MB of copies would not.
     */
    @Test
    void shouldStoreSharedEventsOnlyOnce() {
        final List<OverflowQueue> queues = Stream.generate(() -> new OverflowQueue(memory, shared, 64 * MIB))
                .limit(12)
                .toList();
        for (int i = 0; i < 420; i++) {
            for (final OverflowQueue queue : queues) {
                assertEquals(0, append(queue, i, 60_000));
                assertEquals(0, append(queue, i, 10));
            }
        }
        queues.getFirst().clear();
        for (final OverflowQueue queue : queues.subList(1, 6)) {
            for (int i = 0; i < 840; i++) {
                assertEquals(i % 2 == 0 ? 60_000 : 10, queue.length());
                assertEquals(
                        (byte) (i / 2),
                        queue.segment().get(ValueLayout.JAVA_BYTE, queue.offset() + queue.length() - 1L));
                queue.remove();
            }
            assertEquals(0, queue.held());
        }
        queues.subList(6, 12).forEach(OverflowQueue::clear);
        final OverflowQueue other = new OverflowQueue(memory, shared, 64 * MIB);
        for (int i = 0; i < 500; i++) {
            assertEquals(0, append(other, i, 60_000));
        }
        other.clear();
    }

    @Test
    void shouldRejectMessagesAboveLimits() {
        final OverflowQueue small = new OverflowQueue(memory, shared, MIB);
        final OverflowQueue first = new OverflowQueue(memory, shared, 64 * MIB);
        final OverflowQueue second = new OverflowQueue(memory, shared, 64 * MIB);
        int rc = 0;
        for (int i = 0; rc == 0; i++) {
            rc = append(small, i, 1000);
        }
        assertEquals(-LinuxAbi.ENOBUFS, rc);
        assertTrue(small.held() <= MIB && small.held() > MIB / 2);
        assertEquals(0, append(second, 1, 1000));
        rc = 0;
        for (int i = 0; rc == 0; i++) {
            rc = append(first, i, MIB / 2);
        }
        assertEquals(-LinuxAbi.ENOMEM, rc);
        first.clear();
        assertEquals(0, append(second, 1, MIB / 2));
    }

    @Test
    void shouldUnmapSurplusMemory() {
        final OverflowQueue queue = new OverflowQueue(memory, shared, 32 * MIB);
        for (int i = 0; i < 20; i++) {
            append(queue, i, MIB / 2);
        }
        queue.clear();
        int unmapped = 0;
        while (memory.hasSurplus()) {
            memory.unmapOne();
            unmapped++;
        }
        assertTrue(unmapped > 2);
    }
}
