package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.LogClock;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.log.ReplicatedLog;
import org.gatun.replica.port.ReplicaFailure;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.replica.wire.ReplicaMessages;
import org.gatun.spi.DatagramGroup;
import org.gatun.spi.Snapshot;

/**
 * A simulated process group that can be partitioned, with the guarantees of a {@link org.gatun.spi.DatagramListener}: of
 * the messages of one view, each member delivers a prefix. Datagrams are reordered, and may be lost or duplicated.
 * Deterministic for a seed. Not thread-safe.
 */
final class SimulatedGroup {
    private record Sent(Member from, ByteBuffer message) {}

    /** A simulated process that runs a replica, and initializes the state if there is none. */
    final class Process implements ReplicaHost {
        final Member member;
        final RecordingStateMachine machine = new RecordingStateMachine(/* savesRecovery= */ true);
        final ReplicaCore core;
        /** The process's disk, or {@code null}. */
        final SimulatedDisk disk;
        /** The threads that do not run. */
        final Set<Worker> hungWorkers = EnumSet.noneOf(Worker.class);

        final List<String> lines = new ArrayList<>();
        /** What has stopped the process: a failed write, or a reason that an operator must act on. */
        RuntimeException failure;
        /** The numbers of datagrams and of their bytes that this process has received. */
        int datagramCount;

        long datagramBytes;

        private final Deque<ByteBuffer> outbox = new ArrayDeque<>();
        private final List<Sent> datagrams = new ArrayList<>();
        private final Map<Worker, Deque<Runnable>> tasks = new EnumMap<>(Worker.class);
        private List<Sent> order = new ArrayList<>();
        private int delivered;
        private boolean wasReady;

        private Process(final Member member, final int voterCount, final boolean isReplacement) {
            this.member = member;
            disk = isDurable ? disks.computeIfAbsent(member.nodeId(), node -> new SimulatedDisk()) : null;
            final ReplicaContext context = new ReplicaContext(
                    machine,
                    new ReplicaContext.Settings(
                            voterCount, isReplacement, skippedIndexes, TEMPORARY, maxBacklogBytes, MIN_LOG_BYTES),
                    disk,
                    this,
                    random::nextLong,
                    new LogClock(() -> wallClockOffsetUs + clockUs + member.nodeId() * CLOCK_SKEW_US, () -> clockUs));
            core = new ReplicaCore(context);
            try {
                context.load();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            core.recover(Outcome.INITIALIZE, null);
        }

        @Override
        public void send(final ByteBuffer message) {
            outbox.add(message);
        }

        @Override
        public void sendDatagram(final int nodeId, final ByteBuffer message) {
            assertTrue(message.remaining() <= DatagramGroup.MAX_DATAGRAM_BYTES);
            for (final Process target : running()) {
                if (target.member.nodeId() == nodeId && target.order == order && !isDatagramFault()) {
                    target.datagrams.addAll(Collections.nCopies(isDatagramFault() ? 2 : 1, new Sent(member, message)));
                }
            }
        }

        @Override
        public void run(final Worker worker, final Runnable task) {
            tasks.computeIfAbsent(worker, _ -> new ArrayDeque<>()).add(task);
        }

        @Override
        public void update(final Runnable event) {
            event.run();
        }

        @Override
        public void log(final Level level, final String message, final Throwable cause) {
            lines.add(level + " " + message);
        }

        List<String> linesWith(final String text) {
            return lines.stream().filter(line -> line.contains(text)).toList();
        }

        void hang(final Worker worker) {
            hungWorkers.add(worker);
        }

        void resume(final Worker worker) {
            hungWorkers.remove(worker);
        }

        void setHung(final Worker worker, final boolean isHung) {
            if (isHung) {
                hang(worker);
            } else {
                resume(worker);
            }
        }

        private List<Worker> runnableWorkers() {
            return tasks.keySet().stream()
                    .filter(worker -> !tasks.get(worker).isEmpty() && !hungWorkers.contains(worker))
                    .toList();
        }

        /** Runs the next task of a thread that is not hung, if there is one. */
        private boolean runTask() {
            final List<Worker> runnable = runnableWorkers();
            if (!runnable.isEmpty()) {
                handle(tasks.get(runnable.get(random.nextInt(runnable.size()))).remove());
            }
            return !runnable.isEmpty();
        }

        private void handle(final Runnable event) {
            if (failure != null) {
                return;
            }
            try {
                event.run();
            } catch (final UncheckedIOException | ReplicaFailure e) {
                failure = e;
                return;
            }
            wasReady |= status().phase() == Phase.READY;
            afterDelivery.accept(this);
        }

        ReplicaStatus status() {
            return core.report().status();
        }

        /** Submits a command, or a read if it is {@code null}. A read's result is the list of commands. */
        SubmittedCommand submit(final byte[] command) {
            return core.submit(new SubmittedCommand(command, command == null ? machine::log : null));
        }

        /** Asks for a new state from a snapshot, or from a survivor if it is {@code null}. */
        long recover(final Snapshot snapshot) {
            return core.recover(
                    snapshot == null ? Outcome.RECOVER_FROM_SURVIVOR : Outcome.RECOVER_FROM_SNAPSHOT, snapshot);
        }

        /** Runs the next task of the applier, even if it is hung. */
        void runApplierTask() {
            tasks.get(Worker.APPLIER).remove().run();
        }

        /** Returns the number of messages that this process has delivered in its view. */
        int deliveries() {
            return delivered;
        }

        private void deliver(final Sent sent) {
            clockUs += areClocksStopped ? 0 : DELIVERY_US;
            handle(() ->
                    core.onMessage(sent.from(), ByteBuffer.wrap(sent.message().array())));
        }

        /** Returns whether this process is known to vote with a state. */
        boolean isHolder() {
            return wasReady && machine.isUsed();
        }

        private boolean isIdle() {
            return failure != null || !hasMessages() && runnableWorkers().isEmpty();
        }

        private boolean hasMessages() {
            return !outbox.isEmpty() || !datagrams.isEmpty() || delivered < order.size();
        }
    }

