package org.gatun.test.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.CpgRecorderProcess;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.ProcessUsage;
import org.gatun.test.engines.SchedulingDelayMeter;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.tools.MetricsServerFixture;

/**
 * Five engines with a short token timeout on a lossy, encrypted link, on which clients and an administrator work. The
 * engines have real-time priority, and the shipped JVM options plus a log of safepoints. Not thread-safe.
 */
final class FailoverRing implements AutoCloseable {
    /** The token timeout that {@code docs/TUNE.md} gives for a failover in under a second. */
    static final int TOKEN_MS = 250;

    private static final EngineMix MIX = new EngineMix("GGGGG");
    private static final int LOSS_PERCENT = 2;
    /** The one-way delay. It keeps a rotating token from using a whole CPU. */
    private static final int DELAY_MS = 2;

    private static final int MESSAGES_PER_SECOND = 10;
    private static final int LARGEST_BYTES = 4_000;
    private static final int PROBE_BYTES = 100;
    private static final int STEP_MS = 3_000;
    private static final int PROGRESS_MS = 60_000;
    private static final String MAX_CYCLE = "max_cycle_time_us";
    private static final Pattern SAFEPOINT = Pattern.compile("\\[(\\d+)ns] Safepoint \"(\\w+)\".* Total: (\\d+) ns");

    /** What the administrator does in turn. Their number is coprime to that of the nodes, so each runs on every node. */
    private enum Step {
        RELOAD,
        STATUS,
        CMAPCTL,
        KEY_CHANGE,
        WHY,
        BLACKBOX,
        /** An engine may run for weeks before it needs a full collection. */
        FULL_GC
    }

    private final Consumer<String> report;
    private final SharedKeyFile keyFile;
    private final Cluster cluster;
    private final List<RingProbe> probes;
    private final List<CpgRecorderProcess> clients = new ArrayList<>();
    private final Map<Step, Integer> stepCounts = new TreeMap<>();
    private final List<EngineUnderTest> c1Engines = new ArrayList<>();
    private long startMs;
    /** Tells the machine's pauses from those of a JVM. */
    private final SchedulingDelayMeter delays = new SchedulingDelayMeter();

    private int delaysMark;

    /** Creates the hosts. The consumer receives the progress and the measurements, line by line. */
    FailoverRing(final int tokenMs, final Consumer<String> report) {
        this.report = report;
        final long seed = System.nanoTime();
        keyFile = new SharedKeyFile(
                CheckoutPaths.work("failover-" + ProcessHandle.current().pid()), seed);
        cluster = new Cluster(
                MIX,
                ClusterSettings.DEFAULT
                        .withTransport(ClusterTransport.KNET_IPV4)
                        .withTokenMs(tokenMs)
                        .withRealTime(true)
                        .with(List.of(
                                "token_coefficient: 0",
                                "secauth: on",
                                "keyfile: " + keyFile.path(),
                                "config_version: 1")),
                seed);
        probes = cluster.engines().stream()
                .map(engine -> new RingProbe(engine, PROBE_BYTES))
                .toList();
        report.accept("%d nodes, token %d ms, %d %% loss, %d ms one-way delay; logs: %s"
                .formatted(
                        MIX.size(),
                        tokenMs,
                        LOSS_PERCENT,
                        DELAY_MS,
                        cluster.engine(1).configuration().getParent().getParent()));
    }

    /**
     * Before {@link #run}, limits all engines but the first to the compiler C1, as {@code docs/TUNE.md} advises for engines that share
     * a host. Otherwise their C2 threads can wait for each other at real-time priority, and the rings for them.
     */
    void useC2InOneEngine() {
        cluster.engines().stream().skip(1).forEach(c1Engines::add);
    }

