package org.gatun.test.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.test.chaos.PacemakerComparison.Harm;
import org.gatun.test.chaos.PacemakerComparison.Outcome;
import org.gatun.test.chaos.PacemakerPlan.Quorum;
import org.gatun.test.engines.AuxiliaryDaemon;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.SmallDisk;
import org.gatun.test.hosts.SwitchPort;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.pacemaker.PacemakerCluster;

/**
 * Runs a {@link PacemakerPlan} on a real cluster. Each node has pacemaker, one resource, a {@link RingProbe}, and a loop
 * that updates an attribute. Engines have real-time priority, as by default.
 *
 * <p>The fence agent only logs, so a fenced node keeps running. If its pacemaker learns that it was fenced, it stops the
 * engine. A host that restarts therefore runs pacemaker again only after the episode. Confined to one thread, except for the faults.
 */
final class PacemakerRing implements FaultRunner.Ring {
    /** 2,000 packets per second. Without a limit, a token that circulates at real-time priority would take all CPUs. */
    private static final SwitchPort PORT = new SwitchPort(24, 300_000, 150_000, 0, 1500);

    /** A node that is down was stopped cleanly. The other reaction to being fenced would reboot this machine. */
    private static final String OPTIONS = """
        <nvpair id="startup" name="startup-fencing" value="false"/>
        <nvpair id="reaction" name="fence-reaction" value="stop"/>
        """;

    private static final String RESOURCES = """
        <primitive id="fencing" class="stonith" type="fence_dummy"><instance_attributes id="fencing-attributes">
          <nvpair id="fencing-hosts" name="pcmk_host_check" value="none"/>
        </instance_attributes></primitive>
        <clone id="everywhere">%s</clone>
        """.formatted(PacemakerCluster.dummy(PacemakerLog.RESOURCE));

    /** The default. */
    private static final int DEVICE_TIMEOUT_MS = 10_000;

    private static final String FENCE_AGENT = "src/test/resources/org/gatun/test/chaos/fence_log";
    private static final String UPDATES = "while sleep %d; do attrd_updater -n counter -U $((i += 1)); done";
    private static final int SHARED_MEMORY_KIB = 2 << 20;
    private static final long POLL_MS = 200;
    private static final long STARVATION_PERIOD_MS = 100;
    /** Exceeds pacemaker's longest wait for a node that has died while it was joining: three minutes. */
    private static final long TIMEOUT_MS = 240_000;

    private final PacemakerPlan plan;
    private final Cluster cluster;
    private final PacemakerCluster pacemakers;
    private final FaultRunner runner;
    private final Map<Integer, RingProbe> probes = new TreeMap<>();
    private final Map<Integer, PacemakerLog> logs = new TreeMap<>();
    private final Set<Integer> running = new ConcurrentSkipListSet<>();
    private final Set<Integer> withoutPacemaker = new ConcurrentSkipListSet<>();
    private final AtomicInteger reloads = new AtomicInteger();

    private PacemakerRing(final PacemakerPlan plan, final Cluster cluster) {
        this.plan = plan;
        this.cluster = cluster;
        pacemakers = new PacemakerCluster(cluster, OPTIONS, RESOURCES);
        pacemakers.replaceFile("/usr/sbin/fence_dummy", CheckoutPaths.root().resolve(FENCE_AGENT));
        runner = new FaultRunner(cluster.network(), PORT, this);
        for (final int node : plan.mix().nodeIds()) {
            probes.put(node, new RingProbe(cluster.engine(node), plan.messageBytes()));
            logs.put(node, new PacemakerLog(pacemakers.log(node)));
        }
    }

