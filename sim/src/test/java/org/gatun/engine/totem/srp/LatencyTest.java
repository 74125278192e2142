package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks loss recovery and reservations by their effect on latency, in virtual time and with default timeouts. */
final class LatencyTest {
    private static final int MESSAGES = 1000;
    private static final long US = 1000;

    /** Latencies in microseconds, from the send to the delivery at the last receiver, and at the last member. */
    private record Latencies(List<Long> others, List<Long> all) {
        static long percentile(final List<Long> values, final int percent) {
            return values.stream().sorted().toList().get(values.size() * percent / 100);
        }
    }

    private static ScriptedRing ring(final int nodes, final int delayUs, final int... corosyncNodes) {
        final ScriptedRing cluster = new ScriptedRing(nodes, new RingSettings());
        cluster.latencyNs = delayUs * US;
        IntStream.of(corosyncNodes).forEach(id -> cluster.node(id).capabilities.clear());
        cluster.nodes.forEach(ScriptedNode::start);
        cluster.runUntil(
                "one ring", 20_000, all -> all.nodes.stream().allMatch(node -> node.ring.members().length == nodes));
        cluster.run(1000);
        cluster.nodes.forEach(node -> node.ring.updateQuorumRule(new FencingDeadlineTest.Majority(nodes, 0)));
        cluster.nodes.forEach(node -> node.gathers.clear());
        cluster.nodes.forEach(ScriptedNode::takeEvents);
        return cluster;
    }

    /** Sends from random nodes with Poisson arrivals, and checks that one ring delivers everything in one order. */
    private static Latencies measure(final ScriptedRing cluster, final int perSecond, final boolean safe) {
        final Random random = new Random(1);
        final long[] sentNs = new long[MESSAGES];
        final long[] lastNs = new long[MESSAGES];
        final long[] othersUs = new long[MESSAGES];
        cluster.recording = false;
        cluster.onDelivery = (node, sender, value) -> {
            lastNs[value] = cluster.nowNs();
            if (node != sender) {
                othersUs[value] = (cluster.nowNs() - sentNs[value]) / US;
            }
        };
        for (int i = 0; i < MESSAGES; i++) {
            cluster.runNs((long) (random.nextExponential() * 1e9 / perSecond));
            sentNs[i] = cluster.nowNs();
            final ScriptedNode sender = cluster.node(1 + random.nextInt(cluster.nodes.size()));
            assertTrue(safe ? sender.sendSafe(i) : sender.send(i));
        }
        cluster.run(5000);
        for (final ScriptedNode node : cluster.nodes) {
            assertEquals(List.of(), node.gathers);
            assertEquals(MESSAGES, node.events.size());
            assertEquals(cluster.node(1).events, node.events);
        }
        return new Latencies(
                LongStream.of(othersUs).boxed().toList(),
                IntStream.range(0, MESSAGES)
                        .mapToObj(i -> (lastNs[i] - sentNs[i]) / US)
                        .toList());
    }

    private static Latencies measure(final ScriptedRing cluster, final int perSecond) {
        return measure(cluster, perSecond, /* safe= */ false);
    }

    private static Latencies measureSafe(final ScriptedRing cluster, final int perSecond) {
        return measure(cluster, perSecond, /* safe= */ true);
    }

    private static void lose(final ScriptedRing cluster, final double percent) {
        final Random random = new Random(2);
        cluster.loss = hop -> random.nextDouble() * 100 < percent;
    }

    private static void assertAtMost(final long limitUs, final List<Long> values, final int percent) {
        final long actualUs = Latencies.percentile(values, percent);
        assertTrue(actualUs <= limitUs, () -> "p" + percent + " is " + actualUs + " µs, limit " + limitUs);
    }

    @ParameterizedTest
    @CsvSource({
        "3, 100, 0.1, 50, 2000",
        "3, 100, 1, 50, 5000",
        "3, 100, 1, 2, 5000",
        "3, 100, 5, 50, 10000",
        "3, 2000, 1, 50, 30000",
        "8, 500, 1, 50, 25000",
        "16, 100, 5, 50, 25000"
    })
    void shouldRecoverFromLossWithinAFewRotations(
            final int nodes, final int delayUs, final double percent, final int perSecond, final int p99Us) {
        try (ScriptedRing cluster = ring(nodes, delayUs)) {
            lose(cluster, percent);
            assertAtMost(p99Us, measure(cluster, perSecond).all, 99);
        }
    }

