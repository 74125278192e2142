package org.gatun.test.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.gatun.test.chaos.ComparePlan.Episode;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.SwitchPort;

/**
 * A real ring on which the episodes of a plan are measured. Engines, probes, the switch and the threads that inject faults have real-time
 * priority, so other work on the machine rarely delays them. An episode in which it did is repeated. Not thread-safe.
 *
 * <p>Rounds differ in two conditions that are not properties of an engine, but would otherwise repeat exactly:
 *
 * <ul>
 *   <li>The age of the ring. libknet's link timeout shrinks with each second after a start, and C nodes take longer to
 *       form a ring. Each round therefore waits a second longer before its first episode.
 *   <li>Which node gets a CPU. Two C nodes that pass a token keep two CPUs busy, so a third cannot interrupt them as it
 *       would from a host of its own. In even rounds the faulty nodes preempt the healthy ones.
 * </ul>
 */
final class EpisodeRing implements FaultRunner.Ring {
    /**
     * Limits a port to 500 packets per second, in bursts of 50. While a node misses a message, the token rotates without
     * a pause; on a network without latency a single ring would then use all CPUs.
     */
    private static final SwitchPort PORT = new SwitchPort(6, 300_000, 75_000, 0, 1500);

    private static final String BLOCK_TCP =
            "table inet notcp { chain input { type filter hook input priority 0; meta l4proto tcp drop; }; }";

    private static final int ATTEMPTS = 6;
    private static final long POLL_MS = 100;
    private static final long RECOVERY_MS = 30_000;
    private static final long FORMATION_MS = 90_000;

    private final ComparePlan plan;
    private final Cluster cluster;
    private final List<RingProbe> probes;
    private final int round;
    private final FaultRunner runner;

    /**
     * The result of one episode.
     *
     * @param origin     where the engines' logs are, and the time of the episode in them
     * @param latenessMs the longest time by which the machine delayed a probe or a fault
     */
    record Outcome(EpisodeHistory history, String origin, long latenessMs) {}

    private EpisodeRing(final ComparePlan plan, final Cluster cluster, final int round) {
        this.plan = plan;
        this.round = round;
        this.cluster = cluster;
        probes = cluster.engines().stream()
                .map(engine -> new RingProbe(engine, plan.messageBytes()))
                .toList();
        runner = new FaultRunner(cluster.network(), PORT, this);
    }

    /**
     * Returns the outcome of each episode. After an episode from which the ring did not recover, a new ring takes over.
     *
     * @param round 1 for the first run of these episodes, 2 for the first repetition, and so on
     * @throws IllegalStateException if the ring did not form, or the machine was too busy
     */
    static Map<Episode, Outcome> run(final ComparePlan plan, final EngineMix mix, final int round) {
        final Map<Episode, Outcome> outcomes = new HashMap<>();
        int failedStarts = 0;
        int disturbed = 0;
        while (outcomes.size() < plan.episodes().size()) {
            // Each ring loses other packets, so that a repetition is independent of the first run.
            try (Cluster cluster = new Cluster(mix, plan.settings(), System.nanoTime())) {
                final EpisodeRing run = new EpisodeRing(plan, cluster, round);
                boolean usable = run.start();
                // Only the reference gets a second start: another ring that does not form is worse than C.
                if (!usable && (!mix.equals(plan.pure('C')) || ++failedStarts == 2)) {
                    throw new IllegalStateException("the ring " + mix + " did not form\n" + cluster.diagnosis());
                }
                while (usable && outcomes.size() < plan.episodes().size()) {
                    final Episode episode = plan.episodes().get(outcomes.size());
                    final Outcome outcome = run.episode(episode.faults());
                    usable = outcome.history().recovered();
                    if (outcome.latenessMs() <= EpisodeMetric.SCHEDULING_MS) {
                        outcomes.put(episode, outcome);
                        disturbed = 0;
                    } else if (++disturbed == ATTEMPTS) {
                        throw new IllegalStateException(
                                "the machine is too busy: " + outcome.latenessMs() + " ms late");
                    }
                }
            }
        }
        return outcomes;
    }

