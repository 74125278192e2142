package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.gatun.test.chaos.ComparePlan.Episode;
import org.gatun.test.chaos.EpisodeHistory.Delivery;
import org.gatun.test.chaos.EpisodeHistory.Pause;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.chaos.ScheduledFault.Direction;
import org.gatun.test.chaos.ScheduledFault.Links;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Test;

final class EpisodeMetricTest {
    private static final long END_MS = 10_000;
    private static final ComparePlan PLAN = plan(List.of(1, 1, 1));
    private static final List<ScheduledFault> NODE_3_CUT = fault(HostFault.CUT, List.of(1, 2), Links.ALL, 5000);

    static ComparePlan plan(final List<Integer> votes) {
        final List<ScheduledFault> faults = fault(HostFault.CUT, List.of(1, 2), Links.ALL, 5000);
        return new ComparePlan(
                new EngineMix("GCG"),
                ClusterTransport.KNET_TWO_LINKS,
                /* encrypted= */ false,
                1000,
                votes,
                /* twoNode= */ false,
                /* tcpBlocked= */ false,
                64,
                List.of(new Episode(6, 1, faults), new Episode(7, 2, faults)));
    }

    private static List<ScheduledFault> fault(
            final HostFault kind, final List<Integer> peers, final Links links, final int durationMs) {
        return List.of(new ScheduledFault(kind, List.of(3), peers, Direction.BOTH, links, 0, durationMs, 0));
    }

    private static View quorate(final int node, final long atMs, final long ring, final Integer... members) {
        return new View(node, atMs, ring, /* quorate= */ true, List.of(members));
    }

    private static View inquorate(final int node, final long atMs, final long ring, final Integer... members) {
        return new View(node, atMs, ring, /* quorate= */ false, List.of(members));
    }

    private static EpisodeHistory history(final View... views) {
        return new EpisodeHistory(List.of(views), List.of(), END_MS, /* recovered= */ true);
    }

    private static long overlap(final View... views) {
        return EpisodeMetric.QUORUM_OVERLAP.measure(PLAN, NODE_3_CUT, history(views));
    }

    @Test
    void shouldCountOverlapOfExcusedPauseOnlyFromItsEnd() {
        final List<Integer> nodes = List.of(1, 2, 3);
        final EpisodeHistory history = history(quorate(1, 2200, 2, 1, 2), inquorate(3, 9000, 2, 3));
        assertEquals(6800, EpisodeMetric.quorumOverlapMs(history, nodes));
        assertEquals(4000, EpisodeMetric.quorumOverlapMs(history.excusing(new Pause(3, 10, 5000), nodes), nodes));
    }

    @Test
    void shouldMeasureOverlapUntilExcludedNodeLosesQuorum() {
        assertEquals(2100, overlap(quorate(1, 100, 2, 1, 2), quorate(2, 105, 2, 1, 2), inquorate(3, 2200, 2, 3)));
    }

    @Test
    void shouldFindNoOverlapWhenExcludedNodeLosesQuorumFirst() {
        assertEquals(0, overlap(inquorate(3, 2200, 2, 3), quorate(1, 2300, 2, 1, 2)));
    }

    @Test
    void shouldFindNoOverlapWithEngineThatWasKilled() {
        assertEquals(0, overlap(View.down(3, 0), quorate(1, 50, 2, 1, 2)));
    }

    @Test
    void shouldMeasureOverlapAcrossViewsUntilReadmission() {
        assertEquals(3000, overlap(quorate(1, 1000, 2, 1, 2), quorate(1, 2000, 3, 1, 2), quorate(1, 4000, 4, 1, 2, 3)));
    }

    @Test
    void shouldMeasureOverlapThatLastsToTheEnd() {
        assertEquals(END_MS - 1000, overlap(quorate(1, 1000, 2, 1, 2)));
    }

    @Test
    void shouldCountBystanderThatLosesQuorumForOneView() {
        final EpisodeHistory history = history(
                inquorate(1, 2200, 2, 1),
                inquorate(2, 2200, 2, 2),
                inquorate(3, 2200, 2, 3),
                quorate(1, 2300, 3, 1, 2),
                quorate(2, 2300, 3, 1, 2));
        assertEquals(
                1,
                EpisodeMetric.HEALTHY_EVICTED.measure(
                        PLAN, fault(HostFault.CUT, List.of(1), Links.ALL, 5000), history));
        assertEquals(2, EpisodeMetric.HEALTHY_EVICTED.measure(PLAN, NODE_3_CUT, history));
    }

