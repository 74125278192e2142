package org.gatun.engine.totem.srp;

import static org.gatun.engine.totem.QuorumRule.Outcome.LOST;
import static org.gatun.engine.totem.QuorumRule.Outcome.UNCHANGED;
import static org.gatun.engine.totem.srp.LinkStateTest.timeoutMs;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a minority gives up its quorum on time whatever keeps it from forming a ring, and a majority does not. */
final class FencingDeadlineTest {
    private static final Predicate<ScriptedRing.Hop> NODES_1_AND_2_CUT_OFF = hop -> hop.from() <= 2 != hop.to().id <= 2;

    /** One vote for each node, and some for a quorum device. */
    record Majority(int nodes, int deviceVotes) implements QuorumRule {
        @Override
        public Outcome apply(final int[] partition) {
            if (2 * partition.length > nodes + deviceVotes) {
                return Outcome.UNCHANGED;
            }
            return 2 * partition.length + deviceVotes > nodes ? Outcome.DEVICE_DECIDES : Outcome.LOST;
        }

        @Override
        public long quorumVotes() {
            return (nodes + deviceVotes) / 2 + 1;
        }

        @Override
        public boolean hasDevice() {
            return deviceVotes > 0;
        }
    }

    /** Returns a ring whose token has just made a rotation. Its last node runs C corosync if it is mixed. */
    private static ScriptedRing busyRing(final int nodes, final int deviceVotes, final boolean mixed) {
        final ScriptedRing cluster = new ScriptedRing(nodes, new RingSettings());
        if (mixed) {
            cluster.node(nodes).capabilities.clear();
        }
        for (int id = 1; id <= nodes; id++) {
            cluster.form(id);
            cluster.node(id).ring.updateQuorumRule(new Majority(nodes, deviceVotes));
        }
        cluster.nodes.forEach(node -> node.views.clear());
        cluster.node(1).send(1);
        cluster.run(2);
        return cluster;
    }

    private static ScriptedRing busyRing(final int nodes, final int deviceVotes) {
        return busyRing(nodes, deviceVotes, /* mixed= */ false);
    }

    private static ScriptedRing busyMixedRing(final int nodes, final int deviceVotes) {
        return busyRing(nodes, deviceVotes, /* mixed= */ true);
    }

    private static int deadlineMs(final ScriptedRing cluster) {
        return timeoutMs(cluster) + cluster.node(1).parameters.consensus();
    }

    private static boolean hasExpired(final ScriptedNode node) {
        return node.gathers.contains(GatherReason.FENCING_DEADLINE);
    }