    /**
     * Starts the engines at normal priority, because many JVMs that start at real-time priority would starve the other
     * rings. A restarted engine raises its priority itself. Returns whether the ring formed.
     */
    private boolean start() {
        for (final EngineUnderTest engine : cluster.engines()) {
            engine.editConfiguration(plan::withQuorumOptions);
            // A restarted engine must not inherit the priority of the thread that starts it.
            engine.setWrapper("chrt", "--other", "0");
            if (plan.tcpBlocked()) {
                engine.host().run("nft", BLOCK_TCP).orThrow();
            }
        }
        cluster.engines().forEach(EngineUnderTest::start);
        probes.forEach(RingProbe::start);
        if (!await(
                FORMATION_MS,
                () -> probes.stream().allMatch(probe -> probe.lastView().isPresent()))) {
            return false;
        }
        for (final EngineUnderTest engine : cluster.engines()) {
            RealtimePriority.raiseProcess(engine.pid(), /* preemptible= */ false);
            engine.editConfiguration(text -> text.replace("sched_rr: no", "sched_rr: yes"));
        }
        if (!awaitStableRing()) {
            return false;
        }
        FaultRunner.sleepUntil(RingProbe.nowMs() + TimeUnit.SECONDS.toMillis(round - 1));
        return true;
    }

    private Outcome episode(final List<ScheduledFault> faults) {
        if (round % 2 == 0) {
            cluster.engines()
                    .forEach(engine -> RealtimePriority.raiseProcess(
                            engine.pid(), plan.healthy(faults).contains(engine.nodeId())));
        }
        probes.forEach(RingProbe::takeLatenessMs);
        final Path directory = cluster.engine(1).configuration().getParent().getParent();
        final String origin = directory + " at " + LocalTime.now().truncatedTo(ChronoUnit.MILLIS);
        final long startMs = RingProbe.nowMs();
        final long latenessMs = runner.run(faults, startMs);
        final EpisodeHistory history = EpisodeHistory.of(probes, startMs, awaitStableRing());
        return new Outcome(
                history,
                origin,
                probes.stream().mapToLong(RingProbe::takeLatenessMs).reduce(latenessMs, Math::max));
    }

    @Override
    public void prepareThread() {
        RealtimePriority.raiseCurrentThread();
    }

    @Override
    public Runnable begin(final ScheduledFault fault) {
        final EngineUnderTest engine = cluster.engine(fault.nodes().getFirst());
        if (fault.kind() == HostFault.PAUSE) {
            engine.pause();
            return engine::resume;
        }
        final RingProbe probe = probes.get(engine.nodeId() - 1);
        probe.markDown();
        if (fault.kind() == HostFault.SHUTDOWN) {
            engine.stop();
        }
        engine.kill();
        return () -> {
            engine.start();
            probe.start();
        };
    }

    private boolean awaitStableRing() {
        final long sinceMs = RingProbe.nowMs();
        return await(RECOVERY_MS, () -> isStable(probes, plan.tokenMs(), sinceMs));
    }

    /** Returns false if the time ran out or an engine exited. */
    private boolean await(final long timeoutMs, final BooleanSupplier condition) {
        final boolean[] holds = {false};
        Await.holdsWithin(
                Duration.ofMillis(timeoutMs),
                Duration.ofMillis(POLL_MS),
                () -> (holds[0] = condition.getAsBoolean())
                        || !cluster.engines().stream().allMatch(EngineUnderTest::isRunning));
        return holds[0];
    }

    /**
     * Returns whether the nodes of the probes are in one quorate ring that still delivers messages a token timeout after it was
     * installed and after {@code sinceMs}. By then every timer that a fault has left running has expired.
     */
    static boolean isStable(final List<RingProbe> probes, final int tokenMs, final long sinceMs) {
        final long ring = probes.getFirst().lastView().map(View::ring).orElse(0L);
        for (final RingProbe probe : probes) {
            final Optional<View> view = probe.lastView()
                    .filter(last -> last.ring() == ring
                            && last.quorate()
                            && last.members().size() == probes.size());
            if (view.isEmpty()
                    || !probe.hasDeliveredSince(Math.max(sinceMs, view.get().atMs()) + tokenMs)) {
                return false;
            }
        }
        return true;
    }
}