    /** Length in bytes from which commands are rejected. */
    static final int TOO_LONG = ReplicaHost.MAX_INLINE_BYTES;

    static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    /** About ten entries, so that logs are compacted often. */
    private static final int MIN_LOG_BYTES = 1500;

    private static final int SLOWNESS = 20;
    private static final long DELIVERY_US = 1000;
    /** Less than the age of any state, as fencing tokens assume. */
    private static final long CLOCK_SKEW_US = 100;

    private final SplittableRandom random;
    private final int voterCount;
    private final Map<Integer, Process> processes = new HashMap<>();
    private final Set<Process> slow = new HashSet<>();
    private final Set<Process> hung = new HashSet<>();
    private final List<Member> observers = new ArrayList<>();
    private final Map<Integer, SimulatedDisk> disks = new HashMap<>();
    private boolean isDurable;
    private long maxBacklogBytes = Long.MAX_VALUE;
    private int nextPid = 1;
    private int datagramFaultOneIn;
    private Set<Long> skippedIndexes = Set.of();
    private long clockUs;
    private boolean areClocksStopped;
    private long wallClockOffsetUs;
    private Consumer<Process> afterDelivery = process -> {};

    SimulatedGroup(final SplittableRandom random, final int voterCount) {
        this.random = random;
        this.voterCount = voterCount;
    }

    /** Returns the snapshot of a state machine that has applied nothing. */
    static Snapshot emptySnapshot() throws IOException {
        return ReplicatedLog.snapshotOf(TEMPORARY, out -> {});
    }

    /** Gives the processes that start from now on their node's disk. */
    void setDurable() {
        isDurable = true;
    }

    /** Gives a node another disk for its next process, and returns the former one. */
    SimulatedDisk replaceDisk(final int node, final SimulatedDisk disk) {
        return disks.put(node, disk);
    }