    /** If rotations with a retransmission counted, each timeout would lengthen the next, up to a median of 0.9 s. */
    @Test
    void shouldKeepTheProbeTimeoutShortWhenAMixedRingLosesManyTokens() {
        try (ScriptedRing cluster = ring(3, 100, 1)) {
            final Random random = new Random(2);
            cluster.loss = hop -> hop.from() != 1 && hop.type() == TotemHeader.ORF_TOKEN && random.nextInt(100) < 15;

            assertAtMost(10_000, measure(cluster, 50).all, 50);
        }
    }

    @Test
    void shouldStayFastWhileTheRingAlternatesBetweenBothOrderings() {
        try (ScriptedRing cluster = ring(8, 100)) {
            assertAtMost(1200, measure(cluster, 5000).all, 99);
        }
    }

    /**
     * A burst makes the token rotate for about 11 ms. In the last rotation, node 2 sends its request before the
     * representative has parked the token. An ignored request would cost two probe timeouts.
     */
    @Test
    void shouldServeARequestThatOvertakesTheToken() {
        final List<Long> latenciesUs = new ArrayList<>();
        for (int offsetUs = 50; offsetUs < 20_000; offsetUs += 200) {
            // Each offset needs a new ring, because a recent sender gets numbers without a request.
            try (ScriptedRing cluster = ring(8, 100)) {
                IntStream.range(0, 200).forEach(i -> assertTrue(cluster.node(5).send(i)));
                cluster.runNs(offsetUs * US);
                final long sentNs = cluster.nowNs();
                cluster.onDelivery = (node, sender, value) -> {
                    if (sender == 2) {
                        latenciesUs.add((cluster.nowNs() - sentNs) / US);
                    }
                };
                assertTrue(cluster.node(2).send(0));
                cluster.run(100);
            }
        }
        assertEquals(100 * 8, latenciesUs.size());
        final long longestUs = Collections.max(latenciesUs);
        assertTrue(longestUs <= 1200, () -> "a message took " + longestUs + " us");
    }

    /** Only the hops that Gatun nodes send on can be repaired early, and a C sender may not know that it waits. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldRecoverTokensThatAGatunNodeLosesInAMixedRing(final int corosyncNode) {
        try (ScriptedRing cluster = ring(3, 100, corosyncNode)) {
            final Random random = new Random(2);
            cluster.loss = hop ->
                    hop.from() != corosyncNode && hop.type() == TotemHeader.ORF_TOKEN && random.nextInt(100) == 0;
            assertAtMost(150_000, measure(cluster, 50).all, 99);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 500, 50, 2", "8, 500, 50, 5", "16, 500, 50, 5", "32, 500, 50, 5", "32, 100, 200, 5", "8, 2000, 2, 5"
    })
    void shouldDeliverWithinFiveHopsWhateverTheRingSize(
            final int nodes, final int delayUs, final int perSecond, final long hops) {
        try (ScriptedRing cluster = ring(nodes, delayUs)) {
            assertAtMost(hops * delayUs, measure(cluster, perSecond).all, 50);
        }
    }

    @Test
    void shouldKeepOneOrderOfSafeMessagesWithReservationsAndLoss() {
        try (ScriptedRing cluster = ring(8, 100)) {
            lose(cluster, 10);
            measureSafe(cluster, 1000);
            lose(cluster, 1);
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            measureSafe(cluster, 100);
            assertTrue(cluster.node(1).statistic("engine.reserved_frames") > 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 100", "8, 2000"})
    void shouldRetransmitNothingOnAnIdleRing(final int nodes, final int delayUs) {
        try (ScriptedRing cluster = ring(nodes, delayUs)) {
            cluster.nodes.forEach(node -> node.clearStatistics());
            cluster.run(60_000);
            cluster.nodes.forEach(node -> assertEquals(0, node.statistic("engine.token_early_retransmits")));
        }
    }

    @Test
    void shouldLearnALongerRotationTime() {
        try (ScriptedRing cluster = ring(3, 100)) {
            cluster.latencyNs = 5000 * US;
            measure(cluster, 50);
            final ScriptedNode node = cluster.node(1);
            assertTrue(
                    node.statistic("engine.token_early_retransmits") < 100,
                    () -> "retransmissions: " + node.statistic("engine.token_early_retransmits"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 8})
    void shouldNotCongestASlowLinkWithRetransmissions(final int perSecond) {
        assertSlowLinkLatency(perSecond, QuorumRule.NONE, 1.25);
    }

    /** The acknowledgements for node 2 wait in the same queue as the messages, and it delivers nothing meanwhile. */
    @ParameterizedTest
    @ValueSource(ints = {6, 8})
    void shouldWaitForTheQueueOfASlowLinkAtMostTwice(final int perSecond) {
        assertSlowLinkLatency(perSecond, new FencingDeadlineTest.Majority(3, 0), 2);
    }

