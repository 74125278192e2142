package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks every view that rings of Gatun nodes install under partial connectivity and loss. */
final class LinkStateTest {
    private static final int MINUTE = 60_000;
    /** Allowance for ring formation, and for a held token that is forwarded after the fault. */
    private static final int SLACK_MS = 100;

    static ScriptedRing ring(final int nodes, final RingSettings settings) {
        final ScriptedRing cluster = new ScriptedRing(nodes, settings);
        cluster.form(IntStream.rangeClosed(1, nodes).toArray());
        cluster.run(2000);
        cluster.nodes.forEach(node -> node.views.clear());
        return cluster;
    }

    static ScriptedRing ring(final int nodes) {
        return ring(nodes, new RingSettings());
    }

    static int timeoutMs(final ScriptedRing cluster) {
        return cluster.node(1).parameters.token() + cluster.node(1).parameters.consensus();
    }

    /** Drops everything on the given directions, written as {@code from-to}. */
    private static Predicate<ScriptedRing.Hop> cut(final String directions) {
        final Set<String> cut = Set.of(directions.split(" "));
        return hop -> cut.contains(hop.from() + "-" + hop.to().id);
    }

    private static List<Integer> ids(final String text) {
        return Arrays.stream(text.split(" ")).map(Integer::valueOf).toList();
    }

    private static void assertViews(final ScriptedRing cluster, final int nodeId, final String... expected) {
        assertEquals(
                Arrays.stream(expected).map(LinkStateTest::ids).toList(),
                cluster.node(nodeId).views.stream()
                        .map(ScriptedRing.View::members)
                        .toList(),
                "views of node " + nodeId);
    }

    private static void awaitOneRing(final ScriptedRing cluster, final int limitMs) {
        final int[] all = cluster.nodes.stream().mapToInt(node -> node.id).toArray();
        cluster.runUntil("one ring", limitMs, c -> c.nodes.stream().allMatch(node -> node.operational(all)));
    }

    @ParameterizedTest
    @CsvSource({
        "3, 3-1, 1 2",
        "3, 1-3 3-1, 1 2",
        "3, 1-2, 1 3",
        "3, 1-3 2-3, 1 2",
        "3, 1-2 1-3, 2 3",
        "4, 4-1 1-3, 2 3 4",
        "5, 3-2 3-4, 1 2 4 5",
        "5, 5-1 5-2, 1 2 3 4",
        "5, 1-4 4-1 1-5 5-1 2-4 4-2 2-5 5-2, 1 2 3",
        "5, 1-3 3-1 1-4 4-1 1-5 5-1, 2 3 4 5",
        "7, 1-2 3-4 5-6, 1 3 5 7"
    })
    void shouldInstallOneViewOfLargestCliqueAfterSameTimeoutAsCCorosync(
            final int nodes, final String cuts, final String winners) {
        for (int phaseMs = 0; phaseMs < 1200; phaseMs += 410) {
            try (ScriptedRing cluster = ring(nodes)) {
                cluster.run(phaseMs);
                final long cutNs = cluster.nowNs();
                final int holdMs = cluster.node(1).parameters.hold();
                cluster.loss = cut(cuts);
                cluster.run(MINUTE);
                ids(winners).forEach(id -> assertViews(cluster, id, winners));
                final long survivorsNs =
                        cluster.node(ids(winners).getFirst()).views.getFirst().timeNs();
                final long tookMs = (survivorsNs - cutNs) / ScriptedRing.MS;
                assertTrue(
                        tookMs >= timeoutMs(cluster) - holdMs - SLACK_MS && tookMs <= timeoutMs(cluster) + SLACK_MS,
                        "took " + tookMs);
                for (final ScriptedNode node : cluster.nodes) {
                    assertEquals(1, node.views.size(), node.views::toString);
                    assertTrue(node.views.getFirst().timeNs() - survivorsNs <= (holdMs + SLACK_MS) * ScriptedRing.MS);
                }
                cluster.loss = hop -> false;
                awaitOneRing(cluster, cluster.node(1).parameters.token());
            }
        }
    }

    /** A working ring tolerates the same outage, and C corosync restarts its consensus timeout when it fails node 2. */
    @ParameterizedTest
    @ValueSource(strings = {"1-3", "3-1", "1-3 3-1"})
    void shouldTolerateAnOutageThatBeginsWhileNodesWaitForASilentMember(final String directions) {
        for (int startMs = 4400; startMs < 7500; startMs += 800) {
            try (ScriptedRing cluster = ring(3)) {
                cluster.loss = cut("1-2 2-1 2-3 3-2");
                cluster.run(startMs);
                final Predicate<ScriptedRing.Hop> silentMember = cluster.loss;
                cluster.loss = silentMember.or(cut(directions));
                cluster.run(timeoutMs(cluster) - 2 * cluster.node(1).parameters.tokenRetransmit());
                cluster.loss = silentMember;
                cluster.run(MINUTE);
                assertViews(cluster, 1, "1 3");
                assertViews(cluster, 3, "1 3");
            }
        }
    }

