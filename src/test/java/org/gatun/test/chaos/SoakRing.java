package org.gatun.test.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.gatun.engine.transport.knet.frame.KnetFragmentAssembler;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.sim.safety.SafetyChecker;
import org.gatun.test.chaos.EpisodeHistory.Pause;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.chaos.SoakSamples.Gauge;
import org.gatun.test.coordination.StoreSoak;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.ProcessUsage;
import org.gatun.test.hosts.SwitchPort;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.pacemaker.PacemakerCluster;
import org.gatun.test.replica.BoundedUsage;
import org.gatun.test.replica.RegisterWorkload;

/**
 * A long-lived {@link ChaosRing} of five engines at real-time priority, on two encrypted links, with pacemaker, a
 * durable replica, a {@linkplain StoreSoak store} and a probe on every node.
 * It runs rounds of faults. After each, everything must recover, and what
 * the clients have recorded is checked and discarded. One node's engine and replica are never restarted, so that a leak
 * accumulates.
 *
 * <p>Pacemaker runs without fencing, which would restart that node too. Only {@link #begin} is thread-safe.
 */
final class SoakRing implements FaultRunner.Ring, AutoCloseable {
    private static final EngineMix MIX = new EngineMix("GGGGG");
    private static final int FAULTS_PER_ROUND = 16;
    private static final int SPREAD_MS = 4_000;
    private static final List<HostFault> KINDS = List.of(
            HostFault.LOSS,
            HostFault.DELAY,
            HostFault.JITTER,
            HostFault.REORDERING,
            HostFault.DUPLICATION,
            HostFault.CORRUPTION,
            HostFault.CLIENT_PAUSE,
            HostFault.CLIENT_CRASH,
            HostFault.CLIENT_LEAVE,
            HostFault.REPLICA_CRASH,
            HostFault.REPLICA_CRASH,
            HostFault.RELOAD,
            HostFault.RELOAD,
            HostFault.REKEY,
            HostFault.REKEY);

    private static final int MESSAGES_PER_SECOND = 10;
    private static final int LARGEST_BYTES = 4_000;
    private static final int PROBE_BYTES = 100;
    private static final int SHARED_MEMORY_KIB = 256 * 1024;
    /** The time at the start of a round in which latency is measured, before the other clients load the ports and CPUs. */
    private static final int QUIET_MS = 3_000;
    /** 2,000 packets per second. Without a limit, a token that circulates at real-time priority would take all CPUs. */
    private static final SwitchPort PORT = new SwitchPort(24, 300_000, 150_000, 0, 1500);

    private static final String RESOURCE = "probe";
    private static final String NO_FENCING = "<nvpair id=\"fencing\" name=\"stonith-enabled\" value=\"false\"/>";

    private final ChaosPlan plan;
    private final Path directory;
    private final ChaosSummary summary;
    private final int steadyNode;
    private final SharedKeyFile keyFile;
    private final ChaosRing ring;
    private final Cluster cluster;
    private final PacemakerCluster pacemakers;
    private final RegisterWorkload replicas;
    private final StoreSoak store;
    private final List<RingProbe> probes;
    private final List<Pause> pauses = new CopyOnWriteArrayList<>();
    private final Map<Gauge, Long> sample = new EnumMap<>(Gauge.class);
    private final long overlapLimitMs;
    private int reloads;