    /**
     * Runs a plan on the given engines.
     *
     * @throws IllegalStateException if the cluster did not start
     */
    static Outcome run(final PacemakerPlan plan, final EngineMix mix) {
        TestPrerequisite.require(
                TestPrerequisite.NFTABLES,
                TestPrerequisite.PACEMAKER,
                TestPrerequisite.FENCE_DUMMY,
                TestPrerequisite.C_QDEVICE);
        final ClusterSettings settings = ClusterSettings.DEFAULT
                .withTransport(plan.transport())
                .withTokenMs(plan.tokenMs())
                .with(List.of("token_coefficient: 0", "downcheck: 1000"))
                .with(plan.totemLines())
                .with(
                        plan.transport() == ClusterTransport.KNET_IPV4
                                ? ClusterSettings.crypto("openssl", "aes256", "sha256")
                                : List.of());
        final EngineMix hosts = plan.quorum() == Quorum.DEVICE ? new EngineMix(mix + "C") : mix;
        // Closing the cluster kills all processes of its hosts.
        try (Cluster cluster = new Cluster(hosts, settings, System.nanoTime());
                SmallDisk memory = new SmallDisk(directory(cluster).resolve("shm"), SHARED_MEMORY_KIB)) {
            cluster.engines().forEach(engine -> engine.setSharedMemory(memory.directory()));
            final PacemakerRing ring = new PacemakerRing(plan, cluster);
            ring.start();
            return ring.runEpisodes();
        }
    }

    private static Path directory(final Cluster cluster) {
        return cluster.engine(1).configuration().getParent().getParent();
    }

    private void start() {
        final String quorum = switch (plan.quorum()) {
            case MAJORITY, DEVICE -> "";
            case TWO_NODE -> "two_node: 1\n";
            case AUTO_TIE_BREAKER -> "auto_tie_breaker: 1\n";
        };
        for (final EngineUnderTest engine : cluster.engines()) {
            engine.editConfiguration(text -> text.replace("quorum {\n", "quorum {\n" + quorum));
        }
        if (plan.quorum() == Quorum.DEVICE) {
            NetDevice.FFSPLIT.startArbiter(cluster, DEVICE_TIMEOUT_MS);
        }
        plan.compilers().applyTo(cluster);
        plan.running().forEach(this::startEngine);
        plan.running().forEach(this::awaitEngine);
        if (!restore()) {
            throw new IllegalStateException("the cluster did not start; logs in " + directory(cluster));
        }
        if (cluster.engines().stream().anyMatch(engine -> engine.kind() == EngineKind.GATUN)) {
            plan.compilers().awaitRingAge();
        }
        // A host has CPUs of its own, so the time of a restart must not depend on the other clusters.
        cluster.engines().forEach(engine -> engine.setWrapper("chrt", "--rr", "1"));
    }

    private void startEngine(final int node) {
        running.add(node);
        withoutPacemaker.add(node);
        cluster.engine(node).start();
        probes.get(node).start();
    }

    private void awaitEngine(final int node) {
        final EngineUnderTest engine = cluster.engine(node);
        if (!await(() -> probes.get(node)
                .lastView()
                .filter(view -> !view.members().isEmpty())
                .isPresent())) {
            throw new IllegalStateException(engine + " did not start; logs in " + directory(cluster));
        }
        RealtimePriority.raiseProcess(engine.pid(), /* preemptible= */ true);
        if (plan.quorum() == Quorum.DEVICE) {
            NetDevice.startClient(engine);
        }
    }

    private void startPacemaker(final int node) {
        withoutPacemaker.remove(node);
        pacemakers.kill(node);
        logs.get(node).onRestart();
        pacemakers.start(List.of(node));
        // One update a second in the whole cluster.
        new AuxiliaryDaemon(
                cluster.engine(node),
                "sleep " + plan.running().stream().filter(id -> id < node).count(),
                "sh",
                "-c",
                UPDATES.formatted(plan.running().size()));
    }