    /**
     * Starts the ring, works on it for this long but at least until each step has run, and reports the longest pauses.
     *
     * @throws AssertionError if a node has installed a new ring, or a tool or a client has failed
     */
    void run(final Duration duration) throws IOException {
        start();
        final Step[] steps = Step.values();
        final double cpuBeforeMs = cpuMs();
        try (MetricsServerFixture metrics = new MetricsServerFixture(cluster.engine(1))) {
            long progressMs = PROGRESS_MS;
            for (int i = 0; i < steps.length || elapsedMs() < duration.toMillis(); i++) {
                final long nextMs = RingProbe.nowMs() + STEP_MS;
                final Step step = steps[i % steps.length];
                final EngineUnderTest engine = cluster.engine(1 + i % MIX.size());
                perform(step, engine);
                require(metrics.text("/metrics").contains("corosync_engine_"), "the metrics lack the engine's");
                FaultRunner.sleepUntil(nextMs);
                requireSameRing(step + " on " + engine);
                if (elapsedMs() >= progressMs) {
                    progressMs += PROGRESS_MS;
                    report.accept("%d s: longest duty cycles %s us, scheduling delay %d us"
                            .formatted(elapsedMs() / 1000, statistic(MAX_CYCLE), delays.longestUsSince(delaysMark)));
                }
            }
        } finally {
            if (cluster.engines().stream().allMatch(EngineUnderTest::isRunning)) {
                report.accept("%d s with %s; the engines used %.0f %% of one CPU"
                        .formatted(elapsedMs() / 1000, stepCounts, 100 * (cpuMs() - cpuBeforeMs) / elapsedMs()));
                reportPauses();
            }
        }
        require(!statistic("session_rekeys").contains(0L), "a node has never replaced its session key");
        require(clients.stream().allMatch(CpgRecorderProcess::isAlive), "a client has exited");
        awaitDeliveries(probes);
        requireSameRing("the last step");
    }

    private void start() {
        for (final EngineUnderTest engine : cluster.engines()) {
            engine.editConfiguration(text -> text + "gatun {\n    rekey_interval: 7\n}\n");
            // A synchronous log would make the JVM wait for the disk.
            final String log = "-Xlog:async -Xlog:safepoint:file=" + safepointLog(engine) + ":timenanos:filecount=0";
            engine.setJvmOptions(c1Engines.contains(engine) ? log + " -XX:TieredStopAtLevel=1" : log);
        }
        cluster.network().setFaults(link -> link.withDelay(TimeUnit.MILLISECONDS.toNanos(DELAY_MS)));
        // A starting JVM takes CPUs from the other engines, and their longest token gap cannot be cleared.
        cluster.network().partition(MIX.nodeIds().stream().map(List::of).toList());
        cluster.engines().forEach(EngineUnderTest::start);
        MIX.nodeIds().forEach(node -> cluster.awaitRing(List.of(node)));
        cluster.network().partition(List.of(MIX.nodeIds()));
        cluster.awaitRing(MIX.nodeIds());
        probes.forEach(RingProbe::start);
        MIX.nodeIds().forEach(node -> clients.add(cluster.record(node, "load")));
        awaitDeliveries(probes);
        cluster.awaitRing(MIX.nodeIds());
        report.accept("at startup: longest duty cycles %s us, token gaps %s ms"
                .formatted(statistic(MAX_CYCLE), statistic("longest_token_gap_ms")));
        cluster.engines()
                .forEach(engine -> engine.run("corosync-cmapctl", "-m", "stats", "-C", "all")
                        .orThrow());
        RealtimePriority.raiseProcess(delays.process().pid(), /* preemptible= */ false);
        delaysMark = delays.mark();
        probes.forEach(RingProbe::takeLatenciesUs);
        startMs = RingProbe.nowMs();
        cluster.network().setFaults(link -> link.withLoss(LOSS_PERCENT / 100.0));
        clients.forEach(client -> client.command("load " + MESSAGES_PER_SECOND + " 12 " + LARGEST_BYTES));
    }

    private void perform(final Step step, final EngineUnderTest engine) {
        final int count = stepCounts.merge(step, 1, Integer::sum);
        switch (step) {
            case RELOAD -> {
                cluster.engines()
                        .forEach(each -> each.editConfiguration(
                                text -> text.replace("config_version: " + count, "config_version: " + (count + 1))));
                tool(engine, "corosync-cfgtool", "-R").orThrow();
            }
            case KEY_CHANGE -> {
                keyFile.replace();
                tool(engine, "corosync-cfgtool", "-R").orThrow();
                keyFile.awaitInUse(cluster, _ -> {});
            }
            case STATUS -> {
                // The loss may cause a warning, which has exit status 1.
                final CommandRunner.Result result = tool(engine, "gatun", "status");
                require(result.status() <= 1, "gatun status: " + result);
            }
            case CMAPCTL -> {
                tool(engine, "corosync-cmapctl").orThrow();
                tool(engine, "corosync-cmapctl", "-m", "stats").orThrow();
            }
            case WHY -> tool(engine, "gatun", "why").orThrow();
            case FULL_GC -> ProcessUsage.jcmd(engine.pid(), "GC.run");
            case BLACKBOX -> {
                tool(engine, "corosync-blackbox").orThrow();
                CommandRunner.run(
                                "find",
                                engine.configuration().resolveSibling("state").toString(),
                                "-name",
                                "fdata*",
                                "-delete")
                        .orThrow();
            }
        }
    }

