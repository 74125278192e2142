package org.gatun.test.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.evs.EvsChecker;
import org.gatun.sim.evs.KnownBugExemptions;
import org.gatun.sim.evs.ObservedTrace;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CpgObserverProcess;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.KnownCorosyncCrash;
import org.gatun.test.engines.PrematureRecoveryFinder;
import org.gatun.test.engines.UnreportedDepartureFinder;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.SmallDisk;
import org.gatun.test.hosts.SwitchPort;

/**
 * A real ring whose clients record their events for the checker of extended virtual synchrony. Each host has a small
 * /dev/shm and a small file system for the engine's state. Faults of processes and hosts begin and end one at a time.
 */
final class ChaosRing implements FaultRunner.Ring, AutoCloseable {
    private static final int SHARED_MEMORY_KIB = 96 * 1024;
    private static final int STATE_KIB = 64;
    private static final String SMALL_HEAP = "-Xms20m -Xmx20m -Xmn12m";
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);
    private static final int LAST_MESSAGES = 50;
    /** The message that C corosync logs when it exits because it cannot store the ring id. */
    private static final String NO_RING_ID = "Couldn't store new ring id";

    private final ChaosPlan plan;
    private final ChaosSummary summary;
    private final Cluster cluster;
    private final List<SmallDisk> memories = new ArrayList<>();
    private final List<SmallDisk> states = new ArrayList<>();
    private final List<CpgObserverProcess> observers = new ArrayList<>();
    /** The engine incarnation in which each observer was started. */
    private final Map<CpgObserverProcess, Integer> observerIncarnations = new HashMap<>();

    private final Map<Integer, Integer> exitCounts = new HashMap<>();
    private final Set<Integer> down = new TreeSet<>();
    private final Set<Integer> paused = new TreeSet<>();
    /** Nodes whose state directory has been full during their engine's current incarnation. */
    private final Set<Integer> stateDiskFull = new HashSet<>();

    /** The directory of the current observers' recordings. Its name is also that of their group. */
    private Path recordings;

    /**
     * Starts the engines, each with a /dev/shm of the given size, and waits for their ring.
     *
     * @param jvmOptions for the Gatun engines to which the plan gives no small heap
     */
    ChaosRing(
            final ChaosPlan plan,
            final ClusterSettings settings,
            final int sharedMemoryKib,
            final String jvmOptions,
            final ChaosSummary summary) {
        this.plan = plan;
        this.summary = summary;
        cluster = new Cluster(plan.mix(), settings, plan.seed());
        try {
            for (final EngineUnderTest engine : cluster.engines()) {
                final Path directory = engine.configuration().getParent();
                memories.add(new SmallDisk(directory.resolve("shm"), sharedMemoryKib));
                states.add(new SmallDisk(directory.resolve("state"), STATE_KIB));
                engine.setSharedMemory(memories.getLast().directory());
                if (engine.kind() == EngineKind.COROSYNC) {
                    engine.editConfiguration(text ->
                            text.replace(PrematureRecoveryFinder.DEBUG_OFF, PrematureRecoveryFinder.TOTEM_DEBUG_ON));
                }
                engine.setJvmOptions(plan.smallHeaps().contains(engine.nodeId()) ? SMALL_HEAP : jvmOptions);
            }
            cluster.start();
        } catch (final RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /**
     * Starts a ring, runs the faults of a plan, checks what the clients recorded, and adds the result to a summary.
     *
     * @param debug whether engines log at debug level
     * @throws AssertionError if an engine exited unexpectedly, the ring did not recover, or a trace violates a
     *     guarantee; the message has the seed, the faults and the command to reproduce them
     */
    static void run(final ChaosPlan plan, final boolean debug, final ChaosSummary summary) {
        run(plan, plan.faults(), debug, summary);
    }

    /** Like {@link #run(ChaosPlan, boolean, ChaosSummary)} with other faults. Returns the result of {@link StatusChecker#check}. */
    static int run(
            final ChaosPlan plan, final List<ScheduledFault> faults, final boolean debug, final ChaosSummary summary) {
        final Path recordings =
                CheckoutPaths.work("chaos-" + ProcessHandle.current().pid() + "-" + plan.seed());
        summary.recordStart(faults);
        try {
            try (ChaosRing ring = new ChaosRing(plan, plan.settings(debug), SHARED_MEMORY_KIB, "", summary);
                    StatusChecker status =
                            new StatusChecker(ring.cluster, plan.settings(debug).tokenMs())) {
                status.awaitOk();
                ring.startRecording(recordings);
                new FaultRunner(ring.cluster.network(), SwitchPort.UNLIMITED, ring).run(faults, RingProbe.nowMs());
                ring.settle();
                status.awaitOk();
                ring.checkRecording();
                return status.check();
            }
        } catch (final AssertionError | IOException | RuntimeException e) {
            summary.failed(plan);
            throw new AssertionError(
                    plan + "\nreproduce: " + plan.command() + "\nrecordings: " + recordings + "\n"
                            + faults.stream().map(ScheduledFault::toString).collect(Collectors.joining("\n")),
                    e);
        }
    }

    Cluster cluster() {
        return cluster;
    }

    /** Starts observers in a new group, which is named after the directory. */
    synchronized void startRecording(final Path directory) {
        recordings = directory;
        plan.mix().nodeIds().forEach(this::observe);
        // A second client on one node shows the order among the clients of an engine.
        observe(1);
    }

    /** Stops the observers after {@link #settle}, and checks their recordings. Deletes them unless they fail the check. */
    synchronized void checkRecording() throws IOException {
        observers.forEach(CpgObserverProcess::close);
        observers.clear();
        observerIncarnations.clear();
        final KnownBugExemptions exemptions = exemptions();
        summary.recordKnownBugs(exemptions);
        final CheckReport report = EvsChecker.check(ObservedTrace.read(recordings, group(), exemptions));
        report.requireHeld();
        summary.held(report);
        CommandRunner.run("rm", "-r", recordings.toString()).orThrow();
    }

    private String group() {
        return recordings.getFileName().toString();
    }

    @Override
    public synchronized Runnable begin(final ScheduledFault fault) {
        check();
        final Runnable end = begin(fault.kind(), fault.nodes().getFirst(), fault.amount());
        return () -> {
            synchronized (this) {
                check();
                end.run();
            }
        };
    }

    private Runnable begin(final HostFault kind, final int node, final int amount) {
        final EngineUnderTest engine = cluster.engine(node);
        final CpgObserverProcess observer = live().stream()
                .filter(candidate -> candidate.engine() == engine)
                .findFirst()
                .orElse(null);
        final boolean hasTarget = switch (kind) {
            case PAUSE, KILL, SHUTDOWN -> isUp(node);
            case CLIENT_PAUSE, CLIENT_CRASH, CLIENT_LEAVE -> observer != null;
            default -> true;
        };
        if (!hasTarget) {
            return () -> {};
        }
        switch (kind) {
            case PAUSE -> {
                engine.pause();
                paused.add(node);
                return () -> resume(node);
            }
            case KILL, SHUTDOWN -> {
                // A fault that is behind its schedule may overlap with the next one.
                resume(node);
                if (kind == HostFault.SHUTDOWN) {
                    engine.stop();
                }
                engine.kill();
                recordExit(node);
                return () -> start(node);
            }
            case SLOW_CPU -> {
                final List<Process> loops =
                        Stream.generate(() -> busyLoop(engine)).limit(amount).toList();
                return () -> loops.forEach(Process::destroyForcibly);
            }
            case MEMORY_FULL, DISK_FULL -> {
                final SmallDisk disk = (kind == HostFault.MEMORY_FULL ? memories : states).get(node - 1);
                disk.fill();
                recordDiskFull(node);
                return disk::empty;
            }
            case CLIENT_PAUSE -> {
                observer.pause();
                return observer::resume;
            }
            case CLIENT_CRASH -> observer.close();
            case CLIENT_LEAVE -> observer.offer("quit");
            default -> throw new IllegalArgumentException("not a fault of a process or host: " + kind);
        }
        return () -> {
            if (isUp(node)) {
                observe(node);
            }
        };
    }

    private boolean isUp(final int node) {
        return !down.contains(node);
    }

    /** Starts another observer on a node. It starts sending as soon as it has joined. */
    private void observe(final int node) {
        final CpgObserverProcess observer =
                new CpgObserverProcess(cluster.engine(node), recordings, group(), cluster::diagnosis);
        observer.offer("load " + plan.rate() + " 12 " + plan.largest());
        observers.add(observer);
        observerIncarnations.put(observer, incarnation(node));
    }

    private void recordExit(final int node) {
        paused.remove(node);
        down.add(node);
        exitCounts.merge(node, 1, Integer::sum);
    }

    private int incarnation(final int node) {
        return exitCounts.getOrDefault(node, 0);
    }

    private void start(final int node) {
        down.remove(node);
        stateDiskFull.remove(node);
        recordDiskFull(node);
        cluster.engine(node).start();
        observe(node);
    }

    private void resume(final int node) {
        if (paused.remove(node)) {
            cluster.engine(node).resume();
        }
    }

    private void recordDiskFull(final int node) {
        if (states.get(node - 1).isFull()) {
            stateDiskFull.add(node);
        }
    }

    /** Starts a process that competes with the engines for a CPU. It is killed with its host at the latest. */
    private static Process busyLoop(final EngineUnderTest engine) {
        try {
            return new ProcessBuilder(engine.onHost(List.of("sh", "-c", "while :; do :; done"))).start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails if an engine has exited without a known reason, or a client has exited while its engine is running. */
    private void check() {
        for (final CpgObserverProcess observer : observers) {
            observer.exitReport()
                    .filter(lastLine -> !isExcused(observer, lastLine))
                    .ifPresent(lastLine -> {
                        throw new AssertionError(observer + ": " + lastLine + "\n" + cluster.diagnosis());
                    });
        }
        for (final EngineUnderTest engine : cluster.engines()) {
            final int node = engine.nodeId();
            if (isUp(node) && !engine.isRunning()) {
                summary.recordExit(exitReason(engine)
                        .orElseThrow(() -> new AssertionError(engine + " exited unexpectedly, status "
                                + engine.exitStatus() + "\n" + cluster.diagnosis())));
                engine.kill();
                recordExit(node);
            }
        }
    }

    private Optional<String> exitReason(final EngineUnderTest engine) {
        if (stateDiskFull.contains(engine.nodeId())
                && engine.logOfLastRun().stream().anyMatch(line -> line.contains(NO_RING_ID))) {
            return Optional.of(engine.kind() + " with no disk space for its ring id");
        }
        return KnownCorosyncCrash.thatCrashed(engine).map(bug -> engine.kind() + " by " + bug);
    }

    /**
     * Returns whether a client's last message is acceptable: it could not connect, or the engine incarnation that it
     * connected to has exited.
     */
    private boolean isExcused(final CpgObserverProcess observer, final String lastLine) {
        final int node = observer.engine().nodeId();
        return lastLine.startsWith("gone ")
                && (lastLine.contains("_initialize ")
                        || !observerIncarnations.get(observer).equals(incarnation(node))
                        || exitsSoon(node));
    }

    /** Returns whether the engine is down or exits shortly, since a client may notice the exit first. */
    private boolean exitsSoon(final int node) {
        return !isUp(node) || cluster.engine(node).awaitExit(EXIT_TIMEOUT);
    }

    /**
     * Restarts the engines that have exited, and waits for a complete ring in which all messages reach all
     * observers.
     */
    synchronized void settle() {
        Await.until(
                "one ring of all nodes",
                () -> {
                    check();
                    Set.copyOf(down).forEach(this::start);
                    return cluster.ringProblem(plan.mix().nodeIds());
                },
                cluster::diagnosis);
        Await.until(
                "an observer on every node, and no message in flight",
                () -> {
                    check();
                    replaceEnded();
                    return problem(0);
                },
                cluster::diagnosis);
        // A new view makes all observers count messages from the same point.
        observe(plan.mix().size());
        Await.until("one more observer", () -> problem(0), cluster::diagnosis);
        live().forEach(observer -> observer.command("load 0 12 12"));
        Await.until("no message in flight", () -> problem(0), cluster::diagnosis);
        live().forEach(observer -> observer.command("send 1 " + LAST_MESSAGES + ":12:" + plan.largest()));
        Await.until(
                "the last messages everywhere",
                () -> problem((long) LAST_MESSAGES * live().size()),
                cluster::diagnosis);
        check();
        live().forEach(CpgObserverProcess::settle);
        cluster.awaitRing(plan.mix().nodeIds(), Duration.ofSeconds(1));
    }

    /** Returns which engines are Gatun, and the rings in which a C engine gave its clients incomplete information. */
    private KnownBugExemptions exemptions() {
        final Map<Integer, Set<String>> unreported = new HashMap<>();
        final Map<Integer, Set<String>> incomplete = new HashMap<>();
        final Set<Integer> gatun = new HashSet<>();
        for (final EngineUnderTest engine : cluster.engines()) {
            if (engine.kind() == EngineKind.GATUN) {
                gatun.add(engine.nodeId());
            } else {
                final List<String> log = engine.log();
                unreported.put(engine.nodeId(), UnreportedDepartureFinder.in(log));
                incomplete.put(engine.nodeId(), PrematureRecoveryFinder.in(log));
            }
        }
        return new KnownBugExemptions(unreported, incomplete, gatun);
    }

    private List<CpgObserverProcess> live() {
        return observers.stream().filter(CpgObserverProcess::isAlive).toList();
    }

    private void replaceEnded() {
        for (final int node : plan.mix().nodeIds()) {
            if (live().stream().noneMatch(observer -> observer.engine().nodeId() == node)) {
                observe(node);
            }
        }
        live().forEach(observer -> observer.offer("load 0 12 12"));
    }

    /**
     * Checks that all live observers are in one view and have delivered the same messages in it, at least the given
     * number.
     *
     * @return a description of the first discrepancy, or empty if there is none
     */
    private Optional<String> problem(final long messages) {
        // Compare only the current view: a node may have missed earlier messages while it was partitioned.
        final List<CpgObserverProcess> live = live();
        CpgObserverProcess.Status first = null;
        for (final CpgObserverProcess observer : live) {
            if (!observer.isReady()) {
                return Optional.of(observer + " is not a member");
            }
            final CpgObserverProcess.Status status = observer.status().orElse(null);
            if (status == null) {
                return Optional.of(observer + " has ended");
            }
            if (status.members() != live.size() || status.waiting() > 0 || status.tail() < messages) {
                return Optional.of(observer + " of " + live.size() + " has " + status);
            }
            first = first == null ? status : first;
            if (messages > 0 && !status.equals(first)) {
                return Optional.of(observer + " has " + status + ", another " + first);
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        observers.forEach(CpgObserverProcess::close);
        try {
            cluster.close();
        } finally {
            memories.forEach(SmallDisk::close);
            states.forEach(SmallDisk::close);
        }
    }
}
