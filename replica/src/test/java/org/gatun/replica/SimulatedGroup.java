package org.gatun.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.PartitionPolicy;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.View;
import org.gatun.ipc.api.CsError;

/**
 * A simulated process group that can be partitioned and gives only the guarantees of extended virtual synchrony.
 * Members that move to the next view together deliver the same messages before it; others may deliver more, fewer, or
 * miss one in the middle. Deterministic for a seed. Not thread-safe.
 */
final class SimulatedGroup {
    private record Sent(Member from, ByteBuffer message) {}

    /** A simulated process that runs a replica, and initializes the state if there is none. */
    final class Process implements ReplicaHost {
        final Member member;
        final RecordingStateMachine machine = new RecordingStateMachine();
        final ReplicaCore core;
        private final Deque<ByteBuffer> outbox = new ArrayDeque<>();
        private final Deque<ByteBuffer> parts = new ArrayDeque<>();
        private final Deque<Runnable> applierTasks = new ArrayDeque<>();
        private final Deque<Runnable> afterMessage = new ArrayDeque<>();
        private final Deque<Runnable> storageTasks = new ArrayDeque<>();
        /** The process's disk, or {@code null}. */
        final SimulatedDisk disk;
        /** Whether the state machine's thread or the disk does not run. */
        boolean isApplierHung;

        boolean isDiskHung;
        /** Whether a write has failed or the state machine has diverged, which stops the process. */
        private boolean hasCrashed;

        private List<Sent> order = new ArrayList<>();
        private int delivered;
        private boolean wasReady;
        private List<Member> view = List.of();

        private Process(final Member member, final PartitionPolicy rule) {
            this.member = member;
            disk = isDurable ? disks.computeIfAbsent(member.nodeId(), node -> new SimulatedDisk()) : null;
            core = new ReplicaCore(
                    machine,
                    new ReplicaCore.Settings(rule, TEMPORARY, maxBacklogBytes, MIN_LOG_BYTES),
                    disk,
                    this,
                    random::nextLong,
                    new LogClock(() -> wallClockOffsetNs + clockNs + member.nodeId() * CLOCK_SKEW_NS, () -> clockNs));
            try {
                core.load();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            core.initialize();
        }

        @Override
        public void send(final ByteBuffer message) {
            outbox.add(message);
        }

        @Override
        public void sendSnapshot(final SnapshotSender transfer, final Snapshot snapshot) {
            transfer.send(snapshot, parts::add);
        }

        @Override
        public void runOnApplier(final Runnable task) {
            applierTasks.add(task);
        }

        @Override
        public void runOnStorage(final Runnable task) {
            storageTasks.add(task);
        }

        @Override
        public void runAfterMessage(final Runnable task) {
            afterMessage.add(task);
        }

        @Override
        public void update(final Runnable event) {
            event.run();
        }

        @Override
        public void onSnapshotFailure(final Throwable cause) {}

        /** Runs the next task of a thread that is not hung, if there is one. */
        private boolean runTask() {
            final boolean canApply = !applierTasks.isEmpty() && !isApplierHung;
            final boolean canWrite = !storageTasks.isEmpty() && !isDiskHung;
            if (!canApply && !canWrite) {
                return false;
            }
            try {
                (canApply && (!canWrite || random.nextBoolean()) ? applierTasks : storageTasks)
                        .poll()
                        .run();
            } catch (final UncheckedIOException e) {
                hasCrashed = true;
                return true;
            } catch (final IllegalStateException e) {
                if (!machine.hasDiverged() || !e.getMessage().contains("not deterministic")) {
                    throw e;
                }
                hasCrashed = true;
                return true;
            }
            wasReady |= core.status().phase() == Phase.READY;
            afterDelivery.accept(this);
            return true;
        }

        /** Submits a command, or a no-op if it is {@code null}. */
        SubmittedCommand submit(final byte[] command) {
            return core.submit(new SubmittedCommand(command, null));
        }

        /** Runs the rest of a test while this process's state machine is in a query. */
        void whileInQuery(final Runnable rest) {
            final SubmittedCommand read = core.submit(new SubmittedCommand(null, () -> {
                isApplierHung = true;
                rest.run();
                return null;
            }));
            while (!isApplierHung) {
                assertTrue(step(), () -> "the query did not run: " + read.failure);
            }
        }

        /** Runs the next task of the applier, even if it is hung. */
        void runApplierTask() {
            applierTasks.remove().run();
        }

        /** Returns the number of messages that this process has delivered in its view. */
        int deliveries() {
            return delivered;
        }

        boolean hasCrashed() {
            return hasCrashed;
        }

        private void deliver(final Sent sent) {
            if (hasCrashed
                    || lossOneIn > 0
                            && random.nextInt(lossOneIn) == 0
                            && !sent.from().equals(member)) {
                return;
            }
            clockNs += DELIVERY_NS;
            core.message(sent.from(), ByteBuffer.wrap(sent.message().array()));
            while (!afterMessage.isEmpty()) {
                afterMessage.poll().run();
            }
            wasReady |= core.status().phase() == Phase.READY;
            afterDelivery.accept(this);
        }

        /** Returns whether this process is known to vote with a state. */
        boolean isHolder() {
            return wasReady && machine.isUsed();
        }

        private boolean isIdle() {
            return hasCrashed
                    || !hasMessages()
                            && (applierTasks.isEmpty() || isApplierHung)
                            && (storageTasks.isEmpty() || isDiskHung);
        }

        private boolean hasMessages() {
            return !outbox.isEmpty() || !parts.isEmpty() || delivered < order.size();
        }
    }