    /**
     * Starts the engines and their clients.
     *
     * @param directory receives the key, the recordings, and {@code rounds.txt} with the faults and views of each round
     */
    SoakRing(final long seed, final Path directory, final ChaosSummary summary) {
        this.directory = directory;
        TestPrerequisite.require(TestPrerequisite.PACEMAKER);
        this.summary = summary;
        plan = new ChaosPlan(
                seed,
                MIX,
                ClusterTransport.KNET_TWO_LINKS,
                /* crypto= */ true,
                Set.of(),
                MESSAGES_PER_SECOND,
                LARGEST_BYTES,
                FAULTS_PER_ROUND);
        steadyNode = 1 + Math.floorMod(seed, MIX.size());
        keyFile = new SharedKeyFile(directory, seed);
        ring = new ChaosRing(
                plan,
                ClusterSettings.QUICK
                        .withTransport(plan.transport())
                        .withRealTime(true)
                        .with(List.of("secauth: on", "keyfile: " + keyFile.path(), "downcheck: 1000")),
                SHARED_MEMORY_KIB,
                ProcessUsage.TRACK_NATIVE_MEMORY,
                summary);
        cluster = ring.cluster();
        pacemakers = new PacemakerCluster(cluster, NO_FENCING, PacemakerCluster.dummy(RESOURCE));
        replicas = new RegisterWorkload(cluster);
        store = new StoreSoak(cluster);
        probes = cluster.engines().stream()
                .map(engine -> new RingProbe(engine, PROBE_BYTES))
                .toList();
        try {
            cluster.engines()
                    .forEach(engine -> engine.editConfiguration(text -> text + "gatun {\n    rekey_interval: 7\n}\n"));
            reload(steadyNode);
            // The bound of the simulator's rule "fencing order" for overlapping faults.
            overlapLimitMs = timeoutMs("hold")
                    + timeoutMs("token_retransmit")
                    + 2 * timeoutMs("consensus")
                    + SafetyChecker.SLACK_MS;
            probes.forEach(RingProbe::start);
            pacemakers.start(MIX.nodeIds());
            replicas.initialize();
            awaitPacemaker();
        } catch (final RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private long timeoutMs(final String name) {
        final String line = cluster.engine(steadyNode)
                .run("corosync-cmapctl", "-g", "runtime.config.totem." + name)
                .orThrow()
                .output();
        return Long.parseLong(line.strip().replaceAll(".* = ", ""));
    }

    /** Returns the faults of a round. They spare the steady node's processes, and a majority of the replicas. */
    private List<ScheduledFault> schedule(final Random random) {
        final List<ScheduledFault> faults = new ArrayList<>();
        int crashesLeft = MIX.size() / 2;
        for (final ScheduledFault fault : plan.faults(random, KINDS, SPREAD_MS)) {
            final boolean crashesReplica = fault.kind() == HostFault.REPLICA_CRASH;
            final boolean hitsSteadyNode = (crashesReplica || fault.kind().stopsEngine())
                    && fault.nodes().contains(steadyNode);
            if (!hitsSteadyNode && (!crashesReplica || crashesLeft-- > 0)) {
                faults.add(fault);
            }
        }
        return faults;
    }

    /**
     * Runs one round.
     *
     * @return one line about the round
     * @throws AssertionError if something did not recover, or a guarantee was violated
     */
    String run(final int round, final Random random) throws Exception {
        final List<ScheduledFault> faults = schedule(random);
        summary.recordStart(faults);
        final FaultRunner runner = new FaultRunner(cluster.network(), PORT, this);
        replicas.start();
        probes.forEach(RingProbe::takeLatenciesUs);
        FaultRunner.sleepUntil(RingProbe.nowMs() + QUIET_MS);
        sample.put(
                Gauge.DELIVERY_LATENCY,
                SoakSamples.median(probes.stream()
                        .flatMap(probe -> probe.takeLatenciesUs().stream())
                        .toList()));
        sample.put(Gauge.COMMIT_LATENCY, SoakSamples.median(replicas.writeLatenciesUs()));

        store.start();
        ring.startRecording(Files.createDirectory(directory.resolve("round" + round)));
        final long startMs = RingProbe.nowMs();
        log("round " + round + ", times from " + LocalTime.now().truncatedTo(ChronoUnit.MILLIS), faults);
        store.beginDeployment(round);
        runner.run(faults, startMs);

        keyFile.awaitInUse(cluster, this::reload);
        ring.settle();
        ring.checkRecording();
        final EpisodeHistory history = history(startMs);
        log("views", history.describe(MIX.nodeIds()).lines().map(String::strip).toList());
        final long overlapMs = EpisodeMetric.quorumOverlapMs(history, MIX.nodeIds());
        final long latenessMs =
                probes.stream().mapToLong(RingProbe::takeLatenessMs).max().orElseThrow();
        if (overlapMs > overlapLimitMs) {
            throw new AssertionError("an excluded node was quorate for " + overlapMs + " ms, limit " + overlapLimitMs
                    + " ms; the machine delayed a probe by " + latenessMs + " ms");
        }
        final long writes = replicas.stopAndCheck();
        final String stored = store.stopAndCheck();
        awaitPacemaker();
        return "%d faults, %d rings, %d writes, quorum overlap %d ms, scheduling delay %d ms; store: %s"
                .formatted(
                        faults.size(),
                        history.views().stream().map(View::ring).distinct().count(),
                        writes,
                        overlapMs,
                        latenessMs,
                        stored);
    }

    private void log(final String heading, final List<?> lines) throws IOException {
        Files.writeString(
                directory.resolve("rounds.txt"),
                lines.stream().map(line -> "  " + line + "\n").collect(Collectors.joining("", heading + "\n", "")),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Returns the latencies of the last round, and the resources that are in use after it. */
    Map<Gauge, Long> sample() {
        final long engine = cluster.engine(steadyNode).pid();
        sample.put(Gauge.ENGINE_DESCRIPTORS, (long) ProcessUsage.descriptors(engine));
        sample.put(Gauge.ENGINE_MAPPINGS, ProcessUsage.queueMappings(engine));
        sample.put(Gauge.ENGINE_THREADS, ProcessUsage.threads(engine));
        sample.put(Gauge.ENGINE_HEAP, ProcessUsage.liveHeap(engine) / 1024);
        sample.put(Gauge.ENGINE_MALLOC, (ProcessUsage.mallocInUse(engine) - boundedMalloc(engine)) / 1024);
        sample.put(Gauge.ENGINE_RESIDENT, ProcessUsage.residentKib(engine));
        final long replica = replicas.pid(steadyNode);
        final BoundedUsage bounded = replicas.boundedUsage(steadyNode);
        sample.put(Gauge.REPLICA_DESCRIPTORS, ProcessUsage.descriptors(replica) - bounded.descriptors());
        sample.put(Gauge.REPLICA_THREADS, ProcessUsage.threads(replica) - bounded.threads());
        sample.put(Gauge.REPLICA_HEAP, ProcessUsage.liveHeap(replica) / 1024);
        sample.put(Gauge.REPLICA_MALLOC, (ProcessUsage.mallocInUse(replica) - bounded.mallocBytes()) / 1024);
        return sample;
    }

    /**
     * Returns the bytes of an engine's native memory that are bounded, but fill long after the warm-up: the metadata of
     * compiled methods, and the fragment buffers of the worst burst of loss. Buffers beyond their bound count as a leak.
     */
    private static long boundedMalloc(final long engine) {
        final long buffers = Math.min(
                ProcessUsage.liveInstances(engine, KnetFragmentAssembler.class.getName() + "$Message"),
                (MIX.size() - 1L) * KnetFragmentAssembler.MAX_INCOMPLETE_MESSAGES);
        return ProcessUsage.mallocForCode(engine) + buffers * KnetFrame.MESSAGE_MAX;
    }

    @Override
    public Runnable begin(final ScheduledFault fault) {
        final int node = fault.nodes().getFirst();
        switch (fault.kind()) {
            case KILL, SHUTDOWN -> {
                return stopEngine(fault, node);
            }
            case PAUSE -> {
                final long fromMs = RingProbe.nowMs();
                final Runnable resume = ring.begin(fault);
                return () -> {
                    resume.run();
                    pauses.add(new Pause(node, fromMs, RingProbe.nowMs()));
                };
            }
            case REPLICA_CRASH -> {
                replicas.kill(node);
                return () -> replicas.restart(node);
            }
            case RELOAD -> changeSetting();
            case REKEY -> keyFile.replace();
            default -> {
                return ring.begin(fault);
            }
        }
        reload(node);
        return () -> {};
    }

    /** Pacemaker goes down with its engine, as in a crash of the host. The replica keeps running, and reconnects. */
    private synchronized Runnable stopEngine(final ScheduledFault fault, final int node) {
        if (!cluster.engine(node).isRunning()) {
            return ring.begin(fault);
        }
        probes.get(node - 1).markDown();
        final Runnable start = ring.begin(fault);
        pacemakers.kill(node);
        return () -> {
            synchronized (this) {
                start.run();
                probes.get(node - 1).start();
                pacemakers.start(List.of(node));
            }
        };
    }

    private synchronized void changeSetting() {
        changeSetting(cluster, ++reloads);
    }

    /** Overwrites one digit in place, so that an engine that is starting never reads a truncated file. */
    static void changeSetting(final Cluster cluster, final int version) {
        final String line = "downcheck: 100" + version % 10;
        try {
            for (final EngineUnderTest engine : cluster.engines()) {
                final String text = Files.readString(engine.configuration()).replaceFirst("downcheck: 100.", line);
                Files.writeString(engine.configuration(), text, StandardOpenOption.WRITE);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The request fails if the node is down or has no ring. */
    private void reload(final int node) {
        cluster.engine(node).run("corosync-cfgtool", "-R");
    }

    private void awaitPacemaker() {
        pacemakers.awaitRecovery(Set.copyOf(MIX.nodeIds()));
        if (!pacemakers.resources().containsKey(RESOURCE)) {
            throw new AssertionError("pacemaker runs its resource on no node");
        }
    }

    private EpisodeHistory history(final long startMs) {
        final List<View> views = probes.stream()
                .flatMap(probe -> probe.viewsSince(startMs).stream())
                .sorted(Comparator.comparingLong(View::atMs))
                .toList();
        EpisodeHistory history =
                new EpisodeHistory(views, List.of(), RingProbe.nowMs() - startMs, /* recovered= */ true);
        for (final Pause pause : pauses) {
            history = history.excusing(
                    new Pause(pause.node(), pause.fromMs() - startMs, pause.toMs() - startMs), MIX.nodeIds());
        }
        pauses.clear();
        return history;
    }

    @Override
    public void close() {
        try (ring;
                pacemakers;
                store) {
            replicas.close();
        }
    }

    @Override
    public String toString() {
        return "node " + steadyNode + " is never restarted; logs: "
                + cluster.engine(1).configuration().getParent().getParent();
    }
}