    private static void assertContinuesAloneAtTheDeadline(final ScriptedRing cluster) {
        cluster.run(deadlineMs(cluster) - 5);
        assertFalse(hasExpired(cluster.node(1)));
        cluster.run(10);
        assertTrue(cluster.node(1).operational(1), cluster.nodes::toString);
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, true", "false, false", "true, false"})
    void shouldContinueAloneWhenEveryCommitOrRecoveryIsAborted(final boolean mixed, final boolean inCommit) {
        try (ScriptedRing cluster = busyRing(5, 0, mixed)) {
            final int lost = inCommit ? TotemHeader.COMMIT_TOKEN : TotemHeader.ORF_TOKEN;
            cluster.loss = NODES_1_AND_2_CUT_OFF.or(hop -> hop.from() == 2 && hop.type() == lost);
            assertContinuesAloneAtTheDeadline(cluster);
            cluster.loss = hop -> false;
            cluster.runUntil(
                    "one ring", 3 * timeoutMs(cluster), all -> all.node(1).operational(1, 2, 3, 4, 5));
        }
    }

    /** The quorum is reported only when the synchronisation completes, and node 2 interrupts each one. */
    @Test
    void shouldReportARingOfItsOwnWhenEverySynchronisationIsInterrupted() {
        try (ScriptedRing cluster = busyRing(5, 0)) {
            final ScriptedNode node = cluster.node(1);
            node.holdsSynchronisation = true;
            cluster.loss = NODES_1_AND_2_CUT_OFF;
            cluster.run(timeoutMs(cluster) + 100);
            for (int ms = 0; ms < 3 * timeoutMs(cluster); ms += 100) {
                cluster.node(2).ring.forceGather();
                cluster.run(100);
                assertEquals(ms + 200 > node.parameters.consensus(), node.operational(1), "after " + ms + " ms");
            }
            node.holdsSynchronisation = false;
            node.completeSynchronisation();
            cluster.runUntil("the merge", timeoutMs(cluster), all -> node.operational(1, 2));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForASynchronisationOnlyWithAQuorumDevice(final boolean device) {
        try (ScriptedRing cluster = busyRing(4, device ? 1 : 0)) {
            cluster.node(1).holdsSynchronisation = true;
            cluster.loss = NODES_1_AND_2_CUT_OFF;
            cluster.run(3 * deadlineMs(cluster));
            assertEquals(device, cluster.node(1).operational(1, 2));
            cluster.node(2).ring.forceGather();
            cluster.run(100);
            assertTrue(cluster.node(1).operational(1));
        }
    }

    /** C corosync stalls too, but keeps its quorum. Giving it up would make every node fence itself. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheQuorumOnlyWhileAMajorityTriesToFormARing(final boolean mixed) {
        try (ScriptedRing cluster = busyRing(5, 0, mixed)) {
            final Predicate<ScriptedRing.Hop> tokens = hop ->
                    hop.from() == 2 && (hop.type() == TotemHeader.COMMIT_TOKEN || hop.type() == TotemHeader.ORF_TOKEN);
            cluster.loss = tokens;
            cluster.run(5 * deadlineMs(cluster));
            cluster.nodes.forEach(node -> assertEquals(List.of(), node.views));
            cluster.loss = tokens.or(NODES_1_AND_2_CUT_OFF);
            cluster.runUntil(
                    "a ring of one",
                    timeoutMs(cluster) + 100,
                    all -> all.node(1).operational(1));
        }
    }

    /**
     * Nodes 1 and 2 are cut off and cannot complete a ring.
     *
     * @param deadlines after how many times token + 2 consensus they give up, or 0 if they never do
     */
    @ParameterizedTest
    @CsvSource({"3, 0, 0", "4, 0, 1", "4, 1, 2", "3, 2, 2", "6, 1, 1"})
    void shouldWaitBeyondTheDeadlineOnlyIfThePartitionCanBeQuorate(
            final int nodes, final int deviceVotes, final int deadlines) {
        try (ScriptedRing cluster = busyRing(nodes, deviceVotes)) {
            cluster.loss = NODES_1_AND_2_CUT_OFF.or(hop -> hop.from() == 2 && hop.type() == TotemHeader.COMMIT_TOKEN);
            cluster.run((deadlines == 0 ? 4 : deadlines) * deadlineMs(cluster) - 5);
            assertFalse(hasExpired(cluster.node(1)));
            cluster.run(5 + cluster.node(1).parameters.join());
            assertEquals(deadlines > 0, hasExpired(cluster.node(1)));
        }
    }

    /** Pauses node 1 until the others have formed a ring without it. It will complete no synchronisation. */
    private static ScriptedNode evictNode1(final ScriptedRing cluster) {
        return evictNode1(cluster, 0);
    }

    private static ScriptedNode evictNode1(final ScriptedRing cluster, final int resumeAfterMs) {
        final ScriptedNode node = cluster.node(1);
        node.holdsSynchronisation = true;
        node.pause();
        final int[] others = IntStream.rangeClosed(2, cluster.nodes.size()).toArray();
        cluster.runUntil(
                "the eviction", 2 * timeoutMs(cluster), all -> all.node(2).operational(others));
        cluster.run(resumeAfterMs);
        node.resumeFramesFirst();
        return node;
    }

    /** The others may be fencing node 1. It merges with them, but the new ring does not synchronise. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueAloneOneConsensusTimeoutAfterLearningOfAnEviction(final boolean mixed) {
        try (ScriptedRing cluster = busyRing(3, 0, mixed)) {
            // Only the commit token tells node 1 of its eviction. The others admit it once they have stopped probing.
            cluster.loss = hop -> hop.to().id == 1 && SlowFormationTest.isProbe(hop.bytes());
            final ScriptedNode node = evictNode1(cluster, deadlineMs(cluster));
            cluster.runUntil(
                    "the merge", timeoutMs(cluster), all -> !node.views.isEmpty() && node.operational(1, 2, 3));
            assertFalse(hasExpired(node));
            cluster.runUntil("a ring of one", node.parameters.consensus() + 5, all -> hasExpired(node));
        }
    }

    /** The votes cannot tell this from a restart of node 2. The merged ring does not synchronise. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLearnOfAnEvictionOnceTheDeviceHasMadeTheOtherNodeQuorate(final boolean hasDeviceDecided) {
        try (ScriptedRing cluster = busyRing(2, 1)) {
            cluster.node(2).holdsSynchronisation = !hasDeviceDecided;
            final ScriptedNode node = evictNode1(cluster, 100);
            cluster.runUntil("the merge", timeoutMs(cluster), all -> !node.views.isEmpty() && node.operational(1, 2));
            assertFalse(hasExpired(node));
            cluster.run(node.parameters.consensus() + 5);
            assertEquals(hasDeviceDecided, hasExpired(node));
        }
    }

    /** Its probes would make the others wait for joins that it does not send. */
    @Test
    void shouldSendNoProbesUntilItHasReportedItsOwnRing() {
        try (ScriptedRing cluster = busyRing(3, 0)) {
            final ScriptedNode node = evictNode1(cluster);
            cluster.runUntil("a ring of one", 2 * deadlineMs(cluster), all -> node.operational(1));
            final int from = cluster.wire.size();
            cluster.run(deadlineMs(cluster));
            assertEquals(0, SlowFormationTest.probeTimes(cluster, from, 1).length);
        }
    }

    /** Node 1 would ignore the joins of a gather, and so only stall the others. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartNoGatherOfOthersUntilItHasReportedItsOwnRing(final boolean mixed) {
        try (ScriptedRing cluster = busyRing(3, 0, mixed)) {
            final ScriptedNode node = evictNode1(cluster);
            cluster.runUntil("a ring of one", 2 * deadlineMs(cluster), all -> node.operational(1));
            cluster.run(100);
            for (int ms = 0; ms < deadlineMs(cluster); ms += 100) {
                assertTrue(cluster.node(2).operational(2, 3), cluster.nodes::toString);
                cluster.run(100);
            }
        }
    }

    /** Nodes 1 and 2 have had the device's vote, in a ring with a higher number than that of nodes 3 and 4. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotMistakeAnEarlierQuorumOfOtherNodesForAnEviction(final boolean node4Restarts) {
        try (ScriptedRing cluster = busyRing(4, 1)) {
            cluster.loss = NODES_1_AND_2_CUT_OFF;
            cluster.run(deadlineMs(cluster));
            cluster.node(1).ring.forceGather();
            cluster.run(1000);
            final ScriptedNode node = cluster.node(3);
            node.holdsSynchronisation = true;
            if (node4Restarts) {
                cluster.node(4).kill();
                cluster.node(4).start();
            }
            cluster.loss = hop -> false;
            cluster.runUntil("the merge", timeoutMs(cluster), all -> node.operational(1, 2, 3, 4));
            cluster.run(deadlineMs(cluster));
            assertFalse(hasExpired(node));
        }
    }

    /** Nodes 1 and 2 have installed a ring of their own, but have not reported its quorum, when the majority restarts. */
    @Test
    void shouldLearnOfAnEvictionFromNodesThatAreNoLongerMembers() {
        try (ScriptedRing cluster = busyRing(5, 0)) {
            final ScriptedNode node = cluster.node(1);
            node.holdsSynchronisation = true;
            IntStream.of(3, 4, 5).forEach(id -> cluster.node(id).leave());
            cluster.runUntil("a ring of two", 100, all -> node.operational(1, 2));
            cluster.loss = NODES_1_AND_2_CUT_OFF;
            IntStream.of(3, 4, 5).forEach(id -> cluster.node(id).start());
            cluster.runUntil("a ring of three", 100, all -> all.node(3).operational(3, 4, 5));
            // Each node now hears all others, but no merge completes, and no commit token shows the eviction.
            cluster.loss = hop -> hop.type() == TotemHeader.COMMIT_TOKEN;
            cluster.runUntil("a ring of one", 2 * node.parameters.consensus(), all -> hasExpired(node));
        }
    }

    /** Both sides install the same ring sequence number. The joins of the majority must not make node 1 wait for it. */
    @Test
    void shouldLearnOfAnEvictionFromARingWithTheSameNumber() {
        try (ScriptedRing cluster = busyRing(5, 0)) {
            final ScriptedNode node = cluster.node(1);
            node.holdsSynchronisation = true;
            cluster.loss = NODES_1_AND_2_CUT_OFF;
            cluster.run(timeoutMs(cluster) + 500);
            assertEquals(
                    node.ring.ringId().sequence(), cluster.node(3).ring.ringId().sequence());
            cluster.loss = hop -> hop.type() == TotemHeader.COMMIT_TOKEN;
            cluster.runUntil("a ring of one", node.parameters.consensus(), all -> hasExpired(node));
        }
    }

    /** The second consensus timeout would expire at the deadline. */
    @Test
    void shouldKeepAMixedMinorityTogetherThatLosesAnotherMember() {
        try (ScriptedRing cluster = busyMixedRing(5, 0)) {
            cluster.loss = hop -> hop.from() > 3 || hop.to().id > 3;
            cluster.run(cluster.node(1).parameters.token() + 200);
            cluster.loss = hop -> hop.from() > 2 || hop.to().id > 2;
            cluster.run(2 * cluster.node(1).parameters.consensus());
            for (int id = 1; id <= 2; id++) {
                assertEquals(
                        List.of(List.of(1, 2)),
                        cluster.node(id).views.stream()
                                .map(ScriptedRing.View::members)
                                .toList());
            }
        }
    }

    /** Early retransmissions would end the burst towards the C node first, which then sends only its slow commit token. */
    @Test
    void shouldNotSplitAMixedPairThatLosesTheSameBurstInEachDirection() {
        try (ScriptedRing cluster = new ScriptedRing(2, new RingSettings().with("token", 1000))) {
            cluster.node(1).capabilities.clear();
            cluster.form(1, 2);
            cluster.node(2).ring.updateQuorumRule(new Majority(2, 1));
            cluster.node(2).send(1);
            cluster.run(2000);
            cluster.nodes.forEach(node -> node.views.clear());
            final int[] packets = new int[3];
            cluster.loss = hop -> packets[hop.from()]++ < 20;
            cluster.node(2).send(2);
            cluster.run(10_000);
            cluster.nodes.forEach(node -> node.views.forEach(view -> assertEquals(List.of(1, 2), view.members())));
            assertTrue(cluster.node(1).events.contains("2:2"));
        }
    }

    /** In a {@code two_node} cluster each node is quorate alone, so the survivor may be fencing this one. */
    @Test
    void shouldReportAnEvictionEvenIfItIsQuorateAlone() {
        try (ScriptedRing cluster = busyRing(2, 0)) {
            cluster.node(1).ring.updateQuorumRule(partition -> partition.length > 0 ? UNCHANGED : LOST);
            final ScriptedNode node = evictNode1(cluster);
            cluster.runUntil("a ring of one", deadlineMs(cluster), all -> hasExpired(node));
        }
    }

    @Test
    void shouldIgnoreAnEvictionIfItHasNoQuorumToLose() {
        try (ScriptedRing cluster = busyRing(3, 0)) {
            cluster.node(1).ring.updateQuorumRule(QuorumRule.NONE);
            final ScriptedNode node = evictNode1(cluster);
            cluster.run(3 * deadlineMs(cluster));
            assertFalse(hasExpired(node));
        }
    }

    /** Only the probes tell node 1 of its eviction. */
    @ParameterizedTest
    @CsvSource({"3, 0, 1", "2, 1, 2"})
    void shouldContinueAloneAfterAnEvictionIfNoMergeCommits(
            final int nodes, final int deviceVotes, final int deadlines) {
        try (ScriptedRing cluster = busyRing(nodes, deviceVotes)) {
            final ScriptedNode node = evictNode1(cluster);
            cluster.loss = hop -> hop.type() == TotemHeader.COMMIT_TOKEN && hop.to().id == 1 && hop.from() != 1;
            cluster.runUntil("a ring of one", deadlines * deadlineMs(cluster) + 100, all -> node.operational(1));
        }
    }

    /** Nodes 2, 3 and 4 have evicted node 1, which hears only two of them. */
    @Test
    void shouldLearnOfAnEvictionFromAPartOfTheQuorum() {
        try (ScriptedRing cluster = busyRing(5, 0)) {
            final ScriptedNode node = cluster.node(1);
            final Predicate<ScriptedRing.Hop> node4CutOff = hop -> hop.from() == 4 || hop.to().id == 4;
            cluster.node(5).kill();
            cluster.run(3 * deadlineMs(cluster));
            node.holdsSynchronisation = true;
            node.pause();
            cluster.loss = hop -> hop.to().id == 1;
            cluster.runUntil(
                    "the eviction", 2 * timeoutMs(cluster), all -> all.node(2).operational(2, 3, 4));
            cluster.loss = cluster.loss.or(node4CutOff);
            // The others relay the advertisement of node 4 until it is silent.
            cluster.run(node.parameters.consensus() / 2);
            cluster.loss = node4CutOff;
            node.resumeFramesFirst();
            cluster.runUntil("a ring of one", node.parameters.consensus() * 9 / 8, all -> hasExpired(node));
        }
    }

    /** Both sides install rings with the same sequence number, and the minority merges before it has reported its own. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueAloneAfterAnEvictionAndAnUnreportedMinorityRing(final boolean mixed) {
        try (ScriptedRing cluster = busyRing(5, 0, mixed)) {
            final ScriptedNode node = cluster.node(1);
            node.holdsSynchronisation = true;
            cluster.node(2).holdsSynchronisation = true;
            cluster.loss = NODES_1_AND_2_CUT_OFF;
            cluster.runUntil(
                    "the split",
                    deadlineMs(cluster),
                    all -> node.operational(1, 2) && all.node(3).operational(3, 4, 5));
            cluster.loss = hop -> false;
            cluster.runUntil("a ring of one", node.parameters.consensus() + 100, all -> hasExpired(node));
        }
    }

    /** Node 2 restarts, and with three nodes node 3 fails too. The new ring takes long to synchronise. */
    @ParameterizedTest
    @CsvSource({"3, 0, false", "3, 0, true", "2, 1, false", "2, 1, true"})
    void shouldNotMistakeARestartForAnEviction(final int nodes, final int deviceVotes, final boolean mixed) {
        try (ScriptedRing cluster = busyRing(nodes, deviceVotes, mixed)) {
            final ScriptedNode node = cluster.node(1);
            node.holdsSynchronisation = true;
            cluster.nodes.stream().skip(1).forEach(ScriptedNode::kill);
            cluster.run(500);
            cluster.node(2).start();
            cluster.run(3 * deadlineMs(cluster));
            assertFalse(hasExpired(node));
            assertTrue(node.operational(1, 2));
        }
    }

    /** Lets node 1 send a message that no other node receives. All frames are lost from then on. */
    private static void sendUnconfirmed(final ScriptedRing cluster) {
        cluster.run(200);
        cluster.loss = hop -> true;
        cluster.node(1).send(2);
        cluster.run(1);
    }

    private static void pauseBehindACut(final ScriptedRing cluster, final int... ids) {
        IntStream.of(ids).forEach(id -> cluster.node(id).pause());
        cluster.loss = hop -> IntStream.of(ids).anyMatch(id -> hop.from() == id || hop.to().id == id);
    }

    /** Heals the network, resumes nodes, and returns whether node 1 reports a loss of quorum before that of the merged ring. */
    private static boolean reportsLoss(final ScriptedRing cluster, final int[] merged, final int... resumed) {
        final ScriptedNode node = cluster.node(1);
        cluster.loss = hop -> false;
        IntStream.of(resumed).forEach(id -> cluster.node(id).resumeFramesFirst());
        cluster.runUntil(
                "the merge",
                2 * deadlineMs(cluster),
                all -> !node.views.isEmpty() && node.operational(merged) && !node.isSynchronising);
        return node.hasContestedMessages
                || node.views.stream().anyMatch(view -> view.members().equals(List.of(1)));
    }

    /** Node 3 alone later makes a quorum with the nodes that it has evicted. */
    @Test
    void shouldReportTheLossWhenMergingWithAnyNodeThatHasEvictedIt() {
        try (ScriptedRing cluster = busyRing(5, 0)) {
            sendUnconfirmed(cluster);
            pauseBehindACut(cluster, 1, 2);
            cluster.runUntil(
                    "the eviction", deadlineMs(cluster), all -> all.node(3).operational(3, 4, 5));
            cluster.run(100);
            cluster.node(4).kill();
            cluster.node(5).kill();
            cluster.runUntil(
                    "a ring of one", deadlineMs(cluster), all -> all.node(3).operational(3));
            assertTrue(reportsLoss(cluster, new int[] {1, 2, 3}, 1, 2));
        }
    }

    /** Nodes 2 and 3 evict node 1 and crash. Node 2 returns, and as a C node cannot report that it has restarted. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheQuorumIfTheEvictorHasRestarted(final boolean asCorosync) {
        try (ScriptedRing cluster = busyRing(3, 0)) {
            sendUnconfirmed(cluster);
            pauseBehindACut(cluster, 1);
            cluster.run(deadlineMs(cluster));
            cluster.node(2).kill();
            cluster.node(3).kill();
            if (asCorosync) {
                cluster.node(2).capabilities.clear();
            }
            cluster.node(2).start();
            cluster.run(100);

            assertEquals(asCorosync, reportsLoss(cluster, new int[] {1, 2}, 1));
        }
    }

    /** Node 3 alone cannot have delivered anything. No clock decides that. */
    @ParameterizedTest
    @ValueSource(ints = {0, 40, 80})
    void shouldKeepTheQuorumWithARestartedNodeAfterAnyPause(final int percentOfTimeout) {
        try (ScriptedRing cluster = busyRing(3, 0)) {
            sendUnconfirmed(cluster);
            cluster.node(2).kill();
            cluster.node(3).kill();
            cluster.node(1).pause();
            cluster.run(timeoutMs(cluster) * percentOfTimeout / 100);
            cluster.node(2).start();

            assertFalse(reportsLoss(cluster, new int[] {1, 2}, 1));
        }
    }

    /** Nodes 2 and 3 have not formed a ring of their own, but they come without the message. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportTheLossIfAMergeInterruptsItsOwnRing(final boolean hasSent) {
        try (ScriptedRing cluster = busyRing(3, 0)) {
            final ScriptedNode node = cluster.node(1);
            node.holdsSynchronisation = true;
            if (hasSent) {
                sendUnconfirmed(cluster);
            }
            cluster.loss = hop -> true;
            cluster.node(2).pause();
            cluster.node(3).pause();
            cluster.runUntil("a ring of one", deadlineMs(cluster), all -> node.operational(1));
            node.views.clear();
            node.holdsSynchronisation = false;
            assertEquals(hasSent, reportsLoss(cluster, new int[] {1, 2, 3}, 2, 3));
        }
    }

    /** The others time out one by one. Two of three may have delivered more before that, but one of two cannot. */
    @ParameterizedTest
    @CsvSource({"2, false", "3, true"})
    void shouldReportTheLossOnlyIfTheDepartedMembersAreAQuorum(final int nodes, final boolean reports) {
        try (ScriptedRing cluster = busyRing(nodes, 0)) {
            sendUnconfirmed(cluster);
            cluster.node(1).pause();
            cluster.nodes.subList(1, nodes).forEach(node -> node.ring.updateQuorumRule(QuorumRule.NONE));
            cluster.run(3 * deadlineMs(cluster));
            assertEquals(
                    reports,
                    reportsLoss(cluster, IntStream.rangeClosed(1, nodes).toArray(), 1));
        }
    }

    /** Neither node is a quorum, but their clients must not both complete a write that the other lacks. */
    @Test
    void shouldYieldToANodeThatComesStraightFromTheSameRing() {
        try (ScriptedRing cluster = busyRing(2, 0)) {
            final ScriptedNode node = cluster.node(1);
            node.holdsSynchronisation = true;
            sendUnconfirmed(cluster);
            cluster.node(2).pause();
            cluster.runUntil("a ring of one", deadlineMs(cluster), all -> node.operational(1));
            node.views.clear();
            node.holdsSynchronisation = false;
            assertTrue(reportsLoss(cluster, new int[] {1, 2}, 2));
        }
    }

    /** A ring of node 1 alone would compete with node 2 for the device's vote. */
    @Test
    void shouldMergeAtOnceWithAQuorumDevice() {
        try (ScriptedRing cluster = busyRing(2, 1)) {
            sendUnconfirmed(cluster);
            pauseBehindACut(cluster, 1);
            cluster.runUntil(
                    "the eviction", deadlineMs(cluster), all -> all.node(2).operational(2));
            cluster.run(100);
            assertFalse(reportsLoss(cluster, new int[] {1, 2}, 1));
            cluster.run(100);
            assertTrue(cluster.node(2).events.contains("1:2"));
        }
    }

    /** An administrator has made node 3 quorate alone, while nodes 1 and 2 were suspended. */
    @Test
    void shouldMergeAtOnceIfAQuorumHasStayedWithIt() {
        try (ScriptedRing cluster = busyRing(3, 0)) {
            sendUnconfirmed(cluster);
            pauseBehindACut(cluster, 1, 2);
            cluster.run(deadlineMs(cluster));
            cluster.node(3).ring.updateQuorumRule(new Majority(1, 0));
            assertFalse(reportsLoss(cluster, new int[] {1, 2, 3}, 1, 2));
            assertEquals(-1, cluster.node(1).firstHeldEvent);
        }
    }

    /** As in C corosync, the representative passes a held token on, and sends when it returns. */
    @Test
    void shouldSendNothingWithAHeldTokenInAMixedRing() {
        try (ScriptedRing cluster = busyMixedRing(3, 0)) {
            cluster.run(200);
            final int from = cluster.wire.size();
            sendUnconfirmed(cluster);
            assertEquals(List.of(), cluster.sent(from, TotemHeader.MCAST));
        }
    }

    @Test
    void shouldKeepTheQuorumWhenAllHostsAreSuspendedAcrossTheDeadline() {
        try (ScriptedRing cluster = busyRing(3, 0)) {
            cluster.loss = hop -> true;
            cluster.run(cluster.node(1).parameters.token() + 100);
            cluster.nodes.forEach(ScriptedNode::pause);
            cluster.run(2 * deadlineMs(cluster));
            cluster.loss = hop -> false;
            cluster.nodes.forEach(node -> node.resumeTimersFirst());
            cluster.run(deadlineMs(cluster));
            cluster.nodes.forEach(node -> assertEquals(
                    List.of(List.of(1, 2, 3)),
                    node.views.stream().map(ScriptedRing.View::members).toList()));
        }
    }

    /** Link state alone would try forever: it sees no fault, and each attempt ends in the commit state. */
    @Test
    void shouldNotRestartTheLinkStateTimeoutWhenACommitIsAborted() {
        try (ScriptedRing cluster = busyRing(3, 0)) {
            cluster.loss = hop -> hop.type() == TotemHeader.COMMIT_TOKEN || hop.type() == TotemHeader.ORF_TOKEN;
            cluster.run(2 * cluster.node(1).parameters.token() + 2 * timeoutMs(cluster));
            assertEquals(0, cluster.sent(0, TotemHeader.JOIN).getLast().join().capabilities);
        }
    }
}
