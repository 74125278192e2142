package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.ClusterPlan.Engine;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client sends just after its node has been cut off from the quorum. If it gets its message back while it still
 * believes in that quorum, pmxcfs acknowledges a write that the merge discards.
 */
@ExtendWith(DisableLoggingExtension.class)
final class CutOffSenderTest implements SimObserver {
    private static final long DELAY_NS = 1_000_000;
    /** Longer than the rotations after a message, and shorter than a token hold. */
    private static final long QUIET_MS = 200;

    /** Enough for a node that sends none of them to lose its reservation. */
    private static final int WARM_UP_MESSAGES = 50;

    /** Who has sent before, which decides the owners of the reservation. */
    enum Senders {
        WRITER,
        ALL,
        OTHERS
    }

    private final Set<Integer> quorate = new HashSet<>();
    /** For each node, whether it was quorate when it received its last message. */
    private final Map<Integer, Boolean> quorateAtDelivery = new HashMap<>();

    private long latencyNs;

    @ParameterizedTest
    @CsvSource({"2, WRITER", "3, WRITER", "3, ALL", "3, OTHERS", "4, ALL", "5, WRITER", "5, ALL", "5, OTHERS"})
    void shouldReportTheLossOfQuorumFirstInEveryMinority(final int nodes, final Senders senders) {
        play(new ClusterPlan(1, nodes), cluster -> {
            for (int bits = 1; bits < 1 << nodes; bits++) {
                final int subset = bits;
                final List<Integer> side = IntStream.rangeClosed(1, nodes)
                        .filter(node -> (subset >> node - 1 & 1) != 0)
                        .boxed()
                        .toList();
                for (final int writer : 2 * side.size() <= nodes ? side : List.<Integer>of()) {
                    expectLossOfQuorumFirst(cluster, side, writer, senders);
                }
            }
        });
    }

    @Test
    void shouldReportTheLossOfQuorumFirstAtTheRepresentativeOfAMixedRing() {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        plan.engines = List.of(Engine.GATUN, Engine.C_STAND_IN, Engine.C_STAND_IN);
        play(plan, cluster -> expectLossOfQuorumFirst(cluster, List.of(1), 1, Senders.ALL));
    }

    /** The writer still receives the message of another node, and the token that follows it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldReportTheLossOfQuorumFirstIfOnlyItsOwnPacketsAreLost(final int writer) {
        play(new ClusterPlan(1, 3), cluster -> {
            warmUp(cluster, writer, Senders.ALL);
            expectLossOfQuorumFirst(
                    cluster,
                    (from, _) -> from == writer,
                    writer,
                    () -> cluster.host(writer % 3 + 1).clients.sendBulk(1, 100));
        });
    }

    /** A long message makes the representative pass the token to the writer, which has no reservation. */
    @Test
    void shouldReportTheLossOfQuorumFirstIfTheTokenIsUnparkedInTheMinority() {
        play(new ClusterPlan(1, 5), cluster -> {
            warmUp(cluster, 2, Senders.OTHERS);
            expectLossOfQuorumFirst(
                    cluster,
                    (from, to) -> from <= 2 != to <= 2,
                    2,
                    () -> cluster.host(1).clients.sendBulk(1, 100_000));
        });
    }

    /**
     * A frozen virtual machine loses its last packets, and resumes after its eviction. It could then merge at once. Its clock
     * may have been stopped.
     */
    @ParameterizedTest
    @CsvSource({"3, 1", "3, 2", "4, 3", "5, 5"})
    void shouldReportTheLossOfQuorumFirstAfterAPause(final int nodes, final int writer) {
        play(new ClusterPlan(1, nodes), cluster -> {
            for (int resumeMs = 0; resumeMs <= 3000; resumeMs += 1000) {
                warmUp(cluster, writer, Senders.WRITER);
                final Fault cut = cut(cluster, (from, to) -> from == writer || to == writer);
                quorateAtDelivery.remove(writer);
                cluster.host(writer).clients.sendBulk(1, 100);
                cluster.run(1);
                final Fault pause = cluster.begin(Fault.ofNode(FaultKind.PAUSE, writer, 0));
                final long pausedMs = cluster.nowMs();
                cluster.await(
                        "the eviction", () -> cluster.host(writer % nodes + 1).isQuorateInRingOf(nodes - 1));
                cluster.end(cut);
                cluster.run(resumeMs);
                if (resumeMs % 2000 == 0) {
                    cluster.begin(Fault.ofNode(FaultKind.CLOCK_JUMP, writer, (int) (pausedMs - cluster.nowMs())));
                }
                cluster.end(pause);
                awaitAll(cluster);
                assertEquals(false, quorateAtDelivery.get(writer), "resumed after " + resumeMs + " ms");
            }
        });
    }

