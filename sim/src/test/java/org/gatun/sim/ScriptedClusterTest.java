package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.gatun.engine.service.cpg.CpgService;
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
    private static void play(
            final long seed,
            final int nodes,
            final int firstSeq,
            final SimWorkload load,
            final Consumer<Simulation> scenario) {
        final SimPlan plan =
                new SimPlan(seed, nodes, 0, firstSeq, false, false, load, false, false, 2500, false, 0, false, true);
        assertNull(Simulation.run(plan, SimObserver.NONE, cluster -> {
                    cluster.nodes().forEach(node -> node.start(false));
                    cluster.awaitRings(List.of(cluster.nodes()));
                    scenario.accept(cluster);
                    cluster.network().heal();
                    cluster.awaitRings(List.of(cluster.nodes()));
                })
                .failure());
    }

    private static List<SimNode> side(final Simulation cluster, final int... ids) {
        return Arrays.stream(ids).mapToObj(cluster::node).toList();
    }

    private static void send(final Simulation cluster, final int messages) {
        cluster.nodes().forEach(node -> node.scheduleSends(messages));
    }

    private static void disturbAll(final Simulation cluster) {
        for (final SimNode from : cluster.nodes()) {
            cluster.nodes().forEach(to -> cluster.network().disturb(from.id, to.id, false));
        }
    }

    /** Covers wraparound of the message sequence numbers. */
    @ParameterizedTest
    @ValueSource(ints = {0, -300, -2, 0x7fffff00, 0x7fff8000})
    void shouldDeliverInOneOrderFromFullQueues(final int firstSeq) {
        play(1, 3, firstSeq, SimWorkload.FULL, cluster -> {
            send(cluster, 3000);
            cluster.await(
                    "full queues",
                    () -> cluster.nodes().stream().noneMatch(node -> node.engine.acceptsRequests(CpgService.ID)));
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
            cluster.network().partition(new int[] {0, 1, 1, 2});
            cluster.awaitRings(List.of(side(cluster, 1, 2), side(cluster, 3)));
            side(cluster, 1, 2).forEach(node -> node.scheduleSends(1000));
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
            final SimNode victim = cluster.node(1 + (int) (seed % 5));
            send(cluster, 1000);
            cluster.run(10);
            assertFalse(victim.clientsAreDone());
            victim.crash();
            cluster.run(2000);
            cluster.network().heal();
            cluster.awaitRings(List.of(
                    cluster.nodes().stream().filter(node -> node != victim).toList()));
            victim.start(false);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldFormOneRingAfterACrashAndAPartition(final long seed) {
        play(seed, 5, 0, SimWorkload.SMALL, cluster -> {
            send(cluster, 200);
            cluster.run(20);
            cluster.node(2).crash();
            cluster.run(6000);
            assertTrue(Simulation.isOneRing(side(cluster, 1, 3, 4, 5)));
            cluster.node(2).start(false);
            cluster.run(6000);
            assertTrue(Simulation.isOneRing(cluster.nodes()));
            cluster.network().partition(new int[] {0, 1, 1, 2, 2, 2});
            cluster.run(6000);
            assertTrue(Simulation.isOneRing(side(cluster, 1, 2)));
            assertTrue(Simulation.isOneRing(side(cluster, 3, 4, 5)));
            assertEquals(
                    cluster.node(1).engine.ring.ringId().sequence(),
                    cluster.node(5).engine.ring.ringId().sequence());
            cluster.network().heal();
            cluster.run(6000);
            assertTrue(Simulation.isOneRing(cluster.nodes()));
        });
    }

    @Test
    void shouldFormNewRingImmediatelyWhenNodeLeaves() {
        play(1, 3, 0, SimWorkload.SMALL, cluster -> {
            cluster.node(2).leave();
            cluster.run(300);
            assertTrue(Simulation.isOneRing(side(cluster, 1, 3)));
            cluster.node(2).start(false);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {700, 1500, 3000, 9000})
    void shouldReadmitNodeAfterPause(final long ms) {
        play(ms, 3, 0, SimWorkload.SMALL, cluster -> {
            send(cluster, 2000);
            cluster.run(20);
            cluster.node(2).paused = true;
            cluster.run(ms);
            cluster.node(2).resume();
        });
    }

    @Test
    void shouldFormOneRingAgainAfterAOneWayCut() {
        play(1, 3, 0, SimWorkload.SMALL, cluster -> {
            cluster.network().cut(1, 3, true);
            send(cluster, 100);
            cluster.run(10_000);
        });
    }
}
