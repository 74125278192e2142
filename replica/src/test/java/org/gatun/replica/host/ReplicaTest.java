package org.gatun.replica.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.client.CmapValue;
import org.gatun.impl.MemoryCluster;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.ReplicaMetrics;
import org.gatun.replica.port.ReplicaHost;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Tests replicas with their real threads on a {@link MemoryCluster}. */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReplicaTest {
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);

    private static final int INITIAL_LENGTH = 1_500_000;
    /** The length of a command that changes nothing. */
    private static final int PADDING_LENGTH = 500_000;

    private final MemoryCluster cluster = new MemoryCluster();
    private final List<MemoryCluster.Engine> engines =
            IntStream.rangeClosed(1, 3).mapToObj(cluster::engine).toList();
    private final List<Gatun> sessions =
            engines.stream().map(engine -> engine.startInstance(WAIT_TIMEOUT)).toList();

    @AfterEach
    void close() {
        sessions.forEach(Gatun::close);
    }

    /**
     * A state machine that concatenates its commands. The initial text is large, so that a snapshot has several chunks and needs a file.
     */
    private static class TextMachine implements StateMachine {
        private final StringBuilder text = new StringBuilder("x".repeat(INITIAL_LENGTH));

        @Override
        public byte[] apply(final long index, final ByteBuffer command) {
            text.append(command.remaining() == PADDING_LENGTH ? "" : UTF_8.decode(command));
            return tail().getBytes(UTF_8);
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            out.write(text.toString().getBytes(UTF_8));
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            text.setLength(0);
            if (text.append(new String(in.readAllBytes(), UTF_8)).length() < INITIAL_LENGTH) {
                throw new IOException("too short");
            }
        }

        private String tail() {
            return text.substring(INITIAL_LENGTH);
        }
    }

    private Replica replicate(final int node, final StateMachine machine) {
        return sessions.get(node - 1)
                .replicate("text", machine, ReplicaOptions.defaults().withVoterCount(3));
    }

    /** Starts the last voter's replica, and creates the state. */
    private Replica initialize(final int node, final StateMachine machine) {
        return initialized(replicate(node, machine));
    }

    private static Replica initialized(final Replica replica) {
        replica.initialize();
        return replica;
    }

    private static Replica alone(final Gatun gatun, final String name, final StateMachine machine) {
        return initialized(
                gatun.replicate(name, machine, ReplicaOptions.defaults().withVoterCount(1)));
    }

    /** Starts the replicas of nodes 2 and 3 while node 1's choice of a new state is waiting for them. */
    private void completeCluster(final Runnable choice) throws InterruptedException {
        final Thread initializer = Thread.ofPlatform().start(choice);
        awaitValue(Thread.State.TIMED_WAITING, initializer::getState);
        replicate(2, new TextMachine());
        replicate(3, new TextMachine());
        assertTrue(initializer.join(WAIT_TIMEOUT));
    }

    private List<Replica> threeReplicas(final Supplier<StateMachine> machines) {
        return new ArrayList<>(
                List.of(replicate(1, machines.get()), replicate(2, machines.get()), initialize(3, machines.get())));
    }

    /** Commits more than a replica keeps of its log, so that a joiner needs a snapshot. */
    private static void outgrowLog(final Replica replica) {
        IntStream.range(0, 34).forEach(i -> replica.submit(new byte[PADDING_LENGTH]));
    }

    private void restart(final List<Replica> replicas, final int node) {
        replicas.get(node - 1).close();
        replicas.set(node - 1, replicate(node, new TextMachine()));
    }

    @Test
    void shouldKeepStateAcrossEngineRestarts() {
        final TextMachine text2 = new TextMachine();
        final TextMachine text3 = new TextMachine();
        final Replica one = replicate(1, new TextMachine());
        final Replica two = replicate(2, text2);
        final Replica first = initialize(3, new TextMachine());
        assertEquals("a", one.submit("a"));
        assertEquals("ab", two.submit("b"));
        first.close();
        final Replica three = replicate(3, text3);
        assertEquals("ab", three.read(text3::tail));
        engines.getFirst().stop();
        assertEquals("abc", three.submit("c"));
        assertEquals("abc", two.read(text2::tail));
        engines.getFirst().start();
        assertEquals("abcd", one.submit("d"));
        two.close();
        assertEquals("abcde", three.submit("e"));
        assertEquals(
                CsError.BAD_HANDLE,
                assertThrows(GatunException.class, () -> two.submit("f")).error());
    }

    @Test
    void shouldNeedAllVotersToStartAndMajorityToContinue() throws InterruptedException {
        final Replica one = replicate(1, new TextMachine());
        final Replica two = replicate(2, new TextMachine());
        final Thread thread = Thread.ofVirtual().start(one::initialize);
        assertFalse(thread.join(Duration.ofMillis(100)));
        assertEquals(
                "no reachable replica has a state, and a new one needs replicas on 3 nodes; they run on nodes [1, 2]",
                two.status().description());
        final Replica three = replicate(3, new TextMachine());
        assertTrue(thread.join(WAIT_TIMEOUT));
        assertEquals("a", one.submit("a"));
        three.close();
        assertEquals("ab", one.submit("b"));
        two.close();
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.submit(new byte[] {'c'}, Duration.ofMillis(100)))
                        .error());
    }

    @Test
    void shouldTimeOutSubmitAndRead() throws InterruptedException {
        final Replica one = replicate(1, new TextMachine());
        final Duration timeout = Duration.ofMillis(10);
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.submit(new byte[] {'a'}, timeout))
                        .error());
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.read(() -> "", timeout))
                        .error());
        completeCluster(one::initialize);
        assertEquals("b", one.submit("b"), "a command abandoned before it was sent has no effect");
    }

    @Test
    void shouldNotApplyCommandAbandonedWhileEngineWasDown() throws InterruptedException {
        final Replica one = alone(sessions.getFirst(), "alone", new TextMachine());
        assertEquals("a", one.submit("a"));
        engines.getFirst().stop();
        awaitValue(Phase.DISCONNECTED, () -> one.status().phase());
        final Duration timeout = Duration.ofMillis(1);
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.submit(new byte[] {'b'}, timeout))
                        .error());
        final CompletableFuture<String> awaited = one.submitAsync("c");
        engines.getFirst().start();
        assertEquals("ac", awaited.join());
    }

    @Test
    @Tag("full")
    void shouldMakeProgressWithHungReplicaUnderLargeCommands() throws InterruptedException {
        final CountDownLatch hang = new CountDownLatch(1);
        replicate(1, new TextMachine() {
            @Override
            public byte[] apply(final long index, final ByteBuffer command) {
                try {
                    hang.await();
                } catch (final InterruptedException e) {
                    throw new IllegalStateException(e);
                }
                return super.apply(index, command);
            }
        });
        // Otherwise the text would grow to megabytes, and every command would copy it.
        final class DiscardingMachine extends TextMachine {
            @Override
            public byte[] apply(final long index, final ByteBuffer command) {
                return new byte[0];
            }
        }
        final List<Replica> others =
                List.of(replicate(2, new DiscardingMachine()), initialize(3, new DiscardingMachine()));
        others.getFirst().submit("a");
        final byte[] command = new byte[20_000];
        final CompletableFuture<byte[]> first = others.getFirst().submitAsync(command);
        while (!first.isDone()) {
            others.forEach(replica -> replica.submitAsync(command));
            Thread.sleep(50);
        }
        hang.countDown();
    }

    @Test
    void shouldReportAnExceptionThatOnlyOneReplicaHad() throws InterruptedException {
        final Replica broken = replicate(1, new ThrowingMachine());
        final Replica two = replicate(2, new TextMachine());
        initialize(3, new TextMachine());
        assertEquals("a", broken.submit("a"));
        assertThrows(GatunException.class, () -> broken.submit("!"));
        assertEquals("ab", broken.submit("b"));
        awaitValue(Set.of(1), () -> two.status().divergedNodes());
        awaitValue(
                Optional.of("READY voters=1,2,3 diverged=2,3 group=replica.text"),
                () -> sessions.getFirst().keys().get("replica.text").map(CmapValue::asString));
        broken.close();
        assertEquals(
                "CLOSED voters=1,2,3 diverged=2,3 group=replica.text",
                sessions.getFirst().keys().get("replica.text").orElseThrow().asString());
    }

    /** Throws for the command "!". */
    private static final class ThrowingMachine extends TextMachine {
        @Override
        public byte[] apply(final long index, final ByteBuffer command) {
            if (command.equals(UTF_8.encode("!"))) {
                throw new IllegalArgumentException("bad command");
            }
            return super.apply(index, command);
        }
    }

    /** Blocks in {@code snapshot} once it has applied a command, until it is released. */
    private static final class SlowSnapshotMachine extends TextMachine {
        private final AtomicInteger snapshots;
        private final CompletableFuture<Void> released;

        private SlowSnapshotMachine(final AtomicInteger snapshots, final CompletableFuture<Void> released) {
            this.snapshots = snapshots;
            this.released = released;
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            if (!super.tail().isEmpty()) {
                snapshots.incrementAndGet();
                released.join();
            }
            super.snapshot(out);
        }
    }

    @Test
    void shouldCommitAndKeepTimeoutsWhileTheLeaderTakesOneSlowSnapshot() throws InterruptedException {
        final AtomicInteger snapshots = new AtomicInteger();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        final List<Replica> replicas = threeReplicas(() -> new SlowSnapshotMachine(snapshots, released));
        replicas.forEach(replica -> replica.submit("a"));
        outgrowLog(replicas.getFirst());
        final int leader = replicas.getFirst().status().leader().orElseThrow().nodeId();
        final Replica healthy = replicas.get(leader % 3);
        final int restarted = (leader + 1) % 3 + 1;
        final Thread restart = Thread.ofPlatform().start(() -> restart(replicas, restarted));
        awaitValue(1, snapshots::get);
        assertEquals("aaab", healthy.submit("b"));
        final SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (ReplicaMetrics metrics = new ReplicaMetrics(replicas.get(leader - 1))) {
            metrics.bindTo(registry);
            // Longer than the stall bound, after which the restarted replica would otherwise elect again.
            final GatunException timeout = assertThrows(
                    GatunException.class,
                    () -> replicas.get(leader - 1).submit(new byte[] {'c'}, Duration.ofMillis(1200)));
            assertTrue(timeout.getMessage().contains("the state machine is in snapshot"), timeout::getMessage);
            awaitValue(1.0, registry.get("gatun.replica.stalls").functionCounter()::count);
            assertEquals(2, registry.get("gatun.replica.lag").gauge().value());
            assertEquals(
                    1,
                    registry.get("gatun.replica.role")
                            .tags("replica", "text", "role", "leader")
                            .gauge()
                            .value());
            released.complete(null);
            awaitValue(1L, registry.get("gatun.replica.commit").timer()::count);
        }
        assertEquals(List.of(), registry.getMeters());
        assertTrue(restart.join(WAIT_TIMEOUT));
        assertEquals("aaabcd", replicas.get(restarted - 1).submit("d"));
        assertEquals(1, snapshots.get());
    }

    @Test
    void shouldApplyNothingAfterClose() throws InterruptedException {
        final AtomicReference<Replica> self = new AtomicReference<>();
        final List<Thread> appliers = new CopyOnWriteArrayList<>();
        self.set(alone(sessions.getFirst(), "alone", new TextMachine() {
            @Override
            public byte[] apply(final long index, final ByteBuffer command) {
                appliers.add(Thread.currentThread());
                self.get().close();
                return null;
            }
        }));
        // Commands that wait for the engine are committed together.
        engines.getFirst().stop();
        awaitValue(Phase.DISCONNECTED, () -> self.get().status().phase());
        IntStream.range(0, 10).forEach(i -> self.get().submitAsync("a"));
        engines.getFirst().start();
        self.get().awaitClosed();
        assertTrue(appliers.getFirst().join(WAIT_TIMEOUT));
        assertEquals(1, appliers.size());
    }

    @Test
    void shouldKeepTheTimeoutOfEveryCall() {
        final Duration timeout = Duration.ofMillis(10);
        final Replica waiting = replicate(1, new TextMachine());
        final Replica hung = alone(sessions.getFirst(), "alone", new TextMachine());
        final CompletableFuture<Void> released = new CompletableFuture<>();
        assertTimesOut("needs replicas on 3 nodes", () -> waiting.initialize(timeout));
        assertTimesOut("needs replicas on 3 nodes", () -> waiting.recoverEmpty(timeout));
        assertTimesOut("still running", () -> waiting.awaitClosed(timeout));
        assertTimesOut("in a query", () -> hung.read(released::join, Duration.ofMillis(500)));
        assertTimesOut("in a query", () -> hung.awaitReady(timeout));
        IntStream.range(0, 8).forEach(i -> hung.submitAsync(new byte[1 << 20]));
        assertTimesOut("too many pending", () -> {
            throw hung.submitAsync(new byte[1], timeout).exceptionNow();
        });
        hung.close();
        released.complete(null);

        sessions.getFirst().join("replica.silent", (from, message) -> {});
        assertTimesOut(
                "has not started an election",
                () -> sessions.get(1)
                        .replicate(
                                "silent",
                                new TextMachine(),
                                ReplicaOptions.defaults()
                                        .withVoterCount(3)
                                        .withStallBound(WAIT_TIMEOUT)
                                        .withStartTimeout(Duration.ofSeconds(1))));

        replicate(2, new TextMachine());
        assertThrows(
                StateLostException.class,
                replicate(3, new TextMachine())::awaitReady,
                "a choice that timed out was made");
    }

    private static void assertTimesOut(final String cause, final Executable call) {
        final GatunException failure = assertThrows(GatunException.class, call);
        assertEquals(CsError.TIMEOUT, failure.error());
        assertTrue(failure.getMessage().contains(cause), failure::getMessage);
    }

    @Test
    void shouldKeepTheStateWhenACommandThrowsEverywhere() {
        final List<Replica> replicas = threeReplicas(ThrowingMachine::new);
        assertEquals("a", replicas.get(1).submit("a"));
        for (final Replica replica : replicas) {
            final GatunException failure = assertThrows(GatunException.class, () -> replica.submit("!"));
            assertEquals(CsError.FAILED_OPERATION, failure.error());
            assertEquals("bad command", failure.getCause().getMessage());
        }
        assertEquals("ab", replicas.getFirst().submit("b"));
        replicas.get(2).close();
        assertEquals("abc", replicate(3, new ThrowingMachine()).submit("c"));
    }

    @Test
    void shouldThrowTheExceptionOfAQueryToItsCaller() {
        final Replica one = alone(sessions.getFirst(), "alone", new TextMachine());
        assertThrows(NumberFormatException.class, () -> one.read(() -> Integer.parseInt("x")));
        assertThrows(IllegalStateException.class, () -> one.read(() -> one.submit("a")));
        assertEquals("b", one.submit("b"));
    }

    @Test
    void shouldContinueAfterOversizedCommand() {
        final Replica one = alone(sessions.getFirst(), "alone", new TextMachine());
        assertEquals("a", one.submit("a"));
        cluster.limitRequests(ReplicaHost.MAX_INLINE_BYTES);
        final CompletableFuture<String> tooLong = one.submitAsync("b".repeat(ReplicaHost.MAX_INLINE_BYTES));
        assertEquals(
                CsError.TOO_BIG,
                assertInstanceOf(
                                GatunException.class,
                                assertThrows(CompletionException.class, tooLong::join)
                                        .getCause())
                        .error());
        assertEquals("ac", one.submit("c"));
    }

    @Test
    void shouldAcceptCommandsFromListeners() {
        final Replica one = replicate(1, new TextMachine());
        final TextMachine text2 = new TextMachine();
        final Replica two = replicate(2, text2);
        initialize(3, new TextMachine());
        final CompletableFuture<String> result = new CompletableFuture<>();
        sessions.get(0).join("users", new GroupListener() {
            @Override
            public void onMessage(final Member from, final ByteBuffer message) {}

            @Override
            public void onView(final View view) {
                view.left()
                        .forEach(member ->
                                one.submitAsync("left " + member.nodeId()).thenAccept(result::complete));
            }
        });
        sessions.get(2).join("users", (from, message) -> {});
        assertEquals("", one.submit(""));
        assertEquals("", two.read(text2::tail));
        engines.get(2).stop();
        assertEquals("left 3", result.join());
        assertEquals("left 3", two.read(text2::tail));
        one.close();
        assertThrows(CompletionException.class, () -> one.submitAsync("a").join());
    }

    @Test
    void shouldCompleteCommandsWhenCallerDoesNotPoll() {
        final Gatun polled = cluster.engine(4).startPolledInstance(WAIT_TIMEOUT);
        final TextMachine text = new TextMachine();
        final Replica replica = alone(polled, "alone", text);
        final CompletableFuture<String> result = replica.submitAsync("a");

        assertEquals("a", result.join());
        assertEquals("ab", replica.submit("b"));
        assertEquals("ab", replica.read(text::tail));
        polled.close();
    }

    @Test
    void shouldMakeProgressWhenFirstMemberIsNotReplica() {
        final Replica two = sessions.get(1)
                .replicate("text", new TextMachine(), ReplicaOptions.defaults().withVoterCount(2));
        initialized(sessions.get(2)
                .replicate("text", new TextMachine(), ReplicaOptions.defaults().withVoterCount(2)));
        assertEquals("a", two.submit("a"));
        sessions.getFirst().join("replica.text", (from, message) -> {}).send("");
        assertEquals("ab", two.submit("b"));
    }

    @Test
    void shouldAbortSubmitOnInterrupt() throws InterruptedException {
        final Replica one = replicate(1, new TextMachine());
        final AtomicReference<CsError> error = new AtomicReference<>();
        final Thread thread = Thread.ofVirtual()
                .start(() -> error.set(assertThrows(GatunException.class, () -> one.submit("a"))
                        .error()));
        thread.interrupt();
        assertTrue(thread.join(WAIT_TIMEOUT));
        assertEquals(CsError.INTERRUPT, error.get());
        completeCluster(one::initialize);
        assertEquals("b", one.submit("b"), "a command abandoned before it was sent has no effect");
    }

    private static <T> void awaitValue(final T expected, final Supplier<T> actual) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + WAIT_TIMEOUT.toNanos();
        for (T value = actual.get(); !expected.equals(value); value = actual.get()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "expected " + expected + ", but still " + value);
            Thread.sleep(1);
        }
    }

    @Test
    void shouldReturnNullResultAsEmptyAndTransferIt() {
        final List<Replica> replicas = threeReplicas(() -> new TextMachine() {
            @Override
            public byte[] apply(final long index, final ByteBuffer command) {
                return command.hasRemaining() ? super.apply(index, command) : null;
            }
        });
        assertEquals("a", replicas.get(1).submit("a"));
        assertEquals("", replicas.getFirst().submit(""));
        restart(replicas, 3);
        assertEquals("ab", replicas.get(2).submit("b"));
    }

    @Test
    void shouldFailOnlyTheJoinerWhenNoSnapshotCanBeTaken() {
        final AtomicBoolean isHeapFull = new AtomicBoolean();
        final List<Replica> replicas = threeReplicas(() -> new TextMachine() {
            @Override
            public void snapshot(final OutputStream out) throws IOException {
                super.snapshot(out);
                if (isHeapFull.get()) {
                    throw new OutOfMemoryError("no heap");
                }
            }
        });
        replicas.getFirst().submit("a");
        outgrowLog(replicas.getFirst());
        isHeapFull.set(true);
        for (int attempt = 0; attempt < 3; attempt++) {
            final GatunException failure = assertThrows(GatunException.class, () -> restart(replicas, 3));
            assertTrue(failure.getMessage().contains("OutOfMemoryError: no heap"), failure::getMessage);
        }
        assertEquals("ab", replicas.getFirst().submit("b"));
        isHeapFull.set(false);
        restart(replicas, 3);
        assertEquals("abc", replicas.get(2).submit("c"));
    }

    @Test
    void shouldSurviveRollingRestartsThatWaitOnlyForReplicate() {
        final List<Replica> replicas = threeReplicas(TextMachine::new);
        replicas.forEach(replica -> replica.submit("a"));
        final long stateId = replicas.getFirst().status().stateId();
        for (int i = 0; i < 9; i++) {
            restart(replicas, 1 + i % 3);
        }
        assertEquals("aaab", replicas.getFirst().submit("b"));
        assertEquals(stateId, replicas.getFirst().status().stateId());
    }

    @Test
    void shouldKeepACopyAndReportTheLossWhenTwoRestartWithoutTheThird() {
        final List<Replica> replicas = threeReplicas(TextMachine::new);
        replicas.forEach(Replica::awaitReady);
        replicas.get(2).close();
        replicas.getFirst().submit("a");
        restart(replicas, 1);
        assertEquals(
                "of the voters [1, 2, 3], too few hold the state (nodes [2]); no replica is reachable on nodes [3]",
                replicas.getFirst().status().description());
        restart(replicas, 2);
        restart(replicas, 3);
        final Replica three = replicas.get(2);
        assertTrue(
                assertThrows(StateLostException.class, () -> three.submit("x")).hasSurvivor());
        assertThrows(StateLostException.class, three::initialize);
        three.recoverFromSurvivor();
        assertEquals("ab", three.submit("b"));
        three.recoverFromSurvivor();
        assertEquals(
                CsError.EXIST,
                assertThrows(GatunException.class, three::recoverEmpty).error());
        assertEquals("abc", three.submit("c"), "an intact state is never replaced");
    }

    private List<Replica> replicasWithLostState() {
        final List<Replica> replicas = threeReplicas(TextMachine::new);
        replicas.forEach(replica -> replica.submit("a"));
        replicas.get(1).close();
        restart(replicas, 3);
        restart(replicas, 2);
        assertEquals(Phase.STATE_LOST, replicas.get(1).status().phase());
        return replicas;
    }

    @Test
    void shouldRecoverEmptyWithGreaterIndexes() {
        final List<Replica> replicas = replicasWithLostState();
        final ReplicaStatus lost = replicas.getFirst().status();
        replicas.get(1).recoverEmpty();
        assertEquals("b", replicas.getFirst().submit("b"));
        assertNotEquals(lost.stateId(), replicas.getFirst().status().stateId());
        assertTrue(replicas.getFirst().status().appliedIndex() > lost.appliedIndex() + 1);
    }

    @Test
    void shouldRecoverFromTheApplicationsSnapshot() {
        final List<Replica> replicas = replicasWithLostState();
        final byte[] saved = ("x".repeat(INITIAL_LENGTH) + "saved ").getBytes(UTF_8);
        replicas.get(1).recoverFromSnapshot(new ByteArrayInputStream(saved));
        assertEquals("saved b", replicas.getFirst().submit("b"));
    }

    @Test
    void shouldKeepTheSurvivorIfTheSnapshotOfARecoveryCannotBeRestored() {
        final Replica survivor = replicasWithLostState().getFirst();
        final GatunException failure = assertThrows(
                GatunException.class, () -> survivor.recoverFromSnapshot(new ByteArrayInputStream(new byte[3])));
        assertEquals("too short", failure.getCause().getMessage());
        survivor.recoverFromSurvivor();
        assertEquals("aaab", survivor.submit("b"));
    }

    @Test
    void shouldNotStartFromNothingUnasked() {
        final Replica one = sessions.getFirst()
                .replicate("alone", new TextMachine(), ReplicaOptions.defaults().withVoterCount(1));
        assertFalse(assertThrows(StateLostException.class, one::awaitReady).hasSurvivor());
        assertThrows(StateLostException.class, one::recoverFromSurvivor);
        one.initialize();
        assertEquals("a", one.submit("a"));
    }

    @Test
    void shouldGrowToFiveVotersAndRetireTheFirstTwo() {
        final List<Replica> replicas = threeReplicas(TextMachine::new);
        replicas.getFirst().submit("a");
        final Set<Integer> five = Set.of(1, 2, 3, 4, 5);
        assertThrows(GatunException.class, () -> replicas.getFirst().changeVoters(five, Duration.ofMillis(100)));
        assertEquals(Set.of(1, 2, 3), replicas.getFirst().status().voters());
        try (Gatun gatun4 = session(4);
                Gatun gatun5 = session(5)) {
            final Replica four = gatun4.replicate(
                    "text", new TextMachine(), ReplicaOptions.defaults().withVoterCount(5));
            final Replica last = gatun5.replicate(
                    "text", new TextMachine(), ReplicaOptions.defaults().withVoterCount(5));
            four.changeVoters(five, WAIT_TIMEOUT);
            assertEquals("ab", last.submit("b"));
            last.changeVoters(Set.of(3, 4, 5), WAIT_TIMEOUT);
            replicas.forEach(Replica::awaitReady);
            four.awaitReady();
            replicas.forEach(Replica::close);
            assertEquals("abc", last.submit("c"));
            assertEquals(Set.of(3, 4, 5), last.status().voters());
        }
    }

    private Gatun session(final int node) {
        final MemoryCluster.Engine engine = cluster.engine(node);
        return engine.startInstance(WAIT_TIMEOUT);
    }

    @Test
    void shouldBlockAsynchronousSubmitterWhileTooMuchIsPending() throws InterruptedException {
        final Replica one = alone(sessions.getFirst(), "alone", new TextMachine() {
            @Override
            public byte[] apply(final long index, final ByteBuffer command) {
                return null;
            }
        });
        engines.getFirst().stop();
        awaitValue(Phase.DISCONNECTED, () -> one.status().phase());
        final Queue<CompletableFuture<byte[]>> results = new ConcurrentLinkedQueue<>();
        final Thread flood = Thread.ofPlatform()
                .start(() -> IntStream.range(0, 200).forEach(i -> results.add(one.submitAsync(new byte[100_000]))));
        awaitValue(Thread.State.TIMED_WAITING, flood::getState);
        assertTrue(results.size() < 100, () -> results.size() + " pending");
        engines.getFirst().start();
        assertTrue(flood.join(WAIT_TIMEOUT));
        results.forEach(CompletableFuture::join);
    }

    @Test
    void shouldNotWaitForTheListenerOfAnotherGroup() {
        final List<Replica> replicas = threeReplicas(TextMachine::new);
        final CompletableFuture<Void> entered = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        sessions.getFirst()
                .join("mail", (from, message) -> {
                    entered.complete(null);
                    released.join();
                })
                .send("");
        entered.join();
        assertEquals("a", replicas.getFirst().submit("a"));
        released.complete(null);
    }

    @Test
    void shouldReportFailureAndClosureWithoutACall() {
        final Replica broken = alone(sessions.getFirst(), "broken", new TextMachine() {
            @Override
            public byte[] apply(final long index, final ByteBuffer command) {
                throw new StackOverflowError("broken");
            }
        });
        final CompletableFuture<String> result = broken.submitAsync("a");
        assertEquals(
                "broken",
                assertThrows(GatunException.class, broken::awaitClosed)
                        .getCause()
                        .getMessage());
        assertEquals(Phase.FAILED, broken.status().phase());
        assertThrows(CompletionException.class, result::join);

        final Replica healthy = alone(sessions.getFirst(), "healthy", new TextMachine());
        assertEquals(1, healthy.status().leader().orElseThrow().nodeId());
        sessions.getFirst().close();
        healthy.awaitClosed();
        assertEquals(Phase.CLOSED, healthy.status().phase());
    }

    @Test
    void shouldCloseFromTheStateMachine() {
        final AtomicReference<Replica> self = new AtomicReference<>();
        self.set(alone(sessions.getFirst(), "alone", new TextMachine() {
            @Override
            public byte[] apply(final long index, final ByteBuffer command) {
                self.get().close();
                return null;
            }
        }));
        assertEquals(
                CsError.BAD_HANDLE,
                assertThrows(GatunException.class, () -> self.get().submit("a")).error());
        assertEquals(Phase.CLOSED, self.get().status().phase());
    }

    @Test
    void shouldNeverBlockTheListenerOfAnotherGroup() {
        final Replica one = replicate(1, new TextMachine());
        final CompletableFuture<CompletableFuture<byte[]>> last = new CompletableFuture<>();
        sessions.getFirst()
                .join("mail", (from, message) -> {
                    assertThrows(IllegalStateException.class, () -> one.submit("a"));
                    last.complete(IntStream.range(0, 10)
                            .mapToObj(i -> one.submitAsync(new byte[1 << 20]))
                            .toList()
                            .getLast());
                })
                .send("");
        assertEquals(
                CsError.TRY_AGAIN,
                assertInstanceOf(GatunException.class, last.join().exceptionNow())
                        .error());
    }

    @Test
    void shouldRecoverFromASnapshotThatIsOfferedBeforeAllVotersRun() throws InterruptedException {
        final Replica one = replicate(1, new TextMachine());
        final byte[] saved = ("x".repeat(INITIAL_LENGTH) + "saved ").getBytes(UTF_8);
        completeCluster(() -> one.recoverFromSnapshot(new ByteArrayInputStream(saved)));
        assertEquals("saved b", one.submit("b"));
    }

    @Test
    void shouldCompleteConcurrentChangesOfVoters() {
        final List<Replica> replicas = threeReplicas(TextMachine::new);
        for (int i = 0; i < 10; i++) {
            final CompletableFuture<Void> other = CompletableFuture.runAsync(
                    () -> replicas.getFirst().changeVoters(Set.of(1, 2), WAIT_TIMEOUT),
                    task -> Thread.ofPlatform().start(task));
            replicas.get(1).changeVoters(Set.of(2, 3), WAIT_TIMEOUT);
            other.join();
            replicas.get(2).changeVoters(Set.of(1, 2, 3), WAIT_TIMEOUT);
        }
    }

    @Test
    void shouldRefuseToRunOnCorosync() {
        engines.getFirst().actAsCorosync(/* enabled= */ true);
        final GatunException failure = assertThrows(GatunException.class, () -> replicate(1, new TextMachine()));
        assertEquals(CsError.NOT_SUPPORTED, failure.error());
    }

    @Test
    void shouldReadLocallyWithoutAMajority() {
        final TextMachine text = new TextMachine();
        final Replica one = replicate(1, text);
        final List<Replica> others = List.of(replicate(2, new TextMachine()), initialize(3, new TextMachine()));
        one.submit("a");
        others.forEach(Replica::close);
        assertEquals("a", one.readLocal(text::tail, WAIT_TIMEOUT));
    }
}
