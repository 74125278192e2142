package org.gatun.sim.run;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.safety.SafetyChecker;
import org.gatun.sim.safety.SafetyHistory;

/**
 * Plays a {@link SafetyScenario}. The engines form a ring and go through episodes. Each injects its faults, waits for a
 * ring of all nodes, and is checked by a {@link SafetyChecker}. The whole run is checked for extended virtual
 * synchrony. Not thread-safe.
 */
final class SafetyRun implements SimObserver {
    private static final long MS = 1_000_000L;
    /** Time limit for re-forming a ring of all nodes after the last fault, in multiples of token + consensus. */
    private static final int RECOVERY_LIMIT = 10;
    /** The number of messages that a steady writer sends around the beginning of a fault, each after the previous one. */
    private static final int WRITES = 12;
    /** The lengths of a steady writer's messages. The last takes several frames. */
    private static final List<Integer> WRITE_LENGTHS = List.of(50, 50, 50, 50, 400, 1000, 4000);

    private final ClusterPlan plan;
    private final SafetyChecker.Settings settings;
    private final SimCluster cluster;
    private final List<SimHost> hosts;
    private final Random random;
    private final List<SafetyChecker> episodes = new ArrayList<>();
    /** The last quorum notification of each node. */
    private final Map<Integer, SafetyHistory.Quorum> quorums = new TreeMap<>();

    private SafetyHistory history = new SafetyHistory(List.of());

