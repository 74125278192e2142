package org.gatun.coordination.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.gatun.Member;
import org.gatun.coordination.runtime.Scheduler;
import org.gatun.spi.Mailbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
class ChannelTest {
    private final Scheduler scheduler = new Scheduler("test", _ -> {});
    private final End left = new End();
    private final End right = new End();

    private final class End implements Channel.Owner {
        final Queue<byte[]> unsent = new ArrayDeque<>();
        final BlockingQueue<Message.Frame> inFlight = new LinkedBlockingQueue<>();
        final List<ByteBuffer> received = new ArrayList<>();
        final AtomicInteger refusals = new AtomicInteger();
        final Channel channel = new Channel(
                (Mailbox) Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Mailbox.class},
                        (_, _, arguments) -> offer((byte[]) arguments[1])),
                scheduler,
                this,
                new Member(1, 1),
                1);

        private boolean offer(final byte[] message) {
            assertTrue(message.length <= Mailbox.MAX_MESSAGE_BYTES);
            return refusals.decrementAndGet() < 0
                    && inFlight.add((Message.Frame) Message.decode(ByteBuffer.wrap(message)));
        }

        @Override
        public byte[] nextMessage() {
            return unsent.poll();
        }

        synchronized ByteBuffer send(final int length) {
            final byte[] message = new byte[length];
            new Random(length).nextBytes(message);
            unsent.add(message);
            channel.flush();
            return ByteBuffer.wrap(message);
        }

        synchronized void receive(final Message.Frame frame) {
            Optional.ofNullable(channel.receive(frame, in -> ByteBuffer.wrap(in.readAllBytes())))
                    .ifPresent(received::add);
            channel.flush();
        }
    }

    @AfterEach
    void closeScheduler() {
        scheduler.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSendLongMessagesWithinTheCreditOfTheReader(final boolean isDuplex) {
        final List<Integer> lengths =
                List.of(1_000_000, 1, Mailbox.MAX_MESSAGE_BYTES - 64, Mailbox.MAX_MESSAGE_BYTES, 500_000);
        final List<ByteBuffer> fromLeft = lengths.stream().map(left::send).toList();
        final List<ByteBuffer> fromRight =
                isDuplex ? lengths.reversed().stream().map(right::send).toList() : List.of();
        assertEquals(lengths.size() - 1, left.unsent.size(), "a message is encoded only when it can be sent");
        final Random random = new Random(1);
        while (!left.inFlight.isEmpty() || !right.inFlight.isEmpty()) {
            assertTrue(left.inFlight.stream()
                            .mapToInt(frame -> frame.bytes().length)
                            .sum()
                    <= 9 * Mailbox.MAX_MESSAGE_BYTES);
            final boolean isFromLeft = random.nextBoolean();
            Optional.ofNullable((isFromLeft ? left : right).inFlight.poll())
                    .ifPresent((isFromLeft ? right : left)::receive);
        }
        assertEquals(fromLeft, right.received);
        assertEquals(fromRight, left.received);
    }

    @Test
    void shouldRejectAFrameAfterAGapAndARepeatedOne() {
        left.send(100_000);
        final List<Message.Frame> frames = List.copyOf(left.inFlight);
        assertThrows(UncheckedIOException.class, () -> new End().receive(frames.get(1)));
        right.receive(frames.getFirst());
        assertThrows(UncheckedIOException.class, () -> right.receive(frames.getFirst()));
        assertThrows(UncheckedIOException.class, () -> right.receive(frames.getLast()));
        assertEquals(List.of(), right.received);
    }

    @Test
    void shouldRetryInOrderAfterBackpressure() throws InterruptedException {
        left.refusals.set(3);
        final List<ByteBuffer> sent = List.of(left.send(1), left.send(2));
        right.receive(left.inFlight.take());
        right.receive(left.inFlight.take());
        assertEquals(sent, right.received);
    }
}