    /** Length in bytes from which commands are rejected. */
    static final int TOO_LONG = Outbox.MAX_INLINE_BYTES;

    static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    /** About ten entries, so that logs are compacted often. */
    private static final int MIN_LOG_BYTES = 1500;

    private static final int SLOWNESS = 20;
    private static final long DELIVERY_NS = 1000;
    /** Less than the age of any state, as fencing tokens assume. */
    private static final long CLOCK_SKEW_NS = 100;

    private final SplittableRandom random;
    private final PartitionPolicy rule;
    private final Map<Integer, Process> processes = new HashMap<>();
    private final Set<Process> slow = new HashSet<>();
    private final Set<Process> hung = new HashSet<>();
    private final List<Member> observers = new ArrayList<>();
    private final Map<Integer, SimulatedDisk> disks = new HashMap<>();
    private boolean isDurable;
    private long maxBacklogBytes = Long.MAX_VALUE;
    private int nextPid = 1;
    private int lossOneIn;
    private long clockNs;
    private long wallClockOffsetNs;
    private Consumer<Process> afterDelivery = process -> {};

    SimulatedGroup(final SplittableRandom random, final PartitionPolicy rule) {
        this.random = random;
        this.rule = rule;
    }

    /** Returns the snapshot of a state machine that has applied nothing. */
    static Snapshot emptySnapshot() throws IOException {
        return ReplicatedLog.snapshotOf(TEMPORARY, out -> {});
    }

    /** Gives the processes that start from now on their node's disk. */
    void setDurable() {
        isDurable = true;
    }

    /** Replaces a node's disk with an empty one, for the next process. */
    void replaceDisk(final int node) {
        disks.remove(node);
    }

    /** Sets the backlog at which the processes that start from now on withdraw. */
    void setMaxBacklogBytes(final long bytes) {
        maxBacklogBytes = bytes;
    }

    /** Returns the running processes, ordered by node. */
    List<Process> running() {
        return processes.values().stream()
                .sorted(Comparator.comparing(process -> process.member))
                .toList();
    }

    void afterDelivery(final Consumer<Process> observer) {
        afterDelivery = observer;
    }

    Process process(final int node) {
        return processes.get(node);
    }

    boolean isRunning(final int node) {
        return processes.containsKey(node);
    }

    /**
     * Violates the delivery guarantees by dropping one in {@code oneIn} deliveries, of any message kind. 0 disables
     * loss.
     */
    void setLossRate(final int oneIn) {
        lossOneIn = oneIn;
    }

    /** Steps the wall clocks of all nodes. */
    void stepWallClocks(final long deltaNs) {
        wallClockOffsetNs += deltaNs;
    }

    /** Starts a process, which joins a view at the next {@link #partition}. */
    void start(final int node) {
        start(node, rule);
    }

    void start(final int node, final PartitionPolicy own) {
        processes.put(node, new Process(new Member(node, nextPid++), own));
    }

    /** Starts a second process on a node, identified by {@code number} from then on. */
    void startSecond(final int node, final int number) {
        processes.put(number, new Process(new Member(node, nextPid++), rule));
    }

    /**
     * Adds a member on this node that is not a replica, effective at the next {@link #partition}. It sorts before the
     * node's replicas.
     */
    void addNonReplicaMember(final int node) {
        observers.add(new Member(node, 0));
    }

    /**
     * Kills a process, which the others notice at the next {@link #partition}. Another process on its node shares the
     * engine, and so delivers everything that the killed one did.
     */
    void kill(final int node) {
        final Process killed = processes.remove(node);
        if (killed != null) {
            if (killed.disk != null) {
                killed.disk.crash();
            }
            running().stream()
                    .filter(process -> process.member.nodeId() == killed.member.nodeId())
                    .forEach(process -> {
                        process.machine.markUnused();
                        while (process.order == killed.order && process.delivered < killed.delivered) {
                            process.deliver(process.order.get(process.delivered++));
                        }
                    });
        }
    }

    /**
     * Restarts the engine of a process, which keeps its state but loses the messages that it has not delivered yet,
     * including its own. It joins a view at the next {@link #partition}.
     */
    void restartEngine(final Process process) {
        process.order = new ArrayList<>();
        process.delivered = 0;
        process.core.disconnect();
    }

    /** Suspends a process until the next {@link #partition} or until it is resumed. */
    void hang(final Process process) {
        hung.add(process);
    }