    SafetyRun(final ClusterPlan plan) {
        this.plan = plan;
        settings = describe(plan);
        random = plan.random(5, 0);
        cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, this);
        hosts = cluster.hosts();
    }

    /** Returns the votes and timeouts that the engines derive from the plan's configuration. */
    static SafetyChecker.Settings describe(final ClusterPlan plan) {
        final TotemSettings totem = SimCluster.settings(plan, ClusterPlan.Revision.FIRST);
        final TotemParameters parameters = totem.parameters();
        final LinkSettings link = totem.links().getFirst();
        return new SafetyChecker.Settings(
                plan.votes,
                plan.twoNode,
                plan.device,
                !plan.engines.contains(ClusterPlan.Engine.C_STAND_IN)
                        && !plan.engines.contains(ClusterPlan.Engine.C_RULES),
                plan.engines.stream().allMatch(ClusterPlan.Engine.GATUN::equals),
                parameters.token(),
                parameters.tokenRetransmit(),
                parameters.hold(),
                parameters.consensus(),
                plan.isKnet() ? (link.knetPongCount() + 1) * link.knetPingInterval() : 0);
    }

    /**
     * Plays the episodes. Call once.
     *
     * @param action runs at the beginning of each episode
     */
    SimResult play(final List<List<Fault>> schedule, final Consumer<SimCluster> action) {
        final String error = SimResult.errorOf(() -> {
            for (final SimHost host : hosts) {
                host.start();
                cluster.run(
                        random.nextInt(Math.max(3, plan.nodes() / 2)) == 0 ? random.nextInt(settings.tokenMs()) : 0);
            }
            awaitStableRing();
            for (final List<Fault> faults : schedule) {
                final long startMs = cluster.nowMs() + 1 + random.nextInt(settings.tokenMs());
                cluster.at(startMs * MS, () -> action.accept(cluster));
                playEpisode(faults, startMs);
            }
            hosts.forEach(host -> host.clients.finishSending());
            awaitStableRing();
            cluster.settled();
        });
        return new SimResult(
                cluster,
                error == null ? null : error + "\nin episode " + (episodes.size() + 1) + ":\n" + history,
                cluster.finish(),
                episodes,
                0);
    }

    private void playEpisode(final List<Fault> faults, final long startMs) {
        final ClusterPlan.Revision revision = cluster.revision();
        history = new SafetyHistory(
                faults.stream().map(fault -> fault.delayedBy(startMs)).toList());
        history.initial.addAll(quorums.values());
        // It depends only on the episode, so that a shrunk schedule keeps its writers.
        final Random load = plan.random(16, (int) (history.endMs() - startMs));
        history.faults.forEach(cluster::schedule);
        if (plan.steadyWriters && load.nextInt(3) > 0) {
            history.faults.stream().mapToLong(Fault::startMs).distinct().forEach(ms -> writeAround(ms, load));
        } else if (load.nextBoolean()) {
            cluster.at(history.startMs() * MS, () -> hosts.forEach(host -> host.clients.submitNow()));
        }
        cluster.run(history.endMs() - cluster.nowMs() + 1);
        history.standIns.addAll(cluster.legacyNodes());
        if (!cluster.revision().equals(revision)) {
            awaitRingAfterReload();
            final boolean wasRefused =
                    faults.stream().anyMatch(fault -> fault.kind().isNetworkFault())
                            && hosts.stream().anyMatch(SimHost::hasRefusedToRemoveLastLink);
            if (wasRefused) {
                cluster.await(
                        "the repair of link 0",
                        recoveryDeadlineMs(),
                        () -> hosts.stream().allMatch(SimHost::isConnectedOnFirstLink));
            }
            if (wasRefused || !history.views.isEmpty()) {
                // A node outside the ring misses a reload, as with C corosync. A node whose remaining link is down
                // refuses it. In both cases the administrator repeats it after the repair.
                hosts.getFirst().clients.requestReload();
            }
        }
        awaitStableRing();
        cluster.checkUniformDelivery();
        episodes.add(new SafetyChecker(
                history.standIns.isEmpty() ? settings : describe(plan.with(ClusterPlan.Engine.C_STAND_IN)), history));
    }

    /**
     * Waits for a ring of all nodes. If a key change has reached only one side of a partition, the administrator repeats
     * the reload on the other side, without which C corosync's sides would not merge either.
     */
    private void awaitRingAfterReload() {
        final long deadlineMs = recoveryDeadlineMs();
        final BooleanSupplier complete = () -> hosts.stream().allMatch(host -> host.isQuorateInRingOf(plan.nodes()));
        cluster.await(
                "a ring of all nodes",
                deadlineMs,
                () -> complete.getAsBoolean() || hosts.stream().anyMatch(SimHost::hasMissedKeyChange));
        hosts.stream().filter(SimHost::hasMissedKeyChange).forEach(host -> host.clients.requestReload());
        cluster.await("a ring of all nodes", deadlineMs, complete);
    }

    /** Makes all nodes write from less than a millisecond before a time, which is a few round trips. */
    private void writeAround(final long timeMs, final Random load) {
        for (final SimHost host : hosts) {
            final int length = ClusterPlan.pick(load, WRITE_LENGTHS);
            cluster.at(timeMs * MS - load.nextLong(MS), () -> host.clients.sendBulk(WRITES, length));
        }
    }

    /**
     * Waits for a ring of all nodes that delivers a message from each and lasts longer than a token timeout. This keeps
     * lost tokens and dead links from carrying over into the next episode.
     */
    private void awaitStableRing() {
        final long deadlineMs = recoveryDeadlineMs();
        final BooleanSupplier complete =
                () -> hosts.stream().allMatch(host -> host.isQuorateInRingOf(plan.nodes()) && host.isFullyConnected());
        int views;
        do {
            final long sinceNs = cluster.nowNs();
            cluster.await(
                    "a stable ring of all nodes",
                    deadlineMs,
                    () -> complete.getAsBoolean()
                            && hosts.stream().noneMatch(host -> host.clients.waitsSince(sinceNs)));
            views = history.views.size();
            cluster.run(settings.tokenMs() + settings.retransmitMs());
        } while (views != history.views.size() || !complete.getAsBoolean());
        cluster.checkSessions();
    }

    private long recoveryDeadlineMs() {
        return cluster.nowMs() + (long) RECOVERY_LIMIT * settings.exclusionMs();
    }

    @Override
    public void installed(final long nowNs, final int node, final ConfigurationId configuration, final int[] members) {
        if (!configuration.transitional()) {
            history.views.add(new SafetyHistory.View(
                    nowNs / MS,
                    node,
                    configuration.ring().sequence(),
                    Arrays.stream(members).sorted().boxed().toList()));
        }
    }

    @Override
    public void quorum(
            final long nowNs, final int node, final long ringSeq, final List<Integer> members, final boolean quorate) {
        final SafetyHistory.Quorum quorum = new SafetyHistory.Quorum(nowNs / MS, node, ringSeq, members, quorate);
        quorums.put(node, quorum);
        history.quorums.add(quorum);
    }

    @Override
    public void applicationLostQuorum(final long nowNs, final int node) {
        history.applicationLosses.putIfAbsent(node, nowNs / MS);
    }

    @Override
    public void delivered(final long nowNs, final int node, final long dueNs) {
        history.stalls.add(new SafetyHistory.Stall(dueNs / MS, nowNs / MS, node));
    }

    @Override
    public void duplicate(final long nowNs, final int node, final int peer, final boolean excludes) {
        history.duplicates.add(new SafetyHistory.Duplicate(nowNs / MS, node, peer, excludes));
    }
}
