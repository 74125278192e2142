package org.gatun.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.QuorumState;
import org.gatun.Replica;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.client.Cfg;
import org.gatun.client.CfgShutdown;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CpgReason;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks what an application observes under each fault. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TestClusterTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(3);

    /** A group member that records its events. */
    private static final class Recorder implements GroupListener {
        final List<String> messages = Collections.synchronizedList(new ArrayList<>());
        final Group group;
        volatile View view;

        Recorder(final Gatun gatun) {
            group = gatun.join("test", this);
        }

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            messages.add(from.nodeId() + ": " + UTF_8.decode(message));
        }

        @Override
        public void onView(final View next) {
            view = next;
        }

        boolean sees(final Integer... nodes) {
            return view.members().stream().map(Member::nodeId).toList().equals(List.of(nodes));
        }
    }

    /** Counts its commands. */
    private static final class Tally implements StateMachine {
        private long count;

        @Override
        public byte[] apply(final long index, final ByteBuffer command) {
            return Long.toString(++count).getBytes(UTF_8);
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private Recorder join(final int node) {
        return new Recorder(cluster.connect(node));
    }

    private Replica replicate(final int node) {
        return cluster.connect(node).replicate("tally", new Tally());
    }

    private void assertQuorate(final int node, final Integer... members) {
        assertQuorum(node, new QuorumState(/* isQuorate= */ true, List.of(members)));
    }

    private void assertInquorate(final int node, final Integer... members) {
        assertQuorum(node, new QuorumState(/* isQuorate= */ false, List.of(members)));
    }

    private void assertQuorum(final int node, final QuorumState expected) {
        try (Gatun gatun = cluster.connect(node)) {
            assertEquals(expected, gatun.quorum().state());
        }
    }

    @Test
    void shouldDeliverConcurrentMessagesInOneOrder() {
        final int count = 2000;
        final List<Recorder> all = List.of(join(1), join(2), join(3));
        for (int node = 1; node <= 3; node++) {
            final Group group = all.get(node - 1).group;
            cluster.run(node, () -> IntStream.range(0, count).forEach(i -> group.send("m" + i)));
        }
        cluster.await(() -> all.stream().allMatch(member -> member.messages.size() == 3 * count));
        assertEquals(all.get(0).messages, all.get(1).messages);
        assertEquals(all.get(0).messages, all.get(2).messages);
        assertEquals(
                IntStream.range(0, count).mapToObj(i -> "2: m" + i).toList(),
                all.get(0).messages.stream()
                        .filter(text -> text.startsWith("2"))
                        .toList());
    }

    /** The simulator cannot keep up with this load in real time. */
    @Test
    void shouldInjectFaultsUnderOverload() {
        final AtomicLong received = new AtomicLong();
        final Group group = cluster.connect(1).join("load", (_, _) -> received.incrementAndGet());
        cluster.run(1, () -> {
            while (true) {
                group.send(new byte[20_000]);
            }
        });
        cluster.await(() -> received.get() > 100);
        cluster.partition(3);
        cluster.heal();
        final long before = received.get();
        cluster.await(() -> received.get() > before + 500);
    }

    @Test
    void shouldDeliverFragmentedMessage() {
        final String text = "0123456789".repeat(150_000);
        final Recorder receiver = join(1);
        join(2).group.send(text);
        cluster.await(() -> !receiver.messages.isEmpty());
        assertTrue(receiver.messages.equals(List.of("2: " + text)));
    }

    @Test
    void shouldKeepMessagesWithinPartitionUntilHealed() {
        final Recorder one = join(1);
        final Recorder three = join(3);
        cluster.partition(3);
        assertQuorate(1, 1, 2);
        assertInquorate(3, 3);
        three.group.send("alone");
        cluster.await(() -> !three.messages.isEmpty());
        cluster.partition(1, 3);
        assertInquorate(1, 1);
        cluster.heal();
        assertQuorate(3, 1, 2, 3);
        three.group.send("back");
        cluster.await(() -> !one.messages.isEmpty());
        assertEquals(List.of("3: back"), one.messages);
    }

    @Test
    void shouldCrashApplicationWithItsNode() {
        final Recorder survivor = join(1);
        final Recorder victim = join(2);
        final CountDownLatch started = new CountDownLatch(1);
        final AtomicBoolean hasExited = new AtomicBoolean();
        cluster.run(2, () -> {
            try (Gatun gatun = CompletableFuture.supplyAsync(Gatun::connect, Thread::startVirtualThread)
                    .join()) {
                assertEquals(2, gatun.join("own", (_, _) -> {}).self().nodeId());
                started.countDown();
                Thread.sleep(Long.MAX_VALUE);
            } finally {
                hasExited.set(true);
            }
        });
        cluster.await(() -> started.getCount() == 0 && survivor.sees(1, 2));
        cluster.crash(2);
        assertTrue(hasExited.get());
        assertThrows(IllegalStateException.class, () -> cluster.connect(2));
        cluster.await(() -> survivor.sees(1));
        assertEquals(CpgReason.NODE_DOWN, survivor.view.reasons().get(victim.group.self()));
        cluster.restart(2);
        assertQuorate(2, 1, 2, 3);
        assertTrue(victim.group.isClosed());
        assertTrue(join(2).sees(1, 2));
    }

    @Test
    void shouldReportGapAfterEngineRestart() {
        final Recorder member = join(2);
        cluster.restartEngine(2);
        cluster.await(() -> member.view.gap().isPresent());
        member.group.send("again");
        cluster.await(() -> member.messages.equals(List.of("2: again")));
    }

    @Test
    void shouldLeavePausedNodeWithStaleViewAndBackpressure() {
        final Recorder other = join(1);
        final Recorder paused = join(3);
        cluster.await(() -> paused.group.view().isQuorate());
        cluster.pause(3);
        assertQuorate(1, 1, 2);
        cluster.await(() -> other.sees(1));
        assertTrue(paused.sees(1, 3) && paused.group.view().isQuorate());
        final long accepted = IntStream.range(0, 100)
                .filter(_ -> paused.group.offer(new byte[100_000]))
                .count();
        assertEquals(10, accepted);
        cluster.resume(3);
        assertQuorate(3, 1, 2, 3);
        cluster.await(() -> other.sees(1, 3) && paused.messages.size() == accepted);
    }

    @Test
    void shouldReportKeyChangesUntilTheNodeCrashes() throws CsException {
        final List<String> changes = new ArrayList<>();
        try (Cmap cmap = Cmap.open(cluster.endpoint(2), CmapMap.ICMAP)) {
            cmap.trackPrefix(
                    "app.", EnumSet.allOf(Cmap.Event.class), (change, key, _, _) -> changes.add(change + " " + key));
            cluster.connect(1).keys().set("app.a", "1");
            cluster.connect(2).keys().set("app.b", "2");
            assertEquals(1, cmap.dispatch(Integer.MAX_VALUE, -1));
            assertEquals(List.of("ADDED app.b"), changes);
            cluster.crash(2);
            assertEquals(-CsError.LIBRARY.code(), cmap.dispatch(1, -1));
        }
    }

    @Test
    void shouldStopEnginesOnRequest() throws CsException {
        final Gatun gatun = cluster.connect(1);
        try (Cfg cfg = Cfg.open(cluster.endpoint(1), (_, _) -> {})) {
            assertEquals(CsError.OK, cfg.reload());
            assertEquals(CsError.OK, cfg.killNode(2, "a test"));
        }
        cluster.await(() -> gatun.quorum().state().nodeIds().equals(List.of(1, 3)));
        try (Cfg cfg = Cfg.open(cluster.endpoint(3), (_, _) -> {})) {
            cluster.await(() -> cfg.tryShutdown(CfgShutdown.REQUEST) == CsError.OK);
        }
        cluster.await(() -> gatun.quorum().state().nodeIds().equals(List.of(1)));
        final GatunException refusal = assertThrows(
                GatunException.class,
                () -> cluster.builder(2).timeout(Duration.ZERO).connect());
        assertEquals(CsError.LIBRARY, refusal.error());
        cluster.restartEngine(2);
        cluster.restart(3);
        assertQuorate(1, 1, 2, 3);
    }

    @Test
    void shouldEndPollOnEventButNotOnInterrupt() {
        final Gatun gatun = cluster.builder(1).pollByCaller().connect();
        final Recorder member = new Recorder(gatun);
        final Thread test = Thread.currentThread();
        final Group sender = join(2).group;
        cluster.await(() -> gatun.poll(Duration.ZERO) == 0 && member.sees(1, 2));
        test.interrupt();
        cluster.run(2, () -> {
            cluster.await(() -> test.getState() == Thread.State.TIMED_WAITING);
            sender.send("hello");
        });
        assertEquals(1, gatun.poll(Duration.ofDays(1)));
        assertTrue(Thread.interrupted());
        assertEquals(List.of("2: hello"), member.messages);
    }

    @Test
    void shouldReplicateThroughEveryFault() {
        final Replica one = replicate(1);
        final Replica two = replicate(2);
        final Replica three = replicate(3);
        one.initialize();
        three.awaitReady();
        two.awaitReady();
        assertEquals("1", one.submit(""));
        cluster.partition(1);
        assertEquals("2", two.submit(""));
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.read(() -> 0, Duration.ofMillis(50)))
                        .error());
        cluster.heal();
        assertEquals("3", one.submit(""));
        cluster.pause(2);
        assertEquals("4", three.submit(""));
        cluster.resume(2);
        assertEquals("5", two.submit(""));
        cluster.restart(3);
        assertEquals("6", replicate(3).submit(""));
        cluster.crash(1);
        assertEquals("7", two.submit(""));
    }

    /** Each fault must return with the final membership, whichever faults came before. */
    @Test
    void shouldFormRingsAfterAnySequenceOfFaults() {
        final Random random = new Random(1);
        for (int i = 0; i < 20; i++) {
            final int node = 1 + random.nextInt(3);
            final int other = node % 3 + 1;
            final Integer[] rest =
                    IntStream.rangeClosed(1, 3).filter(id -> id != node).boxed().toArray(Integer[]::new);
            final int faults = random.nextInt(1, 8);
            if ((faults & 1) != 0) {
                cluster.partition(node);
            }
            if ((faults & 2) != 0) {
                cluster.pause(node);
            }
            if ((faults & 4) != 0) {
                cluster.crash(node);
            }
            assertQuorate(other, rest);
            if ((faults & 4) != 0) {
                cluster.restart(node);
            } else if ((faults & 2) != 0) {
                cluster.resume(node);
            }
            cluster.heal();
            assertQuorate(node, 1, 2, 3);
        }
    }

    @Test
    void shouldRejectMisuse() {
        assertThrows(IllegalArgumentException.class, () -> new TestCluster(0));
        assertThrows(IllegalStateException.class, () -> new TestCluster(1).connect(1));
        assertThrows(IllegalArgumentException.class, () -> cluster.crash(4));
        assertThrows(IllegalArgumentException.class, () -> cluster.partition(1, 2, 3));
        assertThrows(IllegalStateException.class, () -> cluster.resume(1));
        cluster.crash(3);
        assertThrows(IllegalStateException.class, () -> cluster.pause(3));
        assertThrows(IllegalStateException.class, () -> cluster.restartEngine(3));
        final String message = assertThrows(AssertionError.class, () -> cluster.await(() -> false, Duration.ZERO))
                .getMessage();
        assertTrue(message.contains("node 3 is down"), message);
    }
}
