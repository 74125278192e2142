package org.gatun.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.NodeState;
import org.gatun.QuorumState;
import org.gatun.View;
import org.gatun.Votes;
import org.gatun.Watch;
import org.gatun.client.CfgShutdown;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgReason;
import org.gatun.ipc.client.IpcEndpoint;
import org.gatun.ipc.message.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests sessions on a {@link MemoryCluster}. The test polls most of them itself, so that events have a deterministic
 * order.
 */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SessionTest {
    private static final int PID = (int) ProcessHandle.current().pid();
    private static final Member ONE = new Member(1, PID);
    private static final Member TWO = new Member(2, PID);
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);

    private final MemoryCluster cluster = new MemoryCluster();
    private final MemoryCluster.Engine engine1 = cluster.engine(1);
    private final MemoryCluster.Engine engine2 = cluster.engine(2);

    /** A listener that records each event as text. */
    private static final class RecordingListener implements GroupListener {
        private final List<String> all = Collections.synchronizedList(new ArrayList<>());
        private final List<View> views = Collections.synchronizedList(new ArrayList<>());

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            all.add(from.nodeId() + ": " + UTF_8.decode(message));
        }

        @Override
        public void onView(final View view) {
            all.add(nodes(view.members()) + " +" + nodes(view.joined()) + " -" + nodes(view.left()));
            views.add(view);
        }

        @Override
        public void onQuorum(final View view) {
            all.add(nodes(view.members()) + (view.isQuorate() ? " quorate" : " not quorate"));
        }

        @Override
        public void onDisconnect() {
            all.add("disconnected");
        }

        private static List<Integer> nodes(final List<Member> members) {
            return members.stream().map(Member::nodeId).toList();
        }

        /** Returns whether each recorded view was quorate. */
        private List<Boolean> quorum() {
            return views.stream().map(View::isQuorate).toList();
        }

        private List<String> take() {
            final List<String> taken = List.copyOf(all);
            all.clear();
            return taken;
        }
    }

    private static Gatun polled(final MemoryCluster.Engine engine) {
        return Session.start(() -> engine, WAIT_TIMEOUT, true);
    }

    private static Gatun threaded(final MemoryCluster.Engine engine) {
        return Session.start(() -> engine, WAIT_TIMEOUT, false);
    }

    /** Dispatches all pending events. */
    private static void pollAll(final Gatun... sessions) {
        for (final Gatun session : sessions) {
            while (session.poll(Duration.ZERO) > 0) {
                // Poll until no events are left.
            }
        }
    }

    /** Joins both sessions to a group, and clears the events that the first has recorded. */
    private static Group joinBoth(final Gatun gatun1, final RecordingListener recorded, final Gatun gatun2) {
        final Group group = gatun1.join("g", recorded);
        gatun2.join("g", new RecordingListener());
        pollAll(gatun1);
        recorded.take();
        return group;
    }

    private static void await(final CountDownLatch latch) {
        try {
            latch.await();
        } catch (final InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits until the session's thread has left the event loop and closed the engine port. */
    private static void awaitEnd(final MemoryCluster.Engine engine) {
        while (!engine.isClosed()) {
            Thread.onSpinWait();
        }
    }

    private static CsError error(final Executable call) {
        return assertThrows(GatunException.class, call).error();
    }

    @Test
    void shouldBeAMemberWhenJoinReturns() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            assertEquals(List.of("[1] +[1] -[]"), recorded.take());
            assertEquals(ONE, group.self());
            assertEquals(List.of(ONE), group.view().members());
            assertEquals(
                    Optional.of(CpgReason.JOIN),
                    Optional.ofNullable(group.view().reasons().get(ONE)));
        }
    }

    @Test
    void shouldDeliverSameEventsToAllMembers() {
        final RecordingListener one = new RecordingListener();
        final RecordingListener two = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Group group1 = gatun1.join("g", one)) {
            try (Group group2 = gatun2.join("g", two)) {
                group1.send("a");
                group2.send("b".getBytes(UTF_8));
                assertTrue(group1.offer(ByteBuffer.wrap("-c-".getBytes(UTF_8), 1, 1)));
                pollAll(gatun1, gatun2);
            }
            pollAll(gatun1, gatun2);
        }
        assertEquals(List.of("[1] +[1] -[]", "[1, 2] +[2] -[]", "1: a", "2: b", "1: c", "[1] +[] -[2]"), one.take());
        assertEquals(List.of("[1, 2] +[2] -[]", "1: a", "2: b", "1: c"), two.take());
        assertEquals(CpgReason.LEAVE, one.views.getLast().reasons().get(TWO));
    }

    @Test
    void shouldLetListenerKeepMessageBuffers() {
        final List<ByteBuffer> kept = new ArrayList<>();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", (from, message) -> kept.add(message))) {
            group.send("first");
            group.send("second");
            pollAll(gatun);
        }
        assertEquals(
                List.of("first", "second"),
                kept.stream().map(message -> UTF_8.decode(message).toString()).toList());
    }

    @Test
    void shouldBlockSendButNotOfferUnderBackpressure() throws InterruptedException {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            cluster.failWith(CsError.TRY_AGAIN);
            assertFalse(group.offer("not sent"));
            final Thread sender = Thread.ofVirtual().start(() -> group.send("sent"));
            assertFalse(sender.join(Duration.ofMillis(50)));
            cluster.accept();
            assertTrue(sender.join(WAIT_TIMEOUT));
            pollAll(gatun);
            assertEquals(List.of("[1] +[1] -[]", "1: sent"), recorded.take());
            cluster.failWith(CsError.TOO_BIG);
            assertEquals(CsError.TOO_BIG, error(() -> group.send("too big")));
        }
    }

    @Test
    void shouldReportGapAfterEngineRestart() {
        final RecordingListener one = new RecordingListener();
        final RecordingListener two = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Group group1 = gatun1.join("g", one)) {
            final Group group2 = gatun2.join("g", two);
            group1.send("confirmed");
            pollAll(gatun1, gatun2);
            one.take();
            engine1.stop();
            pollAll(gatun1);
            assertEquals(List.of("disconnected"), one.take());
            assertFalse(group1.offer("nobody is there"));
            assertEquals(CsError.LIBRARY, error(() -> group1.send("only this thread could find the next engine")));
            group2.send("missed");
            group2.close();
            engine1.start();
            while (gatun1.poll(WAIT_TIMEOUT) == 0) {
                // Wait for the reconnect.
            }
            assertEquals(List.of("[1] +[] -[2]"), one.take());
            assertEquals(0, one.views.getLast().gap().orElseThrow().unconfirmed());
            group1.send("again");
            pollAll(gatun1);
            assertEquals(List.of("1: again"), one.take());
        }
    }

    /** The first member of a quorate view is the leader, and another member may have taken over by then. */
    @Test
    void shouldHaveNoQuorateViewOutsideOfTheGroup() {
        try (Gatun gatun = polled(engine1)) {
            final Group group = gatun.join("g", new RecordingListener());
            engine1.stop();
            pollAll(gatun);
            assertFalse(group.view().isQuorate());
            engine1.start();
            while (gatun.poll(WAIT_TIMEOUT) == 0) {
                // Wait for the reconnect.
            }
            assertTrue(group.view().isQuorate());
            group.close();
            assertFalse(group.view().isQuorate());
            assertEquals(List.of(ONE), group.view().members());
        }
    }

    @Test
    void shouldCountUnconfirmedMessagesInGap() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            group.send("one");
            pollAll(gatun);
            group.send("two");
            group.send("three");
            engine1.loseEvents();
            engine1.stop();
            engine1.start();
            while (recorded.views.size() < 2) {
                gatun.poll(WAIT_TIMEOUT);
            }
            assertEquals(2, recorded.views.getLast().gap().orElseThrow().unconfirmed());
        }
    }

    @Test
    void shouldReconnectOnOwnThread() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = threaded(engine1)) {
            final Group group = gatun.join("g", recorded);
            group.send("a");
            engine1.stop();
            engine1.start();
            group.send("b");
            gatun.quorum().await();
            group.close();
            group.awaitClosed();
        }
        final List<String> all = recorded.take();
        assertEquals("[1] +[1] -[]", all.getFirst());
        awaitEnd(engine1);
    }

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
    void shouldReportRemainingKeysAfterWatcherThrew() {
        final AtomicBoolean isFailing = new AtomicBoolean();
        final List<String> recorded = new ArrayList<>();
        try (Gatun gatun = polled(engine1)) {
            gatun.keys().watch("app.", change -> {
                recorded.add(change.key());
                failOnce(isFailing);
            });
            engine1.stop();
            engine1.start();
            gatun.keys().set("app.a", "1");
            gatun.keys().set("app.b", "2");
            gatun.keys().set("app.c", "3");
            isFailing.set(true);
            pollToFailure(gatun);
            assertEquals(List.of("app.a"), recorded);
            pollAll(gatun);
            assertEquals(List.of("app.a", "app.b", "app.c"), recorded);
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
        assertTrue(engine1.isClosed());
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
    void shouldReportCauseOfConnectFailure() {
        engine1.stop();
        assertEquals(CsError.LIBRARY, error(() -> Session.start(() -> engine1, Duration.ofMillis(50), false)));
        assertTrue(engine1.isClosed());
        cluster.failWith(CsError.ACCESS);
        assertEquals(CsError.ACCESS, error(() -> threaded(engine2)));
    }

    @Test
    void shouldRejectJoiningSameGroupTwice() {
        try (Gatun gatun = threaded(engine1);
                Group group = gatun.join("g", new RecordingListener())) {
            assertEquals(CsError.EXIST, error(() -> gatun.join("g", new RecordingListener())));
            assertTrue(group.offer("still there"));
        }
        assertEquals(0, engine1.connections());
    }

    @Test
    void shouldReportKeysAndTheirChanges() {
        final List<String> recorded = new ArrayList<>();
        try (Gatun gatun = polled(engine1)) {
            gatun.keys().set("app.a", "1");
            gatun.keys().set("app.b", CmapValue.ofU32(2));
            gatun.keys().set("other", "3");
            assertEquals("[app.a, app.b]", gatun.keys().list("app.").keySet().toString());
            assertEquals(Optional.empty(), gatun.keys().get("app.c"));
            final Watch watch = gatun.keys()
                    .watch(
                            "app.",
                            change -> recorded.add(
                                    change.key() + "=" + change.value().orElse(null)));
            assertEquals(List.of("app.a=1", "app.b=2"), recorded);
            recorded.clear();
            gatun.keys().set("app.a", "4");
            gatun.keys().delete("app.b");
            gatun.keys().delete("app.b");
            pollAll(gatun);
            assertEquals(List.of("app.a=4", "app.b=null"), recorded);
            recorded.clear();
            engine1.stop();
            engine1.start();
            gatun.keys().set("app.a", "4");
            gatun.keys().set("app.c", "5");
            pollAll(gatun);
            while (recorded.isEmpty()) {
                gatun.poll(WAIT_TIMEOUT);
            }
            assertEquals(List.of("app.c=5"), recorded);
            watch.close();
            gatun.keys().set("app.a", "6");
            pollAll(gatun);
            assertEquals(List.of("app.c=5"), recorded);
        }
    }

    @Test
    void shouldReportQuorumChanges() {
        final List<QuorumState> recorded = new ArrayList<>();
        try (Gatun gatun = polled(engine1)) {
            final Watch watch = gatun.quorum().watch(recorded::add);
            engine1.quorate(false);
            assertFalse(gatun.quorum().await(Duration.ofMillis(20)));
            assertTrue(gatun.quorum().await(state -> state.nodeIds().equals(List.of(1)), WAIT_TIMEOUT));
            engine1.quorate(true);
            gatun.quorum().await();
            pollAll(gatun);
            engine1.stop();
            pollAll(gatun);
            watch.close();
            assertEquals(
                    List.of(
                            new QuorumState(true, List.of(1)),
                            new QuorumState(false, List.of(1)),
                            new QuorumState(true, List.of(1)),
                            new QuorumState(false, List.of())),
                    recorded);
        }
    }

    @Test
    void shouldReturnQuorumStateImmediatelyWithZeroTimeout() {
        for (final boolean isPolled : List.of(true, false)) {
            try (Gatun gatun = Session.start(() -> engine1, WAIT_TIMEOUT, isPolled)) {
                assertTrue(gatun.quorum().await(Duration.ZERO));
                engine1.quorate(false);
                assertFalse(gatun.quorum().await(Duration.ZERO));
                engine1.stop();
                final long startNs = System.nanoTime();
                assertFalse(gatun.quorum().await(Duration.ZERO));
                assertTrue(
                        System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(900),
                        "await(ZERO) must not wait for an engine");
                engine1.start();
                engine1.quorate(true);
            }
        }
    }

    /** The builder's connect timeout applies only to calls without a timeout of their own. */
    @Test
    void shouldAwaitQuorumAlsoWithoutAnEngine() {
        final Duration moment = Duration.ofMillis(50);
        try (Gatun gatun = Session.start(() -> engine1, moment, true)) {
            engine1.stop();
            assertFalse(gatun.quorum().await(moment.multipliedBy(2)));
            startLater(moment.multipliedBy(2));
            gatun.quorum().await();
            cluster.failWith(CsError.ACCESS);
            assertEquals(CsError.ACCESS, error(() -> gatun.quorum().await()));
        }
    }

    private void startLater(final Duration pause) {
        later(pause, engine1::start);
    }

    private static void later(final Duration pause, final Runnable action) {
        CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS)
                .execute(action);
    }

    /** The engine reports joins and leaves to groups before it has counted votes. */
    @Test
    void shouldDeliverViewWithQuorumStateOfItsRing() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            final Group group = joinBoth(gatun1, recorded, gatun2);
            engine1.startSync();
            engine2.stop();
            later(Duration.ofMillis(50), () -> engine1.quorate(false));
            pollAll(gatun1);
            assertEquals(List.of("[1] +[] -[2]"), recorded.take());
            assertEquals(List.of(true, true, false), recorded.quorum());
            engine1.quorate(true);
            pollAll(gatun1);
            assertEquals(List.of("[1] quorate"), recorded.take());
            assertTrue(group.view().isQuorate());
        }
    }

    /**
     * After a brief partition, the engine reports that the other side left and then that it joined. No view may show a
     * member alone.
     */
    @Test
    void shouldDeliverOneViewPerRingChange() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            joinBoth(gatun1, recorded, gatun2);
            engine1.gather();
            engine2.stop();
            pollAll(gatun1);
            engine2.start();
            pollAll(gatun2, gatun1);
            assertEquals(List.of(), recorded.take(), "the engine has not delivered the remaining events yet");
            engine1.form();
            pollAll(gatun1);
            assertEquals(List.of("[1, 2] +[2] -[2]"), recorded.take());
            assertEquals(List.of(true, true, true), recorded.quorum());
            assertEquals(
                    Map.of(TWO, CpgReason.NODE_UP), recorded.views.getLast().reasons());
        }
    }

    /** The partition may have healed before the listener learns of it. */
    @Test
    void shouldGiveSlowListenerQuorumStateOfEachView() {
        final MemoryCluster.Engine engine3 = cluster.engine(3);
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Gatun gatun3 = polled(engine3)) {
            joinBoth(gatun1, recorded, gatun2);
            gatun3.join("g", new RecordingListener());
            engine1.startSync();
            engine2.stop();
            engine1.quorate(false);
            // The next ring forms before the votes are counted.
            engine1.startSync();
            engine3.stop();
            engine3.start();
            pollAll(gatun3);
            engine1.quorate(false);
            engine1.startSync();
            engine2.start();
            pollAll(gatun2);
            engine1.quorate(true);
            engine3.stop();
            pollAll(gatun1);
            assertEquals(
                    List.of(
                            "[1, 2, 3] +[3] -[]",
                            "[1, 3] +[] -[2]",
                            "[1] +[] -[3]",
                            "[1, 3] +[3] -[]",
                            "[1, 2, 3] +[2] -[]",
                            "[1, 2] +[] -[3]"),
                    recorded.take());
            assertEquals(List.of(true, true, true, false, false, false, true, true), recorded.quorum());
        }
    }

    @Test
    void shouldWaitForLateQuorumStateOnceForAllGroups() {
        final List<RecordingListener> recorded = List.of(
                new RecordingListener(), new RecordingListener(), new RecordingListener(), new RecordingListener());
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            for (int i = 0; i < recorded.size(); i++) {
                gatun1.join("g" + i, recorded.get(i));
                gatun2.join("g" + i, new RecordingListener());
            }
            pollAll(gatun1);
            recorded.forEach(RecordingListener::take);
            engine1.startSync();
            engine2.stop();
            final long beganNs = System.nanoTime();
            pollAll(gatun1);
            assertTrue(System.nanoTime() - beganNs < TimeUnit.SECONDS.toNanos(recorded.size() - 1));
            recorded.forEach(one -> assertFalse(one.views.getLast().isQuorate()));
            engine1.quorate(true);
            pollAll(gatun1);
            recorded.forEach(one -> assertEquals(List.of("[1] +[] -[2]", "[1] quorate"), one.take()));
            // The next ring's quorum state is awaited again.
            engine1.startSync();
            engine1.gather();
            engine2.start();
            pollAll(gatun2);
            engine1.form();
            later(Duration.ofMillis(50), () -> engine1.quorate(true));
            pollAll(gatun1);
            recorded.forEach(one -> assertEquals(List.of("[1, 2] +[2] -[]"), one.take()));
        }
    }

    /** The ring changes, but no member of the group joins or leaves. */
    @Test
    void shouldReportQuorumBeforeMessagesOfNewRing() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            recorded.take();
            engine1.startSync();
            engine1.form();
            group.send("a");
            later(Duration.ofMillis(50), () -> engine1.quorate(false));
            pollAll(gatun);
            assertEquals(List.of("[1] not quorate", "1: a"), recorded.take());
        }
    }

    /**
     * The member that is leader at a message's position in the order must act on it, even if the ring has changed
     * since.
     */
    @Test
    void shouldGiveListenerViewAtItsDeliveryPosition() {
        final AtomicReference<Group> joined = new AtomicReference<>();
        final List<Boolean> quorateFlags = new ArrayList<>();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", new GroupListener() {
                    @Override
                    public void onJoin(final Group one) {
                        joined.set(one);
                    }

                    @Override
                    public void onMessage(final Member from, final ByteBuffer message) {
                        quorateFlags.add(joined.get().view().isQuorate());
                    }
                })) {
            group.send("a");
            engine1.form();
            group.send("b");
            engine1.startSync();
            engine1.form();
            engine1.quorate(false);
            group.send("c");
            pollAll(gatun);
            assertEquals(List.of(true, true, false), quorateFlags);
        }
    }

    /** Worker threads check the view before each task. */
    @Test
    void shouldReturnInquorateViewEvenWhenListenerLags() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            for (int i = 0; i < 2 * Subscription.MAX_EVENTS_PER_STEP; i++) {
                group.send("a");
            }
            final List<Boolean> quorateFlags = new ArrayList<>();
            final Group other = gatun.join(
                    "other", (from, message) -> quorateFlags.add(group.view().isQuorate()));
            engine1.form();
            engine1.quorate(false);
            other.send("b");
            assertTrue(group.view().isQuorate());
            gatun.poll(WAIT_TIMEOUT);
            assertEquals(List.of(false), quorateFlags, "another group's listener is not ordered with this group");
            assertFalse(group.view().isQuorate());
            assertFalse(recorded.all.contains("[1] not quorate"));
            pollAll(gatun);
            assertEquals("[1] not quorate", recorded.all.getLast());
        }
    }

    @Test
    void shouldReportQuorumBetweenMessages() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Group group = gatun1.join("g", recorded)) {
            gatun2.join("g", new RecordingListener());
            pollAll(gatun1);
            recorded.take();
            engine1.quorate(false);
            group.send("a");
            gatun1.poll(WAIT_TIMEOUT);
            assertEquals(List.of("1: a", "[1, 2] not quorate"), recorded.take());
            for (int i = 0; i < 2 * Subscription.MAX_EVENTS_PER_STEP; i++) {
                group.send("a");
            }
            engine1.startSync();
            engine2.stop();
            engine1.quorate(true);
            pollAll(gatun1);
            recorded.all.removeIf("1: a"::equals);
            assertEquals(List.of("[1] +[] -[2]"), recorded.take(), "a late quorum state is still reported in the view");
            assertTrue(recorded.views.getLast().isQuorate());
        }
    }

    /** A listener may lag behind the senders indefinitely. */
    @Test
    void shouldReportQuorumDespitePermanentBacklog() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            for (final boolean isQuorate : List.of(false, true)) {
                engine1.quorate(isQuorate);
                for (int i = 0; i < 3 * Subscription.MAX_EVENTS_PER_STEP; i++) {
                    group.send("a");
                }
                gatun.poll(WAIT_TIMEOUT);
                gatun.poll(WAIT_TIMEOUT);
                assertEquals(isQuorate, group.view().isQuorate());
            }
            recorded.all.removeIf("1: a"::equals);
            assertEquals(List.of("[1] +[1] -[]", "[1] not quorate", "[1] quorate"), recorded.take());
        }
    }

    @Test
    void shouldNotReturnQuorumStateOfPreviousRing() {
        try (Gatun gatun = polled(engine1)) {
            engine1.startSync();
            engine1.form();
            later(Duration.ofMillis(50), () -> engine1.quorate(false));
            assertFalse(gatun.quorum().state().isQuorate());
        }
    }

    @Test
    void shouldWaitForEngineWhenQueryingVotes() {
        final Gatun gatun = polled(engine1);
        engine1.stop();
        startLater(Duration.ofMillis(50));
        assertEquals(new Votes(1, 2, 3, 2), gatun.quorum().votes());
        gatun.close();
        assertEquals(CsError.BAD_HANDLE, error(() -> gatun.quorum().votes()));
    }

    @Test
    void shouldReturnNodeStates() {
        try (Gatun gatun = polled(engine1)) {
            gatun.keys().set("nodelist.node.0.nodeid", CmapValue.ofU32(2));
            gatun.keys().set("nodelist.node.1.nodeid", CmapValue.ofU32(1));
            gatun.keys().set("nodelist.node.1.ring1_addr", "10.0.0.1");
            gatun.keys().set("nodelist.node.2.nodeid", CmapValue.ofU32(3));
            final NodeState two = new NodeState(2, false, List.of(new NodeState.Link(1, "10.0.0.2", false, 1500)));
            assertEquals(1, gatun.nodes().self());
            assertEquals(
                    List.of(new NodeState(1, true, List.of(new NodeState.Link(1, "10.0.0.1", true, 1500))), two),
                    gatun.nodes().all());
            assertEquals(two, gatun.nodes().state(2));
            assertEquals(CsError.FAILED_OPERATION, error(() -> gatun.nodes().state(3)));
        }
    }

    @Test
    void shouldExecuteEachAdminCommandOnce() throws InterruptedException {
        try (Gatun gatun = polled(engine1)) {
            gatun.nodes().reload();
            cluster.failWith(CsError.TRY_AGAIN);
            final Thread killer = Thread.ofVirtual().start(() -> gatun.nodes().kill(2, "disk full"));
            assertFalse(killer.join(Duration.ofMillis(50)));
            cluster.accept();
            assertTrue(killer.join(WAIT_TIMEOUT));
            assertEquals(CsError.NOT_EXIST, error(() -> gatun.nodes().kill(3, "disk full")));
            assertEquals(CsError.LIBRARY, error(() -> gatun.nodes().kill(1, "itself")));
        }
        assertEquals(List.of("1: reload", "1: kill 2, disk full", "1: kill 1, itself"), cluster.commands());
    }

    @Test
    void shouldConsultWatchersBeforeShutdown() {
        final List<CfgShutdown> requests = Collections.synchronizedList(new ArrayList<>());
        try (Gatun gatun = threaded(engine1)) {
            gatun.nodes().watchShutdown(requests::add);
            final Watch veto = gatun.nodes().watchShutdown(kind -> false);
            assertFalse(gatun.nodes().shutDown(CfgShutdown.REQUEST));
            veto.close();
            assertTrue(gatun.nodes().shutDown(CfgShutdown.REGARDLESS));
            assertEquals(List.of(CfgShutdown.REQUEST, CfgShutdown.REGARDLESS), requests);
        }
        assertEquals(List.of("1: shut down"), cluster.commands());
    }

    @Test
    void shouldRequestSafeDelivery() {
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", new RecordingListener());
                Group safe = gatun.join("safe", DeliveryGuarantee.SAFE, new RecordingListener())) {
            group.send("a");
            assertEquals(DeliveryGuarantee.AGREED, cluster.lastDelivery());
            safe.send("b");
            assertEquals(DeliveryGuarantee.SAFE, cluster.lastDelivery());
            // C corosync has no such key.
            assertEquals(DeliveryGuarantee.AGREED, safe.deliveryGuarantee());
            gatun.keys().set("runtime.safe_delivery", CmapValue.ofU8(1));
            assertEquals(DeliveryGuarantee.SAFE, safe.deliveryGuarantee());
            assertEquals(DeliveryGuarantee.AGREED, group.deliveryGuarantee());
            gatun.keys().set("runtime.safe_delivery", CmapValue.ofU8(0));
            assertEquals(DeliveryGuarantee.AGREED, safe.deliveryGuarantee());
        }
    }

    @Test
    void shouldVetoShutdownWhenWatcherThrows() {
        final CountDownLatch failures = new CountDownLatch(2);
        final Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> failures.countDown());
        try (Gatun gatun = threaded(engine1)) {
            gatun.nodes().watchShutdown(kind -> {
                throw new IllegalStateException("test");
            });
            assertFalse(gatun.nodes().shutDown(CfgShutdown.REQUEST));
            assertFalse(gatun.nodes().shutDown(CfgShutdown.REQUEST), "the watcher is consulted again");
            await(failures);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
        assertEquals(List.of(), cluster.commands());
    }

    @Test
    void shouldConsultOwnWatchersWhenCallerPolls() {
        try (Gatun gatun = polled(engine1)) {
            final Watch watch = gatun.nodes().watchShutdown(kind -> false);
            assertFalse(gatun.nodes().shutDown(CfgShutdown.REQUEST));
            watch.close();
            gatun.nodes().watchShutdown(kind -> true);
            assertTrue(gatun.nodes().shutDown(CfgShutdown.REQUEST));
        }
        assertEquals(List.of("1: shut down"), cluster.commands());
    }

    @Test
    void shouldRejectShutdownRequestFromListener() {
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join(
                        "g",
                        (from, message) -> assertThrows(
                                IllegalStateException.class, () -> gatun.nodes().shutDown(CfgShutdown.REQUEST)))) {
            gatun.nodes().watchShutdown(kind -> true);
            group.send("a");
            pollAll(gatun);
        }
        assertEquals(List.of(), cluster.commands());
    }

    @Test
    void shouldFailPendingRequestOnClose() {
        try (Gatun silent = polled(engine1)) {
            silent.nodes().watchShutdown(kind -> true);
            final Gatun gatun = threaded(engine1);
            final CompletableFuture<CsError> result = CompletableFuture.supplyAsync(
                    () -> error(() -> gatun.nodes().shutDown(CfgShutdown.REQUEST)));
            while (engine1.connections() < 2) {
                Thread.onSpinWait();
            }
            gatun.close();
            assertEquals(CsError.BAD_HANDLE, result.join());
        }
        assertEquals(List.of(), cluster.commands());
    }

    /** The hung engine is a listening socket that never responds. */
    @Test
    void shouldNotWaitForAnEngineThatHangs(@TempDir final Path directory) throws IOException {
        try (ServerSocketChannel hung = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            hung.bind(UnixDomainSocketAddress.of(directory.resolve("cmap")));
            assertEquals(
                    CsError.TRY_AGAIN,
                    error(() -> Gatun.builder()
                            .endpoint(IpcEndpoint.filesystem(directory))
                            .timeout(Duration.ZERO)
                            .connect()));
        }
    }
}