    @Test
    void shouldTolerateAnOutageThatBeginsWhileASlowRingForms() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> hop.type() == TotemHeader.ORF_TOKEN;
            cluster.run(cluster.node(1).parameters.token() + 1500);
            cluster.loss = cut("1-3 3-1 2-3 3-2");
            cluster.run(timeoutMs(cluster) - 2 * cluster.node(1).parameters.tokenRetransmit());
            cluster.loss = hop -> false;
            cluster.run(MINUTE);
            cluster.nodes.forEach(node -> assertViews(cluster, node.id, "1 2 3"));
        }
    }

    /** Node 5 is cut off at any time around the moment at which the others notice that node 4 is silent. */
    @Test
    void shouldDropQuorumInTimeWhenTwoNodesAreCutOffWhileARingForms() {
        for (int delayMs = 800; delayMs < 1400; delayMs += 45) {
            try (ScriptedRing cluster = ring(5)) {
                cluster.loss = hop -> hop.type() == TotemHeader.ORF_TOKEN;
                cluster.run(cluster.node(1).parameters.token() + 1500);
                cluster.loss = hop -> hop.from() == 4 || hop.to().id == 4;
                cluster.run(delayMs);
                cluster.loss = hop -> hop.from() >= 4 || hop.to().id >= 4;
                cluster.runUntil("a ring of three", MINUTE, all -> all.node(1).operational(1, 2, 3));
                cluster.runUntil(
                        "node 5 alone",
                        cluster.node(1).parameters.hold(),
                        all -> all.node(5).operational(5));
            }
        }
    }

    @Test
    void shouldKeepAMinorityTogetherWhenASecondMemberFallsSilent() {
        for (int startMs = 4000; startMs < 7500; startMs += 800) {
            try (ScriptedRing cluster = ring(4)) {
                cluster.loss = hop -> hop.from() == 4 || hop.to().id == 4;
                cluster.run(startMs);
                cluster.loss = hop -> hop.from() >= 3 || hop.to().id >= 3;
                cluster.run(MINUTE);
                assertViews(cluster, 1, "1 2");
            }
        }
    }

    @Test
    void shouldChooseTheCliqueWithMoreVotesOverTheOneWithMoreNodes() {
        try (ScriptedRing cluster = ring(4, new RingSettings().withVotes(4, 3))) {
            cluster.loss = cut("4-1 4-2");
            cluster.run(MINUTE);
            assertViews(cluster, 3, "3 4");
            assertViews(cluster, 1, "1 2");
        }
    }

    @ParameterizedTest
    @CsvSource({"lowest, 1, 4", "highest, 4, 1", "4 2, 4, 1"})
    void shouldMakeTheHalfThatLosesTheTieGiveUpFirst(final String tieBreaker, final int winner, final int loser) {
        for (int lastLinkFailsMs = 6500; lastLinkFailsMs < 10_000; lastLinkFailsMs += 400) {
            try (ScriptedRing cluster = ring(4, new RingSettings().withTieBreaker(tieBreaker))) {
                final Predicate<ScriptedRing.Hop> across = hop -> hop.from() <= 2 != hop.to().id <= 2;
                cluster.loss = across.and(cut("2-3 3-2").negate());
                cluster.run(lastLinkFailsMs);
                cluster.loss = across;
                cluster.run(MINUTE);
                assertViews(cluster, 1, "1 2");
                assertViews(cluster, 4, "3 4");
                final long overlapNs = cluster.node(loser).views.getFirst().timeNs()
                        - cluster.node(winner).views.getFirst().timeNs();
                assertTrue(overlapNs <= SLACK_MS * ScriptedRing.MS, lastLinkFailsMs + ": " + overlapNs + " ns");
            }
        }
    }

    @Test
    void shouldKeepARingWhoseTokenAvoidsTheDeadLink() {
        try (ScriptedRing cluster = ring(4)) {
            cluster.loss = cut("2-4 4-2");
            cluster.run(MINUTE);
            cluster.node(3).ring.forceGather();
            cluster.run(MINUTE);
            assertViews(cluster, 4, "1 2 3 4");
            assertEquals(List.of("2-4"), cluster.node(1).missingLinks);
            cluster.loss = hop -> false;
            cluster.run(MINUTE);
            assertEquals(List.of("2-4", ""), cluster.node(1).missingLinks);
        }
    }

    /** Replacing node 2 with node 1 would give the ring as many votes, and adding node 5 as well would give it more. */
    @Test
    void shouldNotSplitAMajorityForNodesThatArrive() {
        try (ScriptedRing cluster = new ScriptedRing(5, new RingSettings())) {
            cluster.loss = cut("1-2 2-1 5-2 2-5");
            cluster.form(2, 3, 4);
            cluster.nodes.forEach(node -> node.views.clear());
            cluster.form(1, 5);
            cluster.run(3 * MINUTE);
            assertTrue(
                    cluster.node(3).views.stream()
                            .allMatch(view -> view.members().equals(ids("2 3 4"))),
                    cluster.node(3).views::toString);
            assertTrue(cluster.node(3).operational(2, 3, 4) && cluster.node(1).operational(1, 5));
        }
    }

    /** Node 2 could replace node 1, whose probes stop for less than the token timeout. */
    @Test
    void shouldNotSplitAMajorityDuringAShortOutageOfAMember() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = cut("1-2 2-1");
            cluster.run(MINUTE);
            cluster.node(3).gathers.clear();
            cluster.loss = cut("1-2 2-1 1-3 3-1");
            cluster.run(2500);
            cluster.loss = cut("1-2 2-1");
            cluster.run(MINUTE);
            assertEquals(List.of(), cluster.node(3).gathers);
            assertViews(cluster, 3, "1 3");
        }
    }

    /** Each outage of link 1-3 changes the best clique, sooner than a consensus timeout after the last change. */
    @Test
    void shouldFormARingWhileTheBestCliqueAlternates() {
        for (int phaseMs = 0; phaseMs < 6000; phaseMs += 500) {
            try (ScriptedRing cluster = ring(3)) {
                final long startNs = cluster.nowNs() - phaseMs * ScriptedRing.MS;
                cluster.loss = cut("1-2 2-1")
                        .or(cut("1-3").and(hop -> (hop.timeNs() - startNs) / ScriptedRing.MS % 6000 < 2500));
                cluster.runUntil(
                        "a ring",
                        timeoutMs(cluster) + 4000,
                        all -> !all.node(3).views.isEmpty());
                assertEquals(2, cluster.node(3).views.getFirst().members().size());
            }
        }
    }

    @Test
    void shouldSplitAMinorityForAMajority() {
        try (ScriptedRing cluster = ring(5)) {
            cluster.node(5).kill();
            cluster.loss = hop -> hop.from() <= 2 != hop.to().id <= 2;
            cluster.run(MINUTE / 4);
            cluster.loss = cut("1-3 1-4 3-1 4-1");
            cluster.run(MINUTE);
            assertViews(cluster, 3, "3 4", "2 3 4");
            assertViews(cluster, 1, "1 2", "1");
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 50", "3, 3, 90", "5, 3, 50", "5, 1, 40"})
    void shouldExcludeLossyNodePermanently(final int nodes, final int lossy, final int percent) {
        try (ScriptedRing cluster = ring(nodes)) {
            final Random random = new Random(percent);
            cluster.loss = hop -> (hop.from() == lossy || hop.to().id == lossy) && random.nextInt(100) < percent;
            final List<Integer> healthy = IntStream.rangeClosed(1, nodes)
                    .filter(id -> id != lossy)
                    .boxed()
                    .toList();
            final ScriptedNode observer = cluster.node(healthy.getFirst());
            cluster.runUntil("the exclusion", 10 * MINUTE, all -> observer.ring.members().length == healthy.size());
            final int views = observer.views.size();
            cluster.run(5 * MINUTE);
            assertEquals(views, observer.views.size(), observer.views::toString);
            assertTrue(observer.views.stream().allMatch(view -> view.members().containsAll(healthy)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 25, 40})
    void shouldExcludeNoNodeUnderUniformLoss(final int percent) {
        try (ScriptedRing cluster = ring(4)) {
            final Random random = new Random(percent);
            cluster.loss = hop -> random.nextInt(100) < percent;
            for (int i = 0; i < 30; i++) {
                cluster.node(1 + i % 4).ring.forceGather();
                cluster.run(MINUTE / 3);
            }
            for (final ScriptedNode node : cluster.nodes) {
                assertTrue(
                        !node.views.isEmpty()
                                && node.views.stream()
                                        .allMatch(view -> view.members().size() == 4),
                        node.views::toString);
            }
        }
    }

    /**
     * Node 2 follows C corosync's rules and would gather for any frame from the node that cannot receive, so that node
     * must stay silent.
     */
    @Test
    void shouldNotDisturbOthersWhileUnableToReceive() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(2).capabilities.clear();
            cluster.form(1, 2, 3);
            cluster.loss = hop -> hop.to().id == 3;
            cluster.run(MINUTE / 3);
            cluster.node(2).gathers.clear();
            cluster.node(3).send(1);
            cluster.run(3 * MINUTE);
            assertEquals(List.of(), cluster.node(2).gathers);
            assertTrue(cluster.node(2).operational(1, 2) && cluster.node(3).operational(3));
            cluster.loss = hop -> false;
            awaitOneRing(cluster, 1000);
        }
    }

    @Test
    void shouldKeepTheSynchronisationOfASingletonRingOffTheNetwork() {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            final ScriptedNode node = cluster.node(1);
            node.start();
            // Until the first ring is synchronised, messages go into the synchronisation queue.
            node.holdsSynchronisation = true;
            node.send(1);
            cluster.run(100);
            assertTrue(node.takeEvents().contains("1:1"));
            assertEquals(List.of(), cluster.sent(0, TotemHeader.MCAST));
            node.completeSynchronisation();
            node.send(2);
            cluster.run(100);
            assertEquals(1, cluster.sent(0, TotemHeader.MCAST).size());
        }
    }

    @Test
    void shouldMergeIsolatedNodesAfterProbingHasEnded() {
        try (ScriptedRing cluster = ring(2)) {
            cluster.loss = hop -> true;
            cluster.run(3 * MINUTE);
            cluster.loss = hop -> false;
            awaitOneRing(cluster, 1500);
        }
    }

    @Test
    void shouldStopProbingOnceTheRingIsHealthy() {
        try (ScriptedRing cluster = ring(3)) {
            assertEquals(List.of(), cluster.sent(0, TotemHeader.HOLD_CANCEL));
            cluster.node(1).ring.forceGather();
            cluster.run(2 * MINUTE);
            final int from = cluster.wire.size();
            assertTrue(cluster.sent(0, TotemHeader.HOLD_CANCEL).size() > 100);
            cluster.run(MINUTE);
            assertEquals(List.of(), cluster.sent(from, TotemHeader.HOLD_CANCEL));
        }
    }

    /** Probes would take capacity from a slow link although no token was lost. */
    @ParameterizedTest
    @CsvSource({"300, false", "2500, true"})
    void shouldProbeOnlyDuringALongGatherAndSoonAfter(final int gatherMs, final boolean probes) {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            cluster.loss = hop -> hop.type() == TotemHeader.JOIN && hop.to().id == 3;
            cluster.node(3).start();
            final int start = cluster.wire.size();
            cluster.run(gatherMs);
            assertEquals(probes, cluster.sent(start, TotemHeader.HOLD_CANCEL).size() > 3);
            cluster.loss = hop -> false;
            awaitOneRing(cluster, 1000);
            cluster.run(1500);
            final int from = cluster.wire.size();
            cluster.run(MINUTE);
            assertEquals(List.of(), cluster.sent(from, TotemHeader.HOLD_CANCEL));
        }
    }

    /** A cold JVM needs about 100 ms for its first ring. A probe would make the others rate its links before a merge. */
    @Test
    void shouldNotProbeBecauseTheFirstRingIsSlow() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            cluster.run(MINUTE);
            final int from = cluster.wire.size();
            final ScriptedNode node = cluster.node(3);
            node.start();
            node.pause();
            cluster.run(100);
            node.resumeTimersFirst();
            awaitOneRing(cluster, 1000);
            assertEquals(List.of(), cluster.sent(from, TotemHeader.HOLD_CANCEL));
        }
    }

    @Test
    void shouldGiveEachOutageItsOwnTimeout() {
        try (ScriptedRing cluster = ring(5)) {
            cluster.node(5).kill();
            cluster.run(timeoutMs(cluster) - 2500);
            cluster.loss = hop -> hop.from() == 2 || hop.to().id == 2;
            cluster.run(cluster.node(1).parameters.token());
            cluster.loss = hop -> false;
            cluster.run(MINUTE);
            assertViews(cluster, 2, "1 2 3 4");
        }
    }

    /** The node with most votes has a dead link, and then fails altogether. */
    @ParameterizedTest
    @CsvSource({"1, 1500", "3, 5500"})
    void shouldNotRestartTheTimeoutForANodeThatFailsDuringTheGather(final int votes, final int failsAfterMs) {
        try (ScriptedRing cluster = ring(3, RingSettings.ofThreeNodes().withVotes(2, votes))) {
            cluster.loss = cut("1-2 2-1");
            cluster.run(failsAfterMs);
            cluster.node(2).pause();
            cluster.runUntil(
                    "a ring of two",
                    Math.max(
                                    timeoutMs(cluster) - failsAfterMs,
                                    cluster.node(1).parameters.consensus())
                            + SLACK_MS,
                    all -> all.node(1).operational(1, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEvictNoNodeWhenAllWerePaused(final boolean duringGather) {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> duringGather;
            cluster.run(cluster.node(1).parameters.token() + 500);
            cluster.nodes.forEach(ScriptedNode::pause);
            cluster.run(MINUTE);
            cluster.loss = hop -> false;
            for (final ScriptedNode node : cluster.nodes) {
                node.resumeTimersFirst();
                cluster.run(duringGather ? 50 : 500);
            }
            cluster.run(MINUTE);
            assertViews(cluster, 1, "1 2 3");
        }
    }

    /** By C corosync's rules, node 2 would not follow the votes. */
    @Test
    void shouldNotFallBackToCorosyncRulesAfterPauseDuringGather() {
        try (ScriptedRing cluster = ring(3, new RingSettings().withVotes(3, 2))) {
            cluster.loss = hop -> true;
            cluster.run(cluster.node(1).parameters.token() + 500);
            cluster.nodes.forEach(ScriptedNode::pause);
            cluster.run(MINUTE);
            cluster.loss = cut("1-3 3-1");
            cluster.nodes.forEach(node -> node.resumeTimersFirst());
            cluster.run(MINUTE);
            assertViews(cluster, 2, "2 3");
        }
    }

    private static void assertFencingOrder(
            final ScriptedRing cluster, final int victim, final int survivor, final int skewMs) {
        cluster.runUntil(
                "two rings",
                10 * MINUTE,
                all -> all.node(victim).operational(victim)
                        && all.node(survivor).ring.members().length == all.nodes.size() - 1);
        final long overlapNs = cluster.node(victim).views.getLast().timeNs()
                - cluster.node(survivor).views.getLast().timeNs();
        assertTrue(overlapNs <= (skewMs + SLACK_MS) * ScriptedRing.MS, overlapNs + " ns");
    }

    @ParameterizedTest
    @ValueSource(ints = {2000, 5000, 7000, 7400, 7700, 8000})
    void shouldDropQuorumInTimeWhenLinksFailOneAfterTheOther(final int secondAfterMs) {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = cut("1-3 3-1");
            cluster.run(secondAfterMs);
            cluster.loss = cut("1-3 3-1 2-3 3-2");
            assertFencingOrder(cluster, 3, 1, cluster.node(1).parameters.hold());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 80, 90, 95, 98})
    void shouldDropQuorumInTimeUnderHeavyLoss(final int percent) {
        for (int seed = 0; seed < 10; seed++) {
            try (ScriptedRing cluster = ring(3)) {
                final Random random = new Random(seed * 7919L);
                cluster.loss = hop -> (hop.from() == 3 || hop.to().id == 3) && random.nextInt(100) < percent;
                // A stray probe from either peer counts as recent for a quarter of the consensus timeout.
                assertFencingOrder(cluster, 3, 1, cluster.node(1).parameters.consensus() / 2);
            }
        }
    }

    @Test
    void shouldNotKeepTheRingLongerForAPauseWhileCutOff() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            cluster.run(5000);
            cluster.node(3).pause();
            cluster.run(1500);
            cluster.node(3).resumeTimersFirst();
            cluster.runUntil(
                    "a ring of one",
                    timeoutMs(cluster) - 6500 + SLACK_MS,
                    all -> all.node(3).operational(3));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2000, 6000, 9000})
    void shouldNotProlongTheQuorumOfAMinorityForARestartInIt(final int restartMs) {
        try (ScriptedRing cluster = ring(5)) {
            cluster.loss = hop -> hop.from() <= 3 != hop.to().id <= 3;
            cluster.run(restartMs);
            cluster.node(5).kill();
            cluster.node(5).start();
            cluster.run(MINUTE);
            final long overlapNs = cluster.node(4).views.getFirst().timeNs()
                    - cluster.node(1).views.getFirst().timeNs();
            assertTrue(
                    overlapNs <= (cluster.node(1).parameters.hold() + SLACK_MS) * ScriptedRing.MS, overlapNs + " ns");
        }
    }

    @ParameterizedTest
    @CsvSource({"1-2 3-2, 500", "1-2 3-2, 5000", "2-1 2-3, 5000", "1-2 2-1 2-3 3-2, 5000"})
    void shouldAdmitAStartingNodeBeforeAFailedMemberIsExcluded(final String cuts, final int startMs) {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(3).leave();
            cluster.run(200);
            cluster.loss = cut(cuts);
            cluster.run(startMs);
            cluster.node(3).start();
            cluster.run(MINUTE);
            assertViews(cluster, 1, "1 2", "1 3");
        }
    }

    @Test
    void shouldDropQuorumInTimeWhileCutOffAndStarvedOfCpu() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            cluster.run(cluster.node(1).parameters.token() + 200);
            stall(cluster, 3, 1300, 80, cluster.node(1).parameters.consensus() + 2 * 1380);
            assertViews(cluster, 3, "3");
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1 2", "4, 1 2 3", "5, 1 2 3 4"})
    void shouldKeepAStallingNodeWhenAnotherFails(final int nodes, final String survivors) {
        try (ScriptedRing cluster = ring(nodes)) {
            cluster.loss = hop -> hop.from() == nodes || hop.to().id == nodes;
            stall(cluster, 2, 1300, 60, MINUTE);
            cluster.run(MINUTE);
            assertTrue(cluster.node(1)
                    .operational(ids(survivors).stream().mapToInt(id -> id).toArray()));
            cluster.node(1).views.forEach(view -> assertEquals(ids(survivors), view.members()));
        }
    }

    /** Pauses a node repeatedly, as swapping or a CPU quota does. */
    private static void stall(
            final ScriptedRing cluster, final int nodeId, final int pauseMs, final int runMs, final int totalMs) {
        for (int ms = 0; ms < totalMs; ms += pauseMs + runMs) {
            cluster.node(nodeId).pause();
            cluster.run(pauseMs);
            cluster.node(nodeId).resumeTimersFirst();
            cluster.run(runMs);
        }
    }

    @Test
    void shouldKeepTheSurvivorsTogetherWhenBothPauseDuringTheGather() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            cluster.run(cluster.node(1).parameters.token() + 1500);
            cluster.node(1).pause();
            cluster.node(2).pause();
            cluster.run(timeoutMs(cluster));
            cluster.node(1).resumeTimersFirst();
            cluster.run(2000);
            cluster.node(2).resumeTimersFirst();
            cluster.run(MINUTE);
            assertViews(cluster, 1, "1 2");
            assertViews(cluster, 2, "1 2");
        }
    }

    /** No two nodes have a good link, so nothing shows which one is at fault. */
    @ParameterizedTest
    @CsvSource({"2, 1, 60", "2, 2, 30", "3, 3, 40", "3, 1, 60"})
    void shouldNotSplitForUniformLossWhateverTheVotes(final int nodes, final int votes, final int percent) {
        try (ScriptedRing cluster = ring(nodes, new RingSettings().withVotes(1, votes))) {
            final Random random = new Random(percent);
            cluster.loss = hop -> random.nextInt(100) < percent;
            for (int i = 0; i < 10; i++) {
                cluster.node(1).ring.forceGather();
                cluster.run(MINUTE / 3);
            }
            cluster.nodes.forEach(node -> node.views.forEach(
                    view -> assertEquals(nodes, view.members().size())));
        }
    }

    /** The probes that arrived during the pause show that the majority has moved on. */
    @ParameterizedTest
    @CsvSource({
        "1, true, false",
        "2, true, false",
        "1, false, false",
        "3, false, false",
        "1, true, true",
        "2, true, true"
    })
    void shouldDropQuorumSoonOnResumingAfterAnEvictionIfItCannotMerge(
            final int paused, final boolean timersFirst, final boolean mixed) {
        try (ScriptedRing cluster = new ScriptedRing(4, new RingSettings())) {
            if (mixed) {
                cluster.node(4).capabilities.clear();
            }
            cluster.form(1, 2, 3, 4);
            cluster.run(2000);
            cluster.node(paused).pause();
            cluster.run(2 * timeoutMs(cluster));
            // The links of knet take some time to come up again.
            cluster.loss = hop -> hop.from() == paused || hop.to().id == paused;
            cluster.node(paused).resume(timersFirst);
            cluster.runUntil(
                    "a ring of one",
                    cluster.node(1).parameters.consensus() + 2 * SLACK_MS,
                    all -> all.node(paused).operational(paused));
            cluster.loss = hop -> false;
            awaitOneRing(cluster, 1500);
        }
    }

    /** With {@code two_node}, installing a singleton view would make the returning node fence the healthy one. */
    @Test
    void shouldRejoinAfterPauseWithoutSingletonView() {
        try (ScriptedRing cluster = ring(2)) {
            cluster.node(2).pause();
            cluster.run(2 * timeoutMs(cluster));
            cluster.node(2).resumeTimersFirst();
            awaitOneRing(cluster, 1000);
            assertViews(cluster, 2, "1 2");
        }
    }

    /** Node 1 is paused while the nodes probe. It resumes just before the timeout, but reaches only node 3 yet. */
    @Test
    void shouldPreferAHealthyNodeToOneThatHasJustResumed() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(1).ring.forceGather();
            cluster.run(3000);
            cluster.nodes.forEach(node -> node.views.clear());
            cluster.loss = cut("1-2 2-1");
            cluster.node(1).pause();
            cluster.run(timeoutMs(cluster) - 1000);
            cluster.node(1).resumeFramesFirst();
            cluster.run(3000);
            assertEquals(List.of(2, 3), cluster.node(2).views.getFirst().members());
        }
    }

    /** A node that is kept out although its links work may be the one that the ring needs for quorum. */
    @Test
    void shouldReadmitRepeatedlyEvictedNodeImmediately() {
        try (ScriptedRing cluster = ring(3)) {
            for (int i = 0; i < 7; i++) {
                cluster.loss = cut("1-3 3-1");
                cluster.run(timeoutMs(cluster) + 1000);
                assertTrue(cluster.node(3).operational(3));
                cluster.loss = hop -> false;
                awaitOneRing(cluster, 1500);
            }
        }
    }

    /** The multicasts of one node are lost, as with a broken IGMP snooper. It is the others that fail to receive. */
    @ParameterizedTest
    @CsvSource({"3, 1 2", "1, 2 3", "2, 1 3"})
    void shouldExcludeTheSenderWhoseMulticastsNoNodeReceives(final int sender, final String others) {
        try (ScriptedRing cluster = ring(3, RingSettings.ofThreeNodes().with("fail_recv_const", 60))) {
            cluster.loss = hop -> hop.from() == sender
                    && hop.type() != TotemHeader.ORF_TOKEN
                    && hop.type() != TotemHeader.COMMIT_TOKEN;
            cluster.node(sender).send(1);
            cluster.run(2 * MINUTE);
            ids(others).forEach(id -> assertViews(cluster, id, others));
            assertViews(cluster, sender, Integer.toString(sender));
        }
    }

    /** The period of the pause detector is a fifth of the token timeout, and so longer than this consensus timeout. */
    @Test
    void shouldExcludeASilentMemberInTimeWithAVeryShortConsensusTimeout() {
        try (ScriptedRing cluster =
                ring(3, RingSettings.ofThreeNodes().with("token", 10_000).with("consensus", 1000))) {
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            cluster.runUntil(
                    "a ring of two",
                    timeoutMs(cluster) + SLACK_MS,
                    all -> all.node(1).operational(1, 2));
            assertViews(cluster, 1, "1 2");
        }
    }

    @Test
    void shouldDropQuorumBeforeTheEvictionAfterFailingToReceive() {
        try (ScriptedRing cluster = ring(3, RingSettings.ofThreeNodes().with("fail_recv_const", 60))) {
            cluster.loss = hop -> hop.to().id == 3 && hop.type() != TotemHeader.ORF_TOKEN;
            cluster.node(1).send(1);
            cluster.runUntil("a ring of two", MINUTE, all -> all.node(1).operational(1, 2));
            assertTrue(cluster.node(3).operational(3));
            cluster.run(MINUTE);
            assertViews(cluster, 1, "1 2");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2000, 4000, 6000})
    void shouldDropQuorumInTimeWhenOutboundFailsBeforeInbound(final int inboundFailsAfterMs) {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> hop.from() == 3;
            cluster.run(inboundFailsAfterMs);
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            assertFencingOrder(cluster, 3, 1, cluster.node(1).parameters.hold());
        }
    }

    @Test
    void shouldFallBackToCorosyncRulesWhenNodesDisagreeAboutVotes() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(3).settings = RingSettings.ofThreeNodes().withVotes(3, 2);
            cluster.form(1, 2, 3);
            cluster.loss = cut("1-3 3-1");
            cluster.run(MINUTE);
            assertTrue(cluster.nodes.stream().anyMatch(node -> node.gathers.contains(GatherReason.CONSENSUS_TIMEOUT)));
            cluster.loss = hop -> false;
            awaitOneRing(cluster, MINUTE);
        }
    }

    @Test
    void shouldExcludeAndReportANodeIdThatTwoHostsUse() {
        try (ScriptedRing cluster =
                new ScriptedRing(4, RingSettings.ofThreeNodes().withVotes(4, 0))) {
            cluster.form(1, 2, 3);
            cluster.node(4).identity = 3;
            cluster.node(4).start();
            cluster.run(MINUTE);
            assertEquals(List.of(3), cluster.node(1).duplicates);
            cluster.node(1).gathers.clear();
            cluster.run(3 * MINUTE);
            assertEquals(List.of(), cluster.node(1).gathers);
            assertTrue(cluster.node(1).views.stream()
                    .skip(1)
                    .allMatch(view -> view.members().containsAll(ids("1 2"))));
        }
    }

    /** Over knet, only the pings of the host that ARP does not select arrive. */
    @Test
    void shouldKeepOutANodeWhileTheTransportReportsItAsADuplicate() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(1).ring.forceGather();
            for (int second = 0; second < 120; second++) {
                cluster.node(1).ring.onDuplicate(3, cluster.node(1).nowNs());
                cluster.node(2).ring.onDuplicate(3, cluster.node(2).nowNs());
                cluster.run(1000);
                if (second == 20) {
                    cluster.node(1).gathers.clear();
                }
            }
            assertEquals(List.of(), cluster.node(1).gathers);
            assertEquals(ids("1 2"), cluster.node(1).views.getLast().members());
            awaitOneRing(cluster, 2 * timeoutMs(cluster));
        }
    }

    @Test
    void shouldNotKeepQuorumWhileWaitingForANewNodeThatFellSilent() {
        try (ScriptedRing cluster = new ScriptedRing(3, new RingSettings())) {
            cluster.form(1, 2);
            cluster.run(20_000);
            cluster.loss = cut("1-2 2-1 1-3 3-1");
            cluster.run(6000);
            cluster.node(3).start();
            cluster.run(600);
            cluster.loss = cut("1-2 2-1 2-3 3-2");
            cluster.runUntil("a quorate ring", MINUTE, all -> all.node(1).operational(1, 3));
            cluster.runUntil("a ring of one", 1000, all -> all.node(2).operational(2));
        }
    }

    @Test
    void shouldEvictNobodyAfterTwoPausesOfAllNodesInOneGather() {
        try (ScriptedRing cluster = ring(2)) {
            cluster.loss = hop -> hop.type() == TotemHeader.ORF_TOKEN || hop.type() == TotemHeader.JOIN;
            cluster.run(cluster.node(1).parameters.token() + 1000);
            cluster.nodes.forEach(ScriptedNode::pause);
            cluster.run(10_000);
            cluster.loss = hop -> false;
            cluster.node(1).resumeTimersFirst();
            cluster.run(30);
            cluster.node(1).pause();
            cluster.run(10_000);
            cluster.node(1).resumeTimersFirst();
            cluster.run(50);
            cluster.node(2).resumeTimersFirst();
            cluster.run(MINUTE);
            assertViews(cluster, 1, "1 2");
        }
    }

    @Test
    void shouldIgnoreQueuedJoinsOfAPartitionWithoutAMajority() {
        try (ScriptedRing cluster = new ScriptedRing(4, new RingSettings())) {
            cluster.node(4).capabilities.clear();
            cluster.form(1, 2, 3, 4);
            cluster.run(2000);
            cluster.node(1).views.clear();
            cluster.node(1).pause();
            cluster.node(2).pause();
            cluster.run(20_000);
            cluster.node(1).resumeTimersFirst();
            cluster.node(2).resumeTimersFirst();
            cluster.run(MINUTE);
            assertViews(cluster, 1, "1 2 3 4");
        }
    }

    /** A virtual machine that is restored from a snapshot repeats sequence numbers. */
    @Test
    void shouldForgetAnAdvertisementWithAHigherSequenceNumber() {
        try (ScriptedRing cluster = ring(4)) {
            cluster.loss = hop -> true;
            cluster.run(cluster.node(1).parameters.token() + 1000);
            cluster.loss = hop -> false;
            cluster.run(MINUTE / 2);
            final byte[] probe = cluster.wire.stream()
                    .filter(sent -> sent.from() == 3)
                    .map(ScriptedRing.Sent::bytes)
                    .filter(SlowFormationTest::isProbe)
                    .toList()
                    .getLast()
                    .clone();
            // The probe has 6 bytes before its advertisement, which starts with the origin and the incarnation.
            final int sequenceOffset = ExtensionEnvelope.BODY + 6 + 2 * Integer.BYTES;
            probe[sequenceOffset + 2]++;
            List.of(1, 2, 4).forEach(id -> cluster.node(id).inject(probe));
            cluster.run(2 * MINUTE);
            cluster.node(1).views.clear();
            cluster.loss = cut("1-2 2-1");
            cluster.run(MINUTE);
            assertViews(cluster, 1, "1 3 4");
        }
    }

    @Test
    void shouldNotMistakeRestartsForDuplicateNode() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(1).ring.forceGather();
            for (int i = 0; i < 20; i++) {
                cluster.node(3).kill();
                cluster.node(3).start();
                cluster.run(700);
            }
            assertEquals(List.of(), cluster.node(1).duplicates);
            awaitOneRing(cluster, 1000);
        }
    }

    @Test
    void shouldConvergeUnderArbitraryLinkFailures() {
        for (int seed = 0; seed < Integer.getInteger("gatun.seeds", 12); seed++) {
            final Random random = new Random(seed * 104_729L);
            final int nodes = 3 + random.nextInt(5);
            try (ScriptedRing cluster = ring(nodes)) {
                cluster.recording = false;
                for (int step = random.nextInt(6); step >= 0; step--) {
                    final double density = random.nextDouble() / 3;
                    final boolean[][] cut = new boolean[nodes + 1][nodes + 1];
                    for (final boolean[] row : cut) {
                        IntStream.range(0, row.length).forEach(to -> row[to] = random.nextDouble() < density);
                    }
                    cluster.loss = hop -> cut[hop.from()][hop.to().id];
                    cluster.run(random.nextInt(2 * timeoutMs(cluster)));
                }
                cluster.run(2 * MINUTE);
                cluster.nodes.forEach(node -> node.gathers.clear());
                cluster.run(MINUTE);
                for (final ScriptedNode node : cluster.nodes) {
                    assertEquals(List.of(), node.gathers, "seed " + seed + ": " + cluster.nodes);
                    assertEquals(RingState.OPERATIONAL, node.ring.state(), "seed " + seed);
                }
                cluster.loss = hop -> false;
                awaitOneRing(cluster, MINUTE);
            }
        }
    }
}
