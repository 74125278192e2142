package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.plan.SimWorkload;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulations with hand-written instead of random faults. At the end all nodes must be in one ring and have delivered
 * the same messages, and their traces must pass the checker.
 */
@ExtendWith(DisableLoggingExtension.class)
final class ScriptedClusterTest {
    private final List<Fault> networkFaults = new ArrayList<>();

    private void play(
            final long seed,
            final int nodes,
            final int firstSeq,
            final SimWorkload load,
            final Consumer<SimCluster> scenario) {
        final ClusterPlan plan = RandomScenario.planOf(seed, nodes, load).with(ClusterPlan.Engine.C_RULES);
        plan.firstSeq = firstSeq;
        plan.timerSlackNs = 0;
        plan.safe = true;
        assertNull(SimResult.of(plan, SimObserver.NONE, cluster -> {
                    cluster.hosts().forEach(SimHost::start);
                    cluster.awaitRings(List.of(cluster.hosts()));
                    scenario.accept(cluster);
                    heal(cluster);
                    cluster.awaitRings(List.of(cluster.hosts()));
                    cluster.settled();
                })
                .failure());
    }

    private void cut(final SimCluster cluster, final BiPredicate<Integer, Integer> paths) {
        networkFaults.add(cluster.begin(
                Fault.ofPaths(FaultKind.CUT, Fault.paths(cluster.hosts().size(), paths), 0, 0)));
    }

    private void heal(final SimCluster cluster) {
        networkFaults.forEach(cluster::end);
        networkFaults.clear();
    }

    private static List<SimHost> side(final SimCluster cluster, final int... ids) {
        return Arrays.stream(ids).mapToObj(cluster::host).toList();
    }

    private static void send(final SimCluster cluster, final int messages) {
        cluster.hosts().forEach(node -> node.clients.send(messages));
    }

    private void disturbAll(final SimCluster cluster) {
        RandomSchedule.degradation(
                        Fault.paths(cluster.hosts().size(), (_, _) -> true),
                        /* corrupts= */ false,
                        new Random(cluster.plan().seed))
                .forEach(fault -> networkFaults.add(cluster.begin(fault)));
    }

    /** Covers wraparound of the message sequence numbers. */
    @ParameterizedTest
    @ValueSource(ints = {0, -300, -2, 0x7fffff00, 0x7fff8000})
    void shouldDeliverInOneOrderFromFullQueues(final int firstSeq) {
        play(1, 3, firstSeq, SimWorkload.FULL, cluster -> {
            send(cluster, 3000);
            cluster.await("full queues", () -> cluster.hosts().stream().allMatch(node -> node.clients.areThrottled()));
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldDeliverInOneOrderOverABadNetwork(final long seed) {
        play(seed, 3, seed % 2 == 0 ? 0 : -400, SimWorkload.FULL, cluster -> {
            disturbAll(cluster);
            send(cluster, 500);
            cluster.run(60_000);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldDeliverMaximumSizeMessagesIntact(final long seed) {
        play(seed, 3, 0, SimWorkload.HUGE, cluster -> {
            disturbAll(cluster);
            send(cluster, 10);
            cluster.run(1000);
        });
    }

    /** An isolated node returns while the others are in the middle of fragmented messages. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldDeliverTheSameMessagesToANodeThatMergesUnderLoad(final long seed) {
        play(seed, 3, 0, SimWorkload.FULL, cluster -> {
            cut(cluster, (from, to) -> from == 3 || to == 3);
            cluster.awaitRings(List.of(side(cluster, 1, 2), side(cluster, 3)));
            side(cluster, 1, 2).forEach(node -> node.clients.send(1000));
            cluster.run(2);
        });
    }

    /** The survivors must deliver the same messages from the crashed node, all before the configuration change. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void shouldAgreeOnMessagesWhenSenderCrashesUnderLoad(final long seed) {
        play(seed, 5, 0, SimWorkload.FULL, cluster -> {
            if (seed % 3 > 0) {
                disturbAll(cluster);
            }
            final SimHost victim = cluster.host(1 + (int) (seed % 5));
            send(cluster, 1000);
            cluster.run(10);
            assertFalse(victim.clients.areDone());
            cluster.begin(Fault.ofNode(FaultKind.CRASH, victim.id, 0));
            cluster.run(2000);
            heal(cluster);
            cluster.awaitRings(List.of(
                    cluster.hosts().stream().filter(node -> node != victim).toList()));
            victim.start();
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldFormOneRingAfterACrashAndAPartition(final long seed) {
        play(seed, 5, 0, SimWorkload.SMALL, cluster -> {
            send(cluster, 200);
            cluster.run(20);
            cluster.begin(Fault.ofNode(FaultKind.CRASH, 2, 0));
            cluster.run(6000);
            assertTrue(SimCluster.isOneRing(side(cluster, 1, 3, 4, 5)));
            cluster.host(2).start();
            cluster.run(6000);
            assertTrue(SimCluster.isOneRing(cluster.hosts()));
            cut(cluster, (from, to) -> (from <= 2) != (to <= 2));
            cluster.run(6000);
            assertTrue(SimCluster.isOneRing(side(cluster, 1, 2)));
            assertTrue(SimCluster.isOneRing(side(cluster, 3, 4, 5)));
            assertEquals(
                    cluster.host(1).ring().ringId().sequence(),
                    cluster.host(5).ring().ringId().sequence());
            heal(cluster);
            cluster.run(6000);
            assertTrue(SimCluster.isOneRing(cluster.hosts()));
        });
    }

    @Test
    void shouldFormNewRingImmediatelyWhenNodeLeaves() {
        play(1, 3, 0, SimWorkload.SMALL, cluster -> {
            cluster.begin(Fault.ofNode(FaultKind.SHUTDOWN, 2, 0));
            cluster.run(300);
            assertTrue(SimCluster.isOneRing(side(cluster, 1, 3)));
            cluster.host(2).start();
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {700, 1500, 3000, 9000})
    void shouldReadmitNodeAfterPause(final long ms) {
        play(ms, 3, 0, SimWorkload.SMALL, cluster -> {
            send(cluster, 2000);
            cluster.run(20);
            final Fault pause = cluster.begin(Fault.ofNode(FaultKind.PAUSE, 2, 0));
            cluster.run(ms);
            cluster.end(pause);
        });
    }

    @Test
    void shouldFormOneRingAgainAfterAOneWayCut() {
        play(1, 3, 0, SimWorkload.SMALL, cluster -> {
            cut(cluster, (from, to) -> from == 1 && to == 3);
            send(cluster, 100);
            cluster.run(10_000);
        });
    }
}