    @Test
    void shouldWaitForTheDecisionOfAQuorumDevice() {
        final ClusterPlan plan = new ClusterPlan(1, 2);
        plan.device = true;
        play(plan, cluster -> expectLossOfQuorumFirst(cluster, List.of(2), 2, Senders.WRITER));
    }

    @ParameterizedTest
    @CsvSource({"'1,1,1,3', 1", "'1,0,0,1,1', 1"})
    void shouldCountVotesAndNotNodes(final String votes, final int writer) {
        final ClusterPlan plan = new ClusterPlan(1, votes.split(",").length);
        plan.votes = Arrays.stream(votes.split(",")).map(Integer::valueOf).toList();
        play(plan, cluster -> expectLossOfQuorumFirst(cluster, List.of(1, 2, 3), writer, Senders.WRITER));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 8})
    void shouldDeliverToASoleSenderAfterOneRoundTrip(final int nodes) {
        play(new ClusterPlan(1, nodes), cluster -> {
            for (final SimHost writer : cluster.hosts()) {
                warmUp(cluster, writer.id, Senders.WRITER);
                send(cluster, writer.id);
                assertEquals(2, (double) latencyNs / DELAY_NS, 0.1, "delays at node " + writer.id);
            }
        });
    }

    private void play(final ClusterPlan plan, final Consumer<SimCluster> scenario) {
        assertNull(SimResult.of(plan, this, cluster -> {
                    cluster.fixDelay(DELAY_NS);
                    cluster.hosts().forEach(SimHost::start);
                    cluster.hosts().forEach(host -> host.clients.finishSending());
                    awaitAll(cluster);
                    scenario.accept(cluster);
                    cluster.settled();
                })
                .failure());
    }

    private void expectLossOfQuorumFirst(
            final SimCluster cluster, final List<Integer> side, final int writer, final Senders senders) {
        warmUp(cluster, writer, senders);
        expectLossOfQuorumFirst(cluster, (from, to) -> side.contains(from) != side.contains(to), writer, () -> {});
    }

    /** Cuts paths, runs {@code afterCut}, lets the writer send, and heals the paths. */
    private void expectLossOfQuorumFirst(
            final SimCluster cluster,
            final BiPredicate<Integer, Integer> isCut,
            final int writer,
            final Runnable afterCut) {
        final Fault cut = cut(cluster, isCut);
        assertTrue(quorate.contains(writer));
        afterCut.run();
        send(cluster, writer);
        assertEquals(false, quorateAtDelivery.get(writer), "quorum of node " + writer + " at the delivery, in " + cut);
        cluster.end(cut);
        awaitAll(cluster);
    }

    private static Fault cut(final SimCluster cluster, final BiPredicate<Integer, Integer> isCut) {
        return cluster.begin(
                Fault.ofPaths(FaultKind.CUT, Fault.paths(cluster.hosts().size(), isCut), 0, 0));
    }

    private void warmUp(final SimCluster cluster, final int writer, final Senders senders) {
        for (int i = 0; i < WARM_UP_MESSAGES; i++) {
            final int node =
                    senders == Senders.WRITER ? writer : 1 + i % cluster.hosts().size();
            if (senders != Senders.OTHERS || node != writer) {
                send(cluster, node);
            }
        }
        cluster.run(QUIET_MS);
    }

    private void send(final SimCluster cluster, final int node) {
        quorateAtDelivery.remove(node);
        cluster.host(node).clients.sendBulk(1, 100);
        cluster.await("the delivery", () -> quorateAtDelivery.containsKey(node));
    }

    private static void awaitAll(final SimCluster cluster) {
        final int nodes = cluster.hosts().size();
        cluster.await(
                "one ring",
                () -> cluster.hosts().stream()
                        .allMatch(host -> host.isQuorateInRingOf(nodes)
                                && host.clients.areDone()
                                && !host.clients.waitsSince(cluster.nowNs())));
    }

    @Override
    public void quorum(
            final long nowNs, final int node, final long ringSeq, final List<Integer> members, final boolean has) {
        if (has) {
            quorate.add(node);
        } else {
            quorate.remove(node);
        }
    }

    @Override
    public void returned(final long nowNs, final int node, final boolean has) {
        quorateAtDelivery.put(node, has);
    }

    @Override
    public void delivered(final long nowNs, final int node, final long dueNs) {
        latencyNs = nowNs - dueNs;
    }
}
