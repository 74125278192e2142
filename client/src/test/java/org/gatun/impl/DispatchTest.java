package org.gatun.impl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.QuorumState;
import org.gatun.View;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;

/** Tests how events reach listeners: polling threads, reentrant calls and listeners that throw. */
class DispatchTest extends DefaultGatunTestBase {
    @Test
    void shouldCloseGroupWhenListenerThrows() {
        final Gatun gatun = threaded(engine1);
        final AtomicReference<Throwable> uncaught = new AtomicReference<>();
        final Group group = gatun.join("g", (from, message) -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> uncaught.set(e));
            throw new IllegalArgumentException("no such command");
        });
        group.send("x");
        final GatunException failure = assertThrows(GatunException.class, group::awaitClosed);
        assertEquals(CsError.FAILED_OPERATION, failure.error());
        assertEquals("no such command", failure.getCause().getMessage());
        assertEquals(CsError.BAD_HANDLE, error(() -> group.send("y")));
        gatun.close();
        assertEquals(failure.getCause(), uncaught.get());
    }

    @Test
    void shouldContinueWhenUncaughtExceptionHandlerThrows() {
        try (Gatun gatun = threaded(engine1)) {
            final Group group = gatun.join("g", (from, message) -> {
                Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> {
                    throw new IllegalStateException("test", e);
                });
                throw new IllegalArgumentException("no such command");
            });
            group.send("x");
            assertEquals(CsError.FAILED_OPERATION, error(group::awaitClosed));
            gatun.join("h", new RecordingListener()).close();
        }
    }

    @Test
    void shouldPropagateListenerExceptionToPollingThread() {
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", (from, message) -> {
                    throw new IllegalArgumentException("no such command");
                })) {
            group.send("x");
            assertThrows(IllegalArgumentException.class, () -> gatun.poll(WAIT_TIMEOUT));
            assertTrue(group.offer("y"));
        }
    }

    /** Polls until a listener throws. */
    private static void pollToFailure(final Gatun gatun) {
        assertThrows(IllegalArgumentException.class, () -> {
            while (true) {
                gatun.poll(WAIT_TIMEOUT);
            }
        });
    }

    @Test
    void shouldReportNextDisconnectAfterListenerThrew() {
        final AtomicBoolean isFailing = new AtomicBoolean();
        final List<QuorumState> states = new ArrayList<>();
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1)) {
            final Group group = gatun.join("g", new GroupListener() {
                @Override
                public void onMessage(final Member from, final ByteBuffer message) {
                    recorded.onMessage(from, message);
                }

                @Override
                public void onView(final View view) {
                    recorded.onView(view);
                    failOnce(isFailing);
                }

                @Override
                public void onDisconnect() {
                    recorded.onDisconnect();
                }
            });
            gatun.quorum().watch(state -> {
                states.add(state);
                if (state.isQuorate()) {
                    failOnce(isFailing);
                }
            });
            engine1.stop();
            pollAll(gatun);
            engine1.start();
            isFailing.set(true);
            pollToFailure(gatun);
            isFailing.set(true);
            pollToFailure(gatun);
            group.send("a");
            pollAll(gatun);
            engine1.stop();
            pollAll(gatun);
        }
        assertEquals(List.of("[1] +[1] -[]", "disconnected", "[1] +[] -[]", "1: a", "disconnected"), recorded.take());
        assertEquals(
                List.of(true, false, true, false),
                states.stream().map(QuorumState::isQuorate).toList());
    }

    private static void failOnce(final AtomicBoolean isFailing) {
        if (isFailing.getAndSet(false)) {
            throw new IllegalArgumentException("test");
        }
    }

    @Test
    void shouldFailJoinWhenListenerThrowsOnFirstView() {
        final GroupListener failing = new GroupListener() {
            @Override
            public void onMessage(final Member from, final ByteBuffer message) {
                // No messages are sent.
            }

            @Override
            public void onView(final View view) {
                throw new AssertionError("test");
            }
        };
        try (Gatun gatun = polled(engine1)) {
            assertThrows(AssertionError.class, () -> gatun.join("g", failing));
            assertEquals(1, engine1.connections(), "only the shared quorum connection remains");
            final CompletableFuture<Throwable> seen = new CompletableFuture<>();
            final Thread loop = Thread.ofPlatform()
                    .start(() -> seen.complete(assertThrows(AssertionError.class, () -> gatun.poll(WAIT_TIMEOUT))));
            while (loop.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
            final GatunException failure = assertThrows(GatunException.class, () -> gatun.join("g", failing));
            assertEquals(seen.join(), failure.getCause());
        }
    }

    @Test
    void shouldRejectSecondPollingThread() throws InterruptedException {
        try (Gatun gatun = polled(engine1)) {
            final CountDownLatch isIn = new CountDownLatch(1);
            final CountDownLatch isSeen = new CountDownLatch(1);
            final Group group = gatun.join("g", (from, message) -> {
                isIn.countDown();
                await(isSeen);
            });
            group.send("x");
            final Thread other = Thread.ofPlatform().start(() -> gatun.poll(WAIT_TIMEOUT));
            await(isIn);
            assertThrows(IllegalStateException.class, () -> gatun.poll(WAIT_TIMEOUT));
            isSeen.countDown();
            other.join();
        }
        try (Gatun gatun = threaded(engine2)) {
            assertThrows(IllegalStateException.class, () -> gatun.poll(WAIT_TIMEOUT));
        }
    }

    @Test
    void shouldLetOthersWaitWhileOneThreadPolls() throws InterruptedException {
        final Gatun gatun = polled(engine1);
        final AtomicReference<Throwable> end = new AtomicReference<>();
        final Thread loop = Thread.ofPlatform()
                .start(() -> end.set(assertThrows(RuntimeException.class, () -> {
                    while (true) {
                        gatun.poll(Duration.ofMillis(1));
                    }
                })));
        for (int i = 0; i < 100; i++) {
            gatun.join("g", new RecordingListener()).close();
            assertTrue(gatun.quorum().state().isQuorate());
        }
        gatun.close();
        loop.join();
        assertEquals(GatunException.class, end.get().getClass(), () -> end.get().toString());
    }

    @Test
    void shouldWakePollingThread() throws InterruptedException {
        final Gatun gatun = polled(engine1);
        gatun.wakeup();
        assertEquals(0, gatun.poll(Duration.ofDays(1)));
        final Thread other = Thread.ofPlatform().start(() -> gatun.poll(Duration.ofDays(1)));
        gatun.wakeup();
        other.join();
        final Thread third = Thread.ofPlatform()
                .start(() -> assertThrows(GatunException.class, () -> {
                    while (true) {
                        gatun.poll(Duration.ofDays(1));
                    }
                }));
        gatun.close();
        third.join();
        assertTrue(engine1.isPollerClosed());
        assertEquals(CsError.BAD_HANDLE, error(() -> gatun.join("g", new RecordingListener())));
        assertEquals(CsError.BAD_HANDLE, error(() -> gatun.keys().get("a.b")));
    }

    @Test
    void shouldAllowListenerCallsExceptWaitingForItself() {
        final List<Object> seen = Collections.synchronizedList(new ArrayList<>());
        final Gatun gatun = threaded(engine1);
        final AtomicReference<Group> self = new AtomicReference<>();
        final CountDownLatch isSet = new CountDownLatch(1);
        final Group group = gatun.join("g", (from, message) -> {
            await(isSet);
            seen.add(assertThrows(IllegalStateException.class, self.get()::awaitClosed)
                    .getClass());
            seen.add(assertThrows(IllegalStateException.class, () -> gatun.poll(Duration.ZERO))
                    .getClass());
            final RecordingListener recorded = new RecordingListener();
            try (Group other = gatun.join("h", recorded)) {
                seen.add(recorded.take());
                seen.add(other.name());
            }
            seen.add(gatun.quorum().state().isQuorate());
            gatun.close();
        });
        self.set(group);
        isSet.countDown();
        group.send("x");
        group.awaitClosed();
        assertEquals(
                List.of(IllegalStateException.class, IllegalStateException.class, List.of("[1] +[1] -[]"), "h", true),
                seen);
    }

    @Test
    void shouldRunNoListenerOnAnotherThreadThanThePollingOne() {
        final RecordingListener first = new RecordingListener();
        final RecordingListener second = new RecordingListener();
        final List<QuorumState> states = new ArrayList<>();
        try (Gatun gatun = polled(engine1)) {
            final Group group = gatun.join("g", first);
            pollAll(gatun);
            first.take();
            group.send("a");
            CompletableFuture.runAsync(
                            () -> {
                                assertTrue(gatun.quorum().state().isQuorate());
                                assertFalse(gatun.quorum().await(_ -> false, Duration.ofMillis(5)));
                                gatun.quorum().watch(states::add);
                                gatun.join("h", second).send("b");
                            },
                            Thread::startVirtualThread)
                    .join();
            assertEquals(
                    List.of(),
                    Stream.of(first.all, second.all, states)
                            .flatMap(List::stream)
                            .toList());

            pollAll(gatun);
            assertEquals(List.of("1: a"), first.take());
            assertEquals(List.of("[1] +[1] -[]", "1: b"), second.take());
            assertEquals(1, states.size());
        }
    }

    @Test
    void shouldDeliverNoMessageInsideAJoin() {
        final RecordingListener first = new RecordingListener();
        try (Gatun gatun = polled(engine1)) {
            gatun.join("g", first).send("a");
            gatun.join("h", new RecordingListener());
            assertEquals(List.of("[1] +[1] -[]"), first.take());
        }
    }
}
