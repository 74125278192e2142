package org.gatun.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.StateMachine;
import org.gatun.StatefulListener;
import org.gatun.View;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The state of each member is a hash of its messages, so one that is dropped or repeated shows for ever. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class StateTransferTest {
    private static final int NODES = 3;
    private static final int STEPS = 12;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(NODES);

    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final AtomicLong lastMessage = new AtomicLong();
    /** The state to which the first quorate member has applied each message. */
    private final Map<Long, Long> statesBefore = new ConcurrentHashMap<>();

    private final List<String> differences = new CopyOnWriteArrayList<>();
    /** Makes a snapshot take several chunks. */
    private volatile int paddingBytes = 50_000;

    private volatile boolean isDetached;
    private volatile Runnable onSnapshot = () -> {};

    private final class Process implements StatefulListener {
        final int node;
        final Gatun gatun;
        final Group group;
        volatile long hash;
        volatile long count;
        volatile long last;
        volatile int restores;
        volatile boolean isSynchronized;
        /** The last view that the listener has got. */
        volatile View view;

        Process(final int node) {
            this(node, cluster.connect(node));
        }

        Process(final int node, final Gatun gatun) {
            this.node = node;
            this.gatun = gatun;
            group = gatun.join("state", this);
            processes.add(this);
        }

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            final long id = message.getLong();
            if (view.isQuorate() && statesBefore.computeIfAbsent(id, _ -> hash) != hash) {
                differences.add("node " + node + " has another state before message " + id);
            }
            hash = 31 * hash + id;
            count++;
            last = id;
        }

        @Override
        public void onView(final View next) {
            view = next;
        }

        @Override
        public void onQuorum(final View next) {
            view = next;
        }

        @Override
        public void onSynchronized(final View present) {
            isSynchronized = true;
        }

        @Override
        public void onUnsynchronized() {
            isSynchronized = false;
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            onSnapshot.run();
            final DataOutputStream data = new DataOutputStream(out);
            data.write(new byte[paddingBytes]);
            data.writeLong(hash);
            data.writeLong(count);
            data.writeLong(last);
        }

        @Override
        public Optional<StateMachine.SnapshotWriter> captureSnapshot() {
            if (!isDetached) {
                return Optional.empty();
            }
            final byte[] copy = ByteBuffer.allocate(paddingBytes + 3 * Long.BYTES)
                    .position(paddingBytes)
                    .putLong(hash)
                    .putLong(count)
                    .putLong(last)
                    .array();
            return Optional.of(out -> out.write(copy));
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            final DataInputStream data = new DataInputStream(in);
            data.skipNBytes(paddingBytes);
            hash = data.readLong();
            count = data.readLong();
            last = data.readLong();
            restores++;
        }

        /** Sends a message, and waits until it is part of this member's state. */
        void write() {
            final long id = lastMessage.incrementAndGet();
            group.send(ByteBuffer.allocate(Long.BYTES).putLong(0, id));
            cluster.await(() -> last == id);
        }

        void kill() {
            processes.remove(this);
            cluster.kill(gatun);
        }
    }

    private List<Process> startOnEachNode() {
        final List<Process> all = List.of(new Process(1), new Process(2), new Process(3));
        awaitSynchronized();
        all.getFirst().write();
        awaitSameCount(1);
        return all;
    }

    private void awaitSynchronized() {
        cluster.await(() -> processes.stream()
                .allMatch(one -> one.isSynchronized
                        && one.view.isQuorate()
                        && one.view.members().size() == processes.size()));
    }

    private void awaitSameCount(final long count) {
        awaitSynchronized();
        cluster.await(() -> processes.stream().allMatch(one -> one.count == count));
        assertEquals(1, processes.stream().map(one -> one.hash).distinct().count());
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("gatun.seeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldHaveIdenticalStatesAfterRandomFaults(final long seed) throws InterruptedException {
        final Random random = new Random(seed);
        isDetached = seed % 2 == 0;
        startOnEachNode();
        final Thread traffic = Thread.ofPlatform().start(this::sendUntilInterrupted);
        try {
            for (int step = 0; step < STEPS; step++) {
                final long before =
                        processes.stream().mapToLong(one -> one.count).min().orElseThrow();
                // Two faults in a row meet transfers that are under way. One node keeps the state.
                final Process safe = processes.get(random.nextInt(processes.size()));
                injectFault(random, safe);
                injectFault(random, safe);
                cluster.heal();
                awaitSynchronized();
                cluster.await(() -> processes.stream().allMatch(one -> one.count > before + 10));
                assertEquals(List.of(), differences);
            }
        } finally {
            traffic.interrupt();
            traffic.join();
        }
        awaitSynchronized();
        cluster.await(() -> processes.stream().map(one -> one.hash).distinct().count() == 1);
        assertEquals(List.of(), differences);
        assertTrue(statesBefore.size() > 10 * STEPS);
    }

    private void injectFault(final Random random, final Process safe) {
        final int other = 1 + (safe.node + random.nextInt(NODES - 1)) % NODES;
        final Process victim = processes.get(random.nextInt(processes.size()));
        switch (random.nextInt(4)) {
            case 0 -> new Process(1 + random.nextInt(NODES));
            case 1 -> {
                if (!victim.equals(safe)) {
                    victim.kill();
                }
            }
            case 2 -> cluster.partition(other);
            default -> cluster.restartEngine(other);
        }
    }

    private void sendUntilInterrupted() {
        while (!Thread.currentThread().isInterrupted()) {
            for (final Process one : processes) {
                try {
                    one.group.offer(ByteBuffer.allocate(Long.BYTES).putLong(0, lastMessage.incrementAndGet()));
                } catch (final GatunException e) {
                    assertFalse(processes.contains(one), e::toString);
                }
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void shouldReplaceTheStateOfAMinorityAndKeepThatOfTheMajority() {
        final List<Process> all = startOnEachNode();
        final int restores = all.get(1).restores + all.get(2).restores;
        cluster.partition(1);
        all.get(0).write();
        all.get(0).write();
        all.get(1).write();
        cluster.heal();
        awaitSameCount(2);
        assertEquals(restores, all.get(1).restores + all.get(2).restores);
    }

    @Test
    void shouldKeepTheLatestStateIfNoPartitionHasQuorum() {
        final List<Process> all = startOnEachNode();
        cluster.partition(1);
        all.get(1).write();
        cluster.await(() -> all.get(2).count == 2);
        cluster.partition(2);
        new Process(1);
        cluster.heal();
        awaitSameCount(2);
    }

    @Test
    void shouldApplyNothingToAnOutdatedStateWhenItsTransferIsCutOff() {
        final Process donor = new Process(1, cluster.builder(1).pollByCaller().connect());
        cluster.await(() -> donor.gatun.poll(Duration.ZERO) == 0 && donor.isSynchronized);
        final Process stale = new Process(3);
        cluster.await(() -> donor.gatun.poll(Duration.ZERO) == 0 && stale.isSynchronized);
        cluster.partition(3);
        cluster.heal();
        cluster.await(() -> !stale.isSynchronized);
        stale.group.send(ByteBuffer.allocate(Long.BYTES).putLong(0, 1));
        cluster.partition(3);
        cluster.await(() -> donor.gatun.poll(Duration.ZERO) == 0
                && donor.isSynchronized
                && donor.view.members().size() == 1);
        cluster.await(() -> stale.group.view().members().size() == 1);
        assertFalse(stale.isSynchronized);
        assertEquals(0, stale.count);
    }

    @Test
    void shouldKeepTheStateIfAllEnginesRestart() {
        startOnEachNode();
        List.of(1, 2, 3).forEach(cluster::restartEngine);
        awaitSameCount(1);
    }

    @Test
    void shouldFoundNoStateWithoutQuorum() {
        cluster.partition(3);
        final Process minority = new Process(3);
        final Process majority = new Process(1);
        majority.write();
        assertFalse(minority.isSynchronized);
        cluster.heal();
        awaitSameCount(1);
    }

    @Test
    void shouldChooseAnotherDonorIfTheFirstDies() {
        final List<Process> all = List.of(new Process(1), new Process(2));
        awaitSynchronized();
        all.getFirst().write();

        final List<Thread> donors = new CopyOnWriteArrayList<>();
        onSnapshot = () -> {
            donors.add(Thread.currentThread());
            if (donors.size() == 1) {
                throw new AssertionError("the donor fails");
            }
        };
        final Process late = new Process(3);
        cluster.await(() -> late.isSynchronized);
        assertEquals(
                List.of(1L, 2L), List.of(late.count, donors.stream().distinct().count()));
    }

    @Test
    void shouldChooseAnotherDonorIfTheFirstHangs() {
        final Process hanging = new Process(1, cluster.builder(1).pollByCaller().connect());
        final Process second = new Process(2, cluster.builder(2).pollByCaller().connect());
        cluster.await(() -> hanging.gatun.poll(Duration.ZERO) + second.gatun.poll(Duration.ZERO) == 0
                && hanging.isSynchronized
                && second.isSynchronized);
        paddingBytes = 200_000;
        final AtomicLong snapshots = new AtomicLong();
        onSnapshot = snapshots::incrementAndGet;
        final Process late = new Process(3);
        cluster.await(() -> hanging.gatun.poll(Duration.ZERO) >= 0 && snapshots.get() == 1);
        cluster.await(() -> second.gatun.poll(Duration.ZERO) >= 0 && late.isSynchronized);
        assertEquals(2, snapshots.get());
    }

    @Test
    void shouldFailOnlyTheReceiverIfEverySnapshotFails() {
        final Process donor = new Process(1);
        donor.write();
        onSnapshot = () -> {
            throw new IllegalStateException("no space");
        };
        final GatunException failure = assertThrows(GatunException.class, new Process(2).group::awaitClosed);
        assertTrue(failure.getCause().getMessage().contains("no space"), failure::toString);
        donor.write();
    }

    @Test
    void shouldChooseAnotherDonorIfASnapshotFails() {
        startOnEachNode();
        final AtomicLong snapshots = new AtomicLong();
        onSnapshot = () -> {
            if (snapshots.incrementAndGet() == 1) {
                throw new IllegalStateException("no space");
            }
        };
        new Process(1);
        awaitSameCount(1);
    }

    @Test
    void shouldServeTheMajorityWhileAReturningMemberHangs() {
        final Process majority = new Process(1);
        majority.write();
        final Process hanging = new Process(3, cluster.builder(3).pollByCaller().connect());
        cluster.await(() -> hanging.gatun.poll(Duration.ZERO) == 0 && hanging.isSynchronized);
        cluster.partition(3);
        cluster.heal();
        majority.write();
        cluster.await(() -> hanging.gatun.poll(Duration.ZERO) == 0 && hanging.count == 2);
        assertEquals(0, majority.restores);
    }

    @Test
    void shouldPreferAReconnectedStateToOneThatHasHadNoMessage() {
        final Process holder = new Process(1, cluster.builder(1).pollByCaller().connect());
        holder.group.send(ByteBuffer.allocate(Long.BYTES).putLong(0, 1));
        cluster.await(() -> holder.gatun.poll(Duration.ZERO) == 0 && holder.count == 1);
        cluster.restartEngine(1);
        final Process founder = new Process(2);
        cluster.await(() -> founder.isSynchronized);
        cluster.await(() -> holder.gatun.poll(Duration.ZERO) == 0 && holder.isSynchronized && founder.restores == 1);
        assertEquals(List.of(1L, 1L), List.of(holder.count, founder.count));
    }

    @Test
    void shouldPreferAReconnectedStateToAnOlderOne() {
        final Process stale = new Process(1);
        stale.write();
        final Process holder = new Process(2, cluster.builder(2).pollByCaller().connect());
        cluster.await(() -> holder.gatun.poll(Duration.ZERO) == 0 && holder.isSynchronized);
        cluster.partition(1);
        holder.group.send(ByteBuffer.allocate(Long.BYTES).putLong(0, 2));
        cluster.await(() -> holder.gatun.poll(Duration.ZERO) == 0 && holder.count == 2);
        cluster.restartEngine(2);
        cluster.heal();
        cluster.await(() -> stale.view.isQuorate());
        cluster.await(() -> holder.gatun.poll(Duration.ZERO) == 0 && holder.isSynchronized && stale.count == 2);
        assertEquals(2, holder.count);
    }

    /** The member that leaves makes the calls of the merge void. */
    @Test
    void shouldKeepOneOfTwoQuorateLinesIfAMemberLeavesDuringTheirMerge() {
        final Process first = new Process(1, cluster.builder(1).pollByCaller().connect());
        final Process second = new Process(2);
        final Process leaving = new Process(2);
        cluster.await(
                () -> first.gatun.poll(Duration.ZERO) == 0 && processes.stream().allMatch(one -> one.isSynchronized));
        cluster.partition(1);
        second.write();
        second.write();
        cluster.pause(2);
        cluster.heal();
        first.group.send(ByteBuffer.allocate(Long.BYTES).putLong(0, -1));
        cluster.await(() -> first.gatun.poll(Duration.ZERO) == 0 && first.count == 1 && first.view.isQuorate());
        cluster.resume(2);
        cluster.await(() -> second.group.view().members().size() == 3);
        leaving.kill();
        cluster.await(() -> second.group.view().members().size() == 2);
        cluster.await(() -> first.gatun.poll(Duration.ZERO) == 0
                && first.isSynchronized
                && second.isSynchronized
                && first.hash == second.hash);
        assertEquals(1, second.count);
    }

    @Test
    void shouldRefuseAMessageThatNeedsFragments() {
        final Group group = new Process(1).group;
        assertEquals(
                CsError.TOO_BIG,
                assertThrows(GatunException.class, () -> group.send(new byte[2_000_000]))
                        .error());
    }
}