    private Outcome runEpisodes() {
        final String origin = directory(cluster) + " at " + LocalTime.now().truncatedTo(ChronoUnit.MILLIS);
        final long startMs = RingProbe.nowMs();
        final List<Long> latenciesUs = new ArrayList<>();
        long overlapMs = 0;
        boolean recovered = true;
        for (int i = 0;
                recovered && !hasFencedHealthyNode() && i < plan.episodes().size();
                i++) {
            probes.values().forEach(RingProbe::takeLatenciesUs);
            final long episodeMs = RingProbe.nowMs();
            runner.run(plan.episodes().get(i), episodeMs);
            // Later, pacemaker may stop the engine of a fenced node, which its probe does not report.
            final EpisodeHistory underFaults =
                    EpisodeHistory.of(List.copyOf(probes.values()), episodeMs, /* recovered= */ false);
            overlapMs = Math.max(overlapMs, EpisodeMetric.quorumOverlapMs(underFaults, plan.running()));
            plan.observers().forEach(node -> latenciesUs.addAll(probes.get(node).takeLatenciesUs()));
            recovered = awaitRecovery(List.of()) && (hasFencedHealthyNode() || restore());
        }
        logs.values().forEach(PacemakerLog::read);
        final EpisodeHistory history = EpisodeHistory.of(List.copyOf(probes.values()), startMs, recovered);
        return new Outcome(
                Map.of(
                        Harm.FENCING_SCHEDULED,
                                healthy(node -> logs.values().stream()
                                        .anyMatch(log -> log.scheduled().contains(node))),
                        Harm.RESOURCE_STOPPED, healthy(node -> logs.get(node).hasStoppedResource()),
                        Harm.LOST_FROM_GROUP,
                                healthy(node -> plan.healthy().stream()
                                        .anyMatch(peer -> logs.get(peer).lost.contains(node))),
                        Harm.NOT_RECOVERED, healthy(_ -> !history.recovered())),
                "fenced %s, lost quorum %s, quorum overlap %d ms, longest stall %d ms, median latency %d us"
                        .formatted(
                                running.stream().filter(this::isFenced).toList(),
                                healthy(node -> history.viewsOf(node).stream().anyMatch(view -> !view.quorate())),
                                overlapMs,
                                EpisodeMetric.longestStallMs(history, plan.observers()),
                                latenciesUs.stream()
                                        .sorted()
                                        .skip(latenciesUs.size() / 2)
                                        .findFirst()
                                        .orElse(0L)),
                "    logs in " + origin + "\n" + fencingPlans() + history.describe(List.copyOf(running)));
    }

    private String fencingPlans() {
        return running.stream()
                .filter(node -> !logs.get(node).scheduled().isEmpty())
                .map(node -> "    node " + node + " planned to fence "
                        + logs.get(node).scheduled() + "\n")
                .collect(Collectors.joining());
    }

    private List<Integer> healthy(final Predicate<Integer> condition) {
        return plan.healthy().stream().filter(condition).toList();
    }

    private boolean isFenced(final int node) {
        return logs.values().stream().anyMatch(log -> log.fenced.contains(node));
    }

    private boolean hasFencedHealthyNode() {
        readTransitions();
        return !healthy(this::isFenced).isEmpty();
    }

    /** Resets the fenced nodes that have not restarted, and starts pacemaker where it does not run. */
    private boolean restore() {
        for (final int node : running) {
            if (isFenced(node) && !withoutPacemaker.contains(node)) {
                stop(cluster.engine(node), HostFault.CRASH).run();
            }
        }
        withoutPacemaker.forEach(this::startPacemaker);
        return awaitRecovery(List.copyOf(running));
    }

    /**
     * Waits for a stable ring, and then for a transition after which these nodes run their resources. Pacemaker has then
     * acted on all that the faults have caused. The fencing of a healthy node also ends the wait.
     *
     * @return false if the time ran out
     */
    private boolean awaitRecovery(final List<Integer> nodes) {
        final long sinceMs = RingProbe.nowMs();
        final boolean isStable = await(() -> {
            restartLateProbes();
            return hasFencedHealthyNode() || EpisodeRing.isStable(expectedMembers(), plan.tokenMs(), sinceMs);
        });
        if (!isStable) {
            return false;
        }
        final int before = readTransitions();
        return await(() -> hasFencedHealthyNode()
                || readTransitions() > before
                        && nodes.stream()
                                .filter(this::isExpected)
                                .map(logs::get)
                                .allMatch(PacemakerLog::isSettled));
    }

    private boolean isExpected(final int node) {
        return cluster.engine(node).isRunning() || !isFenced(node);
    }