    void setSkippedIndexes(final Set<Long> indexes) {
        skippedIndexes = indexes;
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

    /** Loses one in this many datagrams, and duplicates as many. 0 disables both. */
    void setDatagramFaults(final int oneIn) {
        datagramFaultOneIn = oneIn;
    }

    private boolean isDatagramFault() {
        return datagramFaultOneIn > 0 && random.nextInt(datagramFaultOneIn) == 0;
    }

    /** Makes deliveries take no time from now on. */
    void stopClocks() {
        areClocksStopped = true;
    }

    /** Steps the wall clocks of all nodes. */
    void stepWallClocks(final long deltaUs) {
        wallClockOffsetUs += deltaUs;
    }

    /** Starts a process, which joins a view at the next {@link #partition}. */
    void start(final int node) {
        start(node, voterCount);
    }

    void start(final int node, final int ownVoterCount) {
        processes.put(node, new Process(newMember(node), ownVoterCount, /* isReplacement= */ false));
    }

    /** Starts a process whose directory may replace the one with which its node has voted. */
    void startReplacement(final int node) {
        processes.put(node, new Process(newMember(node), voterCount, /* isReplacement= */ true));
    }

    /** Starts a second process on a node, identified by {@code number} from then on. */
    void startSecond(final int node, final int number) {
        processes.put(number, new Process(newMember(node), voterCount, /* isReplacement= */ false));
    }

    /**
     * Adds a member on this node that is not a replica, effective at the next {@link #partition}. It sorts before the
     * node's replicas.
     */
    void addNonReplicaMember(final int node) {
        observers.add(new Member(node, 0));
    }

    /** Kills a process, which the others notice at the next {@link #partition}. */
    void kill(final int node) {
        final Process killed = processes.remove(node);
        if (killed != null && killed.disk != null) {
            killed.disk.crash();
        }
    }

    /**
     * Restarts the engine of a process, which keeps its state but loses the messages that it has not delivered yet,
     * including its own. It joins a view at the next {@link #partition}.
     */
    void restartEngine(final Process process) {
        process.order = new ArrayList<>();
        process.delivered = 0;
        process.handle(process.core::onDisconnect);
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
                .filter(process -> !hung.contains(process))
                .forEach(process -> process.handle(process.core::onTick));
    }

    /** Partitions the cluster. Nodes that map to the same number form one partition. */
    void partition(final Map<Integer, Integer> partitionOfNode) {
        for (final Process process : running()) {
            final int end = random.nextBoolean() ? process.order.size() : random.nextInt(process.order.size() + 1);
            while (process.delivered < end) {
                process.deliver(process.order.get(process.delivered++));
            }
        }
        partitionAtOnce(partitionOfNode);
    }

    /** Partitions the cluster before any further message is delivered. */
    void partitionAtOnce(final Map<Integer, Integer> partitionOfNode) {
        final Map<Integer, List<Process>> parts = new TreeMap<>();
        for (final Process process : running()) {
            process.handle(process.core::onRingEnd);
            parts.computeIfAbsent(partitionOfNode.get(process.member.nodeId()), key -> new ArrayList<>())
                    .add(process);
        }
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

    private void view(final List<Process> partition, final List<Member> others) {
        final List<Sent> order = new ArrayList<>();
        final List<Member> members = Stream.concat(
                        others.stream(), partition.stream().map(process -> process.member))
                .sorted()
                .toList();
        for (final Process process : partition) {
            process.order = order;
            process.delivered = 0;
            process.handle(() -> process.core.onView(members, process.member));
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
        final Deque<ByteBuffer> queue = process.outbox;
        final boolean hasMulticasts = !queue.isEmpty() || process.delivered < process.order.size();
        if (!process.datagrams.isEmpty() && (!hasMulticasts || random.nextBoolean())) {
            final Sent datagram =
                    process.datagrams.remove(random.nextInt(4) > 0 ? 0 : random.nextInt(process.datagrams.size()));
            process.datagramCount++;
            process.datagramBytes += datagram.message().remaining();
            process.deliver(datagram);
        } else if (!queue.isEmpty() && (process.delivered == process.order.size() || random.nextBoolean())) {
            // Under back pressure, other kinds overtake the commands in the outbox.
            final ByteBuffer message = random.nextBoolean()
                    ? queue.peek()
                    : queue.stream()
                            .filter(queued -> !ReplicaMessages.isCommand(queued))
                            .findFirst()
                            .orElse(queue.peek());
            queue.removeIf(queued -> queued == message);
            if (ReplicaMessages.isCommand(message) && message.remaining() >= TOO_LONG) {
                process.core.submissions.refuse(
                        ReplicaMessages.batchOf(message).firstNumber(), new GatunException("test", CsError.TOO_BIG));
            } else {
                process.order.add(new Sent(process.member, message));
            }
        } else if (process.delivered < process.order.size()) {
            process.deliver(process.order.get(process.delivered++));
        }
    }

    private Member newMember(final int node) {
        final int pid = nextPid++;
        return new Member(node, pid, Long.MIN_VALUE + pid);
    }
}
