package org.gatun.ipc.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.gatun.ipc.IpcException;
import org.gatun.natives.linux.Errno;
import org.junit.jupiter.api.Test;

class MessageQueueTest {
    private static final int LENGTH_MAX = 100_000;

    private final MessageQueue queue = MessageQueue.create(LENGTH_MAX);

    MessageQueueTest() throws IpcException {}

    /** Writes a two-part message filled with the seed's low byte. */
    private int write(final MemorySegment message, final int length, final int seed) {
        message.asSlice(0, length).fill((byte) seed);
        final int head = length / 3;
        return queue.write(message, 0, head, message, head, length - head);
    }

    private void read(final int length, final int seed) {
        assertEquals(length, queue.peek());
        assertEquals(0, queue.offset() % 8);
        if (length > 0) {
            assertEquals((byte) seed, queue.segment().get(ValueLayout.JAVA_BYTE, queue.offset()));
            assertEquals((byte) seed, queue.segment().get(ValueLayout.JAVA_BYTE, queue.offset() + length - 1L));
        }
        queue.release();
    }

    @Test
    void shouldAlwaysFitLargestMessageWhenEmpty() {
        final MemorySegment message = MemorySegment.ofArray(new byte[LENGTH_MAX]);
        for (int length = 0; length < LENGTH_MAX; length += 997) {
            assertEquals(0, write(message, length, length));
            read(length, length);
            assertEquals(0, write(message, LENGTH_MAX, 1));
            read(LENGTH_MAX, 1);
            assertTrue(queue.isEmpty());
            assertEquals(-Errno.EAGAIN, queue.peek());
        }
    }

    @Test
    void shouldKeepTheOrderBetweenTwoThreads() {
        final int count = 200_000;
        final CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            final MemorySegment message = MemorySegment.ofArray(new byte[LENGTH_MAX]);
            final SplittableRandom lengths = new SplittableRandom(1);
            for (int i = 0; i < count; i++) {
                final int length = length(lengths);
                while (write(message, length, i) == -Errno.EAGAIN) {
                    Thread.yield();
                }
            }
        });
        final SplittableRandom lengths = new SplittableRandom(1);
        for (int i = 0; i < count; i++) {
            while (queue.isEmpty() && !writer.isCompletedExceptionally()) {
                Thread.yield();
            }
            read(length(lengths), i);
        }
        writer.join();
        assertTrue(queue.isEmpty());
    }

    private static int length(final SplittableRandom random) {
        return random.nextInt(1 << random.nextInt(1, 17)) % (LENGTH_MAX + 1);
    }
}
