package org.gatun.sim.run;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.plan.SimWorkload;

/**
 * A dense series of random faults under load. The cluster is then healed, and must form one ring that delivers all
 * messages.
 *
 * @param plan a plan with a workload and one vote per node
 * @param steps the number of random actions
 * @param corrupts whether frames may be corrupted. After the next membership change, a ring of all nodes must then
 *     deliver the messages of new clients
 * @param losesDisks whether nodes may lose their stored ring sequence number
 * @param splits whether the healed cluster is finally partitioned once more, and each side must form a ring with the
 *     right quorum state
 */
public record RandomScenario(ClusterPlan plan, int steps, boolean corrupts, boolean losesDisks, boolean splits)
        implements Scenario {
    private static final int NODES_MAX = 32;
    private static final int TOKEN_MS = 1000;
    private static final List<Integer> FIRST_SEQS = List.of(0, 0, 0, 0x7ffff000, 0xfffff000, -40);
    /** One in this many seeds is also run with a different initial sequence number, and the results are compared. */
    private static final int COMPARE_INTERVAL = 8;

    /** Returns the scenario of a seed, with up to 32 nodes. */
    public static RandomScenario of(final long seed) {
        return of(seed, NODES_MAX);
    }

    /** Returns the scenario of a seed, with at most the given number of nodes. */
    public static RandomScenario of(final long seed, final int nodesMax) {
        final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        final int drawn = random.nextInt(24) == 0 ? 1 + random.nextInt(NODES_MAX) : 2 + random.nextInt(6);
        final int nodes = Math.min(drawn, nodesMax);
        final boolean corrupts = random.nextInt(16) == 0;
        final ClusterPlan plan = planOf(seed, nodes, SimWorkload.SMALL);
        plan.autoTieBreaker = drawn % 2 == 0 && random.nextInt(3) == 0 && nodes % 2 == 0;
        plan.firstSeq = ClusterPlan.pick(random, FIRST_SEQS);
        plan.varySmallRingMax();
        final boolean losesDisks = random.nextInt(12) == 0;
        plan.load = random.nextBoolean() ? SimWorkload.BIG : SimWorkload.SMALL;
        plan.waitForAll = random.nextInt(5) == 0;
        plan.failRecv = random.nextInt(8) == 0 ? 60 : ClusterPlan.FAIL_RECV;
        plan.maxMessages = plan.random(22, 0).nextInt(5) == 0 ? 17 : 0;
        final boolean splits = nodes > 1 && random.nextInt(3) == 0;
        plan.engines = Collections.nCopies(
                nodes, random.nextInt(4) > 0 ? ClusterPlan.Engine.GATUN : ClusterPlan.Engine.C_RULES);
        plan.safe = random.nextBoolean();
        if (plan.load == SimWorkload.SMALL && random.nextInt(3) == 0) {
            plan.load = SimWorkload.SERIAL;
            plan.keepsOrder = true;
        } else if (random.nextInt(3) == 0) {
            plan.load = SimWorkload.SPARSE;
            plan.keepsOrder = random.nextBoolean();
        }
        return new RandomScenario(plan, nodes > 8 ? 8 : 20, corrupts, losesDisks, splits);
    }

    /** Returns a plan with a token timeout of one second, a network that reorders, and clocks that drift widely. */
    public static ClusterPlan planOf(final long seed, final int nodes, final SimWorkload load) {
        final ClusterPlan plan = new ClusterPlan(seed, nodes);
        plan.load = load;
        plan.tokenMs = TOKEN_MS;
        plan.tokenGrows = false;
        plan.keepsOrder = false;
        plan.driftPpm = 1000;
        return plan;
    }

    /** Returns the same faults for a cluster of the same size. */
    public RandomScenario with(final ClusterPlan other) {
        return new RandomScenario(other, steps, corrupts, losesDisks, splits);
    }

    @Override
    public List<Fault> faults() {
        return new RandomSchedule(this).faults;
    }

    @Override
    public SimResult run(final IntPredicate injects) {
        final SimResult result = run(injects, SimObserver.NONE);
        if (plan.seed % COMPARE_INTERVAL == 0
                && result.cause() == null
                && result.cluster().hasTrustworthyRings()) {
            final ClusterPlan shifted = plan.clone();
            shifted.firstSeq = plan.firstSeq == 0 ? 0x7ffff000 : 0;
            result.report()
                    .compareStart(with(shifted).run(injects, SimObserver.NONE).report());
        }
        return result;
    }

    /** Plays the scenario once, and reports its events. See {@link #run(IntPredicate)}. */
    public SimResult run(final IntPredicate injects, final SimObserver observer) {
        final SimCluster cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, observer);
        final AtomicLong convergenceNs = new AtomicLong();
        final String error = SimResult.errorOf(() -> {
            final Random random = plan.random(5, 0);
            injectFaults(cluster, injects, random);
            convergenceNs.set(converge(cluster, random));
            if (splits) {
                split(cluster, random);
            }
            cluster.settled();
        });
        return new SimResult(cluster, error, cluster.finish(), List.of(), convergenceNs.get());
    }

    private void injectFaults(final SimCluster cluster, final IntPredicate injects, final Random random) {
        send(cluster, random);
        for (final SimHost host : cluster.hosts()) {
            host.start();
            cluster.run(random.nextInt(3) == 0 ? random.nextInt(TOKEN_MS) : 0);
        }
        cluster.run(random.nextInt(3 * TOKEN_MS));
        final RandomSchedule schedule = new RandomSchedule(this);
        IntStream.range(0, schedule.faults.size())
                .filter(injects)
                .forEach(i -> cluster.schedule(schedule.faults.get(i).delayedBy(cluster.nowMs())));
        for (final int pauseMs : schedule.pausesMs) {
            send(cluster, random);
            cluster.run(pauseMs);
        }
    }

    /** Waits for one ring after the last fault, and returns the nanoseconds that it took to form. */
    private long converge(final SimCluster cluster, final Random random) {
        long healedNs = cluster.nowNs();
        // A token that was lost earlier must be detected first.
        cluster.run(TOKEN_MS);
        if (cluster.hasInjected(FaultKind.CORRUPTION)) {
            // A corrupted frame may have lost a message that synchronization waits for. It then stalls until the next
            // ring, so force one.
            healedNs = cluster.nowNs();
            cluster.end(cluster.begin(Fault.ofNode(FaultKind.CRASH, 1 + random.nextInt(plan.nodes()), 0)));
            cluster.await("one ring", () -> SimCluster.isOneRing(cluster.hosts()));
            cluster.hosts().forEach(host -> host.clients.replaceAll());
            send(cluster, random);
        }
        cluster.awaitRings(List.of(cluster.hosts()));
        return Math.max(0, cluster.lastInstallNs() - healedNs);
    }

    private void split(final SimCluster cluster, final Random random) {
        final int first = 1 + random.nextInt(plan.nodes() - 1);
        final Map<Boolean, List<SimHost>> sides = cluster.hosts().stream()
                .collect(Collectors.partitioningBy(
                        host -> host.id == first || (host.id < plan.nodes() && random.nextBoolean())));
        final IntPredicate side = id -> sides.get(true).contains(cluster.host(id));
        final Fault cut = cluster.begin(Fault.ofPaths(
                FaultKind.CUT, Fault.paths(plan.nodes(), (from, to) -> side.test(from) != side.test(to)), 0, 0));
        send(cluster, random);
        cluster.awaitRings(List.of(sides.get(true), sides.get(false)));
        cluster.end(cut);
        cluster.awaitRings(List.of(cluster.hosts()));
    }

    private void send(final SimCluster cluster, final Random random) {
        final List<SimHost> senders = switch (plan.load) {
            case SERIAL -> List.of(ClusterPlan.pick(random, cluster.hosts()));
            case SPARSE -> {
                final int share = 1 + random.nextInt(3);
                yield cluster.hosts().stream()
                        .filter(_ -> random.nextInt(share) == 0)
                        .toList();
            }
            default -> cluster.hosts();
        };
        senders.forEach(host -> host.clients.send(random.nextInt(plan.load.messages)));
    }
}