    /** Runs a tool of the image. On a busy machine, its JVM needs more time than {@link EngineUnderTest#run} allows. */
    private static CommandRunner.Result tool(
            final EngineUnderTest engine, final String name, final String... arguments) {
        final String program = CheckoutPaths.gatun().resolveSibling(name).toString();
        return CommandRunner.run(
                engine.onHost(Stream.concat(Stream.of("setsid", program), Stream.of(arguments))
                        .toList()),
                "");
    }

    private void reportPauses() throws IOException {
        final Map<String, Long> safepointsUs = new TreeMap<>();
        for (final EngineUnderTest engine : cluster.engines()) {
            SAFEPOINT
                    .matcher(Files.readString(safepointLog(engine)))
                    .results()
                    .filter(line -> TimeUnit.NANOSECONDS.toMillis(Long.parseLong(line.group(1))) >= startMs)
                    .forEach(
                            line -> safepointsUs.merge(line.group(2), Long.parseLong(line.group(3)) / 1000, Math::max));
        }
        final long deliveryUs = probes.stream()
                .flatMap(probe -> probe.takeLatenciesUs().stream())
                .reduce(0L, Math::max);
        report.accept("session rekeys by node: " + statistic("session_rekeys"));
        report.accept("duty cycles above 10 ms by node: " + statistic("slow_cycles"));
        report.accept("longest duty cycle by node: " + statistic(MAX_CYCLE) + " us");
        report.accept("longest safepoint by operation: " + safepointsUs + " us");
        report.accept("longest token gap by node, including startup: " + statistic("longest_token_gap_ms") + " ms");
        report.accept("longest delivery of a probe's message: " + deliveryUs / 1000 + " ms");
        report.accept("longest scheduling delay of the machine at real-time priority: "
                + delays.longestUsSince(delaysMark) + " us");
    }

    /**
     * Disconnects and kills the last host, so that it sends no exit notice.
     *
     * @return the milliseconds until the last survivor had a quorate view without it
     * @throws AssertionError if a survivor has been excluded or has lost quorum
     */
    long killHost() {
        final List<Integer> survivors = MIX.nodeIds().subList(0, MIX.size() - 1);
        final List<RingProbe> remaining = probes.subList(0, survivors.size());
        final long deathMs = RingProbe.nowMs();
        survivors.forEach(node -> cluster.network().setFaults(MIX.size(), node, link -> link.withCut(true)));
        cluster.engine(MIX.size()).kill();
        cluster.awaitRing(survivors);
        awaitDeliveries(remaining);
        final EpisodeHistory history = EpisodeHistory.of(remaining, deathMs, /* recovered= */ true);
        final List<View> views = history.views();
        require(
                views.stream().allMatch(view -> view.quorate() && view.members().equals(survivors)),
                "the survivors did not stay together:\n" + history.describe(survivors));
        final long failoverMs = views.getLast().atMs();
        report.accept("from the death of a host to the last survivor's quorate view: " + failoverMs + " ms");
        return failoverMs;
    }

    private void awaitDeliveries(final List<RingProbe> senders) {
        final long nowMs = RingProbe.nowMs();
        Await.until(
                "each probe receives a message",
                () -> senders.stream().allMatch(probe -> probe.hasDeliveredSince(nowMs))
                        ? Optional.empty()
                        : Optional.of("a probe is still waiting"),
                cluster::diagnosis);
    }

    private void requireSameRing(final String step) {
        final EpisodeHistory history = EpisodeHistory.of(probes, startMs, /* recovered= */ true);
        require(history.views().isEmpty(), "a new view after " + step + ":\n" + history.describe(MIX.nodeIds()));
    }

    private static void require(final boolean condition, final String problem) {
        if (!condition) {
            throw new AssertionError(problem);
        }
    }

    /** Returns each node's value of a key below {@code stats.engine}. */
    private List<Long> statistic(final String name) {
        return cluster.engines().stream()
                .map(engine -> new CorosyncTools(engine).counter("stats.engine." + name))
                .toList();
    }

    private double cpuMs() {
        return cluster.engines().stream()
                .mapToDouble(engine -> ProcessUsage.cpuMs(engine.pid()))
                .sum();
    }

    private long elapsedMs() {
        return RingProbe.nowMs() - startMs;
    }

    private static Path safepointLog(final EngineUnderTest engine) {
        return engine.configuration().resolveSibling("safepoints.log");
    }

    @Override
    public void close() {
        delays.close();
        cluster.close();
    }
}