    /** Messages count as 1000 bytes, so they take most of the line rate of node 2. */
    private static void assertSlowLinkLatency(final int perSecond, final QuorumRule rule, final double ratio) {
        final List<Long> p90 = new ArrayList<>();
        for (final int[] corosyncNodes : new int[][] {{1, 2, 3}, {}}) {
            try (ScriptedRing cluster = ring(3, 100, corosyncNodes)) {
                cluster.nodes.forEach(node -> node.ring.updateQuorumRule(rule));
                final AtomicLong busyUntilNs = new AtomicLong();
                cluster.queueingNs = (to, bytes) -> {
                    if (to.id != 2) {
                        return 0;
                    }
                    final long bits = 8L
                            * (42
                                    + bytes.length
                                    + (bytes[3] == TotemHeader.MCAST && !ScriptedRing.isSkip(bytes) ? 1000 : 0));
                    busyUntilNs.set(Math.max(busyUntilNs.get(), cluster.nowNs()) + bits * 1_000_000_000 / 64_000);
                    return busyUntilNs.get() - cluster.nowNs();
                };
                p90.add(Latencies.percentile(measure(cluster, perSecond).all, 90));
            }
        }
        assertTrue(p90.getLast() < ratio * p90.getFirst(), p90::toString);
    }

    @Test
    void shouldBackOffAndKeepTheTimeoutsWhenAMemberIsSilent() {
        try (ScriptedRing cluster = ring(3, 100)) {
            cluster.node(1).send(1);
            cluster.run(2);
            cluster.node(3).pause();
            final int from = cluster.wire.size();
            cluster.node(1).send(2);
            cluster.node(2).send(3);
            cluster.run(cluster.node(1).parameters.token() - 10);
            assertEquals(List.of(), cluster.node(1).gathers);
            assertTrue(cluster.wire.size() - from < 80, () -> "frames: " + (cluster.wire.size() - from));
            cluster.run(20);
            assertEquals(1, cluster.node(1).gathers.size());
        }
    }

    @Test
    void shouldKeepSendingWhileAMemberMissesEveryMessage() {
        try (ScriptedRing cluster = ring(3, 100)) {
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 3;
            for (int i = 0; i < 100; i++) {
                cluster.node(1).send(i);
                cluster.run(2);
            }
            assertEquals(100, cluster.node(2).events.size());
        }
    }

    @Test
    void shouldRequestALostTokenOnlyOnceAsRepresentativeOfAMixedRing() {
        try (ScriptedRing cluster = ring(2, 100, 2)) {
            cluster.loss = hop -> hop.from() == 2;
            cluster.wire.clear();
            cluster.node(1).send(1);
            cluster.run(1);
            cluster.node(1).send(2);
            cluster.run(1000);
            assertEquals(
                    1,
                    cluster.wire.stream()
                            .filter(sent -> sent.from() == 1 && sent.bytes()[3] == TotemHeader.HOLD_CANCEL)
                            .count());
        }
    }

    @Test
    void shouldRepeatALostJoinEarly() {
        try (ScriptedRing cluster = ring(3, 100)) {
            final long startNs = cluster.nowNs();
            cluster.loss = hop -> hop.type() == TotemHeader.JOIN && hop.timeNs() - startNs < 2000 * US;
            cluster.node(2).ring.forceGather();
            cluster.run(15);
            assertEquals(1, cluster.node(1).gathers.size());
            assertTrue(cluster.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        }
    }
}