    /** The engine disconnects the very late clients of an evicted node. Their service manager would restart them. */
    private void restartLateProbes() {
        running.stream()
                .filter(node -> isFenced(node) && cluster.engine(node).isRunning())
                .map(probes::get)
                .filter(probe -> !probe.process().isAlive())
                .forEach(RingProbe::start);
    }

    private List<RingProbe> expectedMembers() {
        return running.stream().filter(this::isExpected).map(probes::get).toList();
    }

    private int readTransitions() {
        logs.values().forEach(PacemakerLog::read);
        return logs.values().stream().mapToInt(PacemakerLog::transitions).sum();
    }

    private static boolean await(final BooleanSupplier condition) {
        return Await.holdsWithin(Duration.ofMillis(TIMEOUT_MS), Duration.ofMillis(POLL_MS), condition::getAsBoolean);
    }

    @Override
    public void prepareThread() {
        RealtimePriority.raiseCurrentThread();
    }

    @Override
    public Runnable begin(final ScheduledFault fault) {
        final int node = fault.nodes().getFirst();
        final EngineUnderTest engine = cluster.engine(node);
        return switch (fault.kind()) {
            case CRASH, KILL, SHUTDOWN -> stop(engine, fault.kind());
            case PAUSE -> suspend(List.of(engine.process()));
            case CLIENT_PAUSE -> {
                final List<ProcessHandle> clients = new ArrayList<>(pacemakers.processes(node));
                clients.add(probes.get(node).process());
                yield suspend(clients);
            }
            case STARVATION -> starve(engine, fault.amount());
            case RELOAD -> {
                SoakRing.changeSetting(cluster, reloads.incrementAndGet());
                yield () -> engine.run("corosync-cfgtool", "-R");
            }
            default -> throw new IllegalArgumentException("not a fault of a pacemaker cluster: " + fault);
        };
    }

    /** Ends an engine, and returns the action that starts its host afresh. */
    private Runnable stop(final EngineUnderTest engine, final HostFault kind) {
        final int node = engine.nodeId();
        probes.get(node).markDown();
        final Runnable reconnect = kind == HostFault.CRASH ? runner.silence(engine.host()) : () -> {};
        switch (kind) {
            case SHUTDOWN -> engine.stop();
            case KILL -> engine.kill();
            default -> engine.host().killProcesses();
        }
        return () -> {
            engine.host().killProcesses();
            if (engine.isRunning()) {
                // Waits for the exit.
                engine.kill();
            }
            reconnect.run();
            startEngine(node);
            RealtimePriority.lowerCurrentThread();
            awaitEngine(node);
        };
    }

    /** Stops processes, and returns the action that continues them. */
    static Runnable suspend(final List<ProcessHandle> processes) {
        signal(processes, LinuxAbi.SIGSTOP);
        return () -> signal(processes, LinuxAbi.SIGCONT);
    }

    private static void signal(final List<ProcessHandle> processes, final int signal) {
        processes.stream()
                .filter(ProcessHandle::isAlive)
                .forEach(process -> ProcessSyscalls.kill((int) process.pid(), signal));
    }

    private static Runnable starve(final EngineUnderTest engine, final int sliceUs) {
        final List<ProcessHandle> process = List.of(engine.process());
        final AtomicBoolean hasEnded = new AtomicBoolean();
        final CompletableFuture<Void> throttle = CompletableFuture.runAsync(
                () -> {
                    while (!hasEnded.get()) {
                        final Runnable resume = suspend(process);
                        FaultRunner.sleepUntil(RingProbe.nowMs() + STARVATION_PERIOD_MS);
                        resume.run();
                        LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(sliceUs));
                    }
                },
                FaultRunner.NEW_THREAD);
        final AuxiliaryDaemon tools = new AuxiliaryDaemon(
                engine, "true", "sh", "-c", "while sleep 1; do corosync-cmapctl -m stats & corosync-quorumtool & done");
        return () -> {
            hasEnded.set(true);
            throttle.join();
            tools.close();
        };
    }
}