    @Test
    void shouldCountEvictionOnlyIfFaultIsBriefOrLeavesAnotherLink() {
        final EpisodeHistory history = history(quorate(1, 100, 2, 1, 2));
        final List<Integer> peers = List.of(1, 2);
        assertEquals(0, EpisodeMetric.HEALTHY_EVICTED.measure(PLAN, NODE_3_CUT, history));
        assertEquals(
                0, EpisodeMetric.HEALTHY_EVICTED.measure(PLAN, fault(HostFault.KILL, peers, Links.ALL, 500), history));
        assertEquals(
                1,
                EpisodeMetric.HEALTHY_EVICTED.measure(PLAN, fault(HostFault.REJECT, peers, Links.ALL, 2000), history));
        assertEquals(
                1,
                EpisodeMetric.HEALTHY_EVICTED.measure(PLAN, fault(HostFault.CUT, peers, Links.LINK_0, 5000), history));
    }

    @Test
    void shouldExcuseLossOfQuorumOnlyIfKilledNodeHadTheVotes() {
        final List<ScheduledFault> kill = fault(HostFault.KILL, List.of(1, 2), Links.ALL, 500);
        final EpisodeHistory history = history(View.down(3, 0), inquorate(1, 50, 2, 1, 2), inquorate(2, 50, 2, 1, 2));
        assertEquals(0, EpisodeMetric.HEALTHY_EVICTED.measure(plan(List.of(1, 1, 2)), kill, history));
        assertEquals(2, EpisodeMetric.HEALTHY_EVICTED.measure(PLAN, kill, history));
    }

    @Test
    void shouldMeasureStallOfHealthyNodesOnly() {
        final List<Delivery> deliveries = new ArrayList<>(
                List.of(new Delivery(1, 250, 2450), new Delivery(3, 250, 6000), new Delivery(1, 9750, 9751)));
        assertEquals(END_MS, stall(deliveries), "node 2 never got its first message");
        deliveries.add(new Delivery(2, 4000, 4001));
        assertEquals(END_MS - 4250, stall(deliveries), "node 2 never got its last messages");
        deliveries.add(new Delivery(2, 9750, 9751));
        assertEquals(2200, stall(deliveries));
    }

    private static long stall(final List<Delivery> deliveries) {
        return EpisodeMetric.LONGEST_STALL.measure(
                PLAN, NODE_3_CUT, new EpisodeHistory(List.of(), deliveries, END_MS, /* recovered= */ true));
    }

    @Test
    void shouldCountEachRingOnceAndIgnoreRestartedNodes() {
        assertEquals(
                2,
                EpisodeMetric.VIEWS.measure(
                        PLAN,
                        NODE_3_CUT,
                        history(
                                View.down(3, 0),
                                inquorate(1, 50, 2, 1, 2),
                                quorate(1, 51, 2, 1, 2),
                                inquorate(3, 900, 3, 3),
                                quorate(3, 950, 4, 2, 3),
                                quorate(1, 990, 5, 1, 2, 3),
                                quorate(3, 990, 5, 1, 2, 3))));
    }

    @Test
    void shouldTolerateOnlyWhatTheTimersExplain() {
        assertFalse(EpisodeMetric.QUORUM_OVERLAP.isWorse(PLAN, NODE_3_CUT, 438, 0));
        assertTrue(EpisodeMetric.QUORUM_OVERLAP.isWorse(PLAN, NODE_3_CUT, 439, 0));
        assertFalse(EpisodeMetric.LONGEST_STALL.isWorse(PLAN, NODE_3_CUT, 2900, 2200));
        assertTrue(EpisodeMetric.LONGEST_STALL.isWorse(PLAN, NODE_3_CUT, 2901, 2200));
        assertTrue(EpisodeMetric.HEALTHY_EVICTED.isWorse(PLAN, NODE_3_CUT, 1, 0));
        assertTrue(EpisodeMetric.VIEWS.isWorse(PLAN, NODE_3_CUT, 1, 0));
        assertFalse(EpisodeMetric.VIEWS.isWorse(PLAN, NODE_3_CUT, 2, 1));
        assertTrue(EpisodeMetric.VIEWS.isWorse(PLAN, NODE_3_CUT, 3, 1));
    }
}