    void resume() {
        hung.clear();
    }

    /** Delivers a timer tick to every process that is not hung. */
    void tick() {
        running().stream()
                .filter(process -> !hung.contains(process) && !process.hasCrashed)
                .forEach(process -> process.core.onTick());
    }

    /** Partitions the cluster. Nodes that map to the same number form one partition. */
    void partition(final Map<Integer, Integer> partitionOfNode) {
        final Map<List<Sent>, Map<Integer, List<Process>>> together = new IdentityHashMap<>();
        final Map<Integer, List<Process>> parts = new TreeMap<>();
        for (final Process process : running()) {
            final int partition = partitionOfNode.get(process.member.nodeId());
            parts.computeIfAbsent(partition, key -> new ArrayList<>()).add(process);
            together.computeIfAbsent(process.order, key -> new TreeMap<>())
                    .computeIfAbsent(partition, key -> new ArrayList<>())
                    .add(process);
        }
        // Sort only so that random numbers are drawn in a reproducible order.
        final List<List<Process>> all = new ArrayList<>();
        together.values().forEach(groups -> all.addAll(groups.values()));
        all.sort(Comparator.comparing(group -> group.getFirst().member));
        all.forEach(this::finish);
        parts.forEach((partition, group) -> view(
                group,
                observers.stream()
                        .filter(observer ->
                                partitionOfNode.get(observer.nodeId()).equals(partition))
                        .toList()));
        hung.clear();
        slow.clear();
        running().stream().filter(process -> random.nextInt(3) == 0).forEach(slow::add);
    }

    /** Delivers the same final messages of the old view to processes that stay together. */
    private void finish(final List<Process> group) {
        final List<Sent> order = group.getFirst().order;
        final int common =
                group.stream().mapToInt(process -> process.delivered).max().orElseThrow();
        final List<Sent> rest = new ArrayList<>();
        boolean hasGap = false;
        for (final Sent sent : order.subList(common, order.size())) {
            if (group.stream().anyMatch(process -> process.member.equals(sent.from()))) {
                rest.add(sent);
            } else if (!hasGap && random.nextInt(3) > 0) {
                rest.add(sent);
            } else {
                hasGap = true;
            }
        }
        for (final Process process : group) {
            order.subList(process.delivered, common).forEach(process::deliver);
            rest.forEach(process::deliver);
        }
    }

    private void view(final List<Process> partition, final List<Member> others) {
        final List<Sent> order = new ArrayList<>();
        final List<Member> members = Stream.concat(
                        others.stream(), partition.stream().map(process -> process.member))
                .sorted()
                .toList();
        for (final Process process : partition) {
            final List<Member> before = process.view;
            process.order = order;
            process.delivered = 0;
            process.view = members;
            process.core.view(
                    new View(
                            members,
                            members.stream()
                                    .filter(member -> !before.contains(member))
                                    .toList(),
                            before.stream()
                                    .filter(member -> !members.contains(member))
                                    .toList()),
                    process.member);
        }
    }

    /**
     * Lets one process send and deliver all it can while the others deliver nothing, as can happen just before a
     * partition.
     */
    void runAlone(final Process process) {
        while (!process.isIdle()) {
            step(process);
        }
    }

    /** Sends or delivers one message, or runs one task. Returns {@code false} if there is none. */
    boolean step() {
        final List<Process> busy = running().stream()
                .filter(process -> !process.isIdle() && !hung.contains(process))
                .toList();
        if (busy.isEmpty()) {
            return false;
        }
        Process process = busy.get(random.nextInt(busy.size()));
        if (slow.contains(process) && random.nextInt(SLOWNESS) > 0) {
            // Usually pick again instead of running a slow process.
            process = busy.get(random.nextInt(busy.size()));
        }
        step(process);
        return true;
    }

    private void step(final Process process) {
        if ((!process.hasMessages() || random.nextInt(3) == 0) && process.runTask()) {
            return;
        }
        final boolean isShort = process.parts.isEmpty() || !process.outbox.isEmpty() && random.nextBoolean();
        final Deque<ByteBuffer> queue = isShort ? process.outbox : process.parts;
        if (!queue.isEmpty() && (process.delivered == process.order.size() || random.nextBoolean())) {
            // Under back pressure, other kinds overtake the commands in the outbox.
            final ByteBuffer message = random.nextBoolean()
                    ? queue.peek()
                    : queue.stream()
                            .filter(queued -> !ReplicaMessages.isCommand(queued))
                            .findFirst()
                            .orElse(queue.peek());
            queue.remove(message);
            if (ReplicaMessages.isCommand(message) && message.remaining() >= TOO_LONG) {
                process.core.submissions.reject(
                        ReplicaMessages.entryOf(message).number(), new GatunException("test", CsError.TOO_BIG));
            } else {
                process.order.add(new Sent(process.member, message));
            }
        } else if (process.delivered < process.order.size()) {
            process.deliver(process.order.get(process.delivered++));
        }
    }
}
