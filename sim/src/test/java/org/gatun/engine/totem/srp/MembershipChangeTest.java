package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rings that form after nodes crash, leave, are partitioned or are paused. The expected times assume three
 * nodes with default settings.
 */
final class MembershipChangeTest {
    /** Maximum batching delay of a join that follows another. */
    private static final int JOIN_BATCH_MS = 1;

    private static ScriptedRing ring(final int count) {
        final ScriptedRing cluster = new ScriptedRing(count, RingSettings.ofThreeNodes()).withoutLinkState();
        for (int id = 1; id <= count; id++) {
            cluster.form(id);
        }
        cluster.run(3000);
        cluster.nodes.forEach(ScriptedNode::takeEvents);
        return cluster;
    }

    private static void runUntilTokenLeavesNode3(final ScriptedRing cluster) {
        final int from = cluster.wire.size();
        cluster.runUntil(
                "the token leaves node 3",
                700,
                all -> all.sent(from, TotemHeader.ORF_TOKEN).stream().anyMatch(sent -> sent.from() == 3));
    }

    /** Node 3 can send nothing and stops hearing node 2. The join that fails it arrives just before its own timeout. */
    @Test
    void shouldNotRestartTheWaitForSilentNodesWhenFailedByAPeer() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> hop.from() == 3;
            cluster.runUntil(
                    "a gather",
                    5000,
                    all -> all.node(1).ring.state() == RingState.GATHER
                            || all.node(2).ring.state() == RingState.GATHER);
            cluster.node(3).pause();
            cluster.run(20);
            cluster.node(3).resumeTimersFirst();
            cluster.run(100);
            cluster.loss = hop -> hop.from() == 3 || hop.from() == 2 && hop.to().id == 3;
            cluster.runUntil("a ring of two", 5000, all -> all.node(1).operational(1, 2));
            cluster.runUntil("a ring of one", 200, all -> all.node(3).operational(3));
        }
    }

    /** Node 1 hears both others agree, but its commit token never reaches node 2. */
    @Test
    void shouldAbandonTheCommitWhenFailedByAMember() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> hop.from() == 1 && hop.to().id == 2;
            cluster.runUntil("a ring of two", 10_000, all -> all.node(2).operational(2, 3));
            cluster.runUntil("a ring of one", 200, all -> all.node(1).operational(1));
        }
    }

    /** With {@code two_node}, the node that forms its own ring first fences the other. */
    @Test
    void shouldNotYieldEarlyIfTheOthersLackAMajority() {
        try (ScriptedRing cluster = ring(2)) {
            cluster.loss = hop -> hop.from() == 1;
            cluster.runUntil("node 2 alone", 10_000, all -> all.node(2).operational(2));
            cluster.run(cluster.node(1).parameters.token() / 2);
            assertArrayEquals(new int[] {1, 2}, cluster.node(1).ring.members());
        }
    }

    /** If node 1 proposed a ring without only node 2, the other nodes could copy that list and evict node 2. */
    @Test
    void shouldYieldAloneWhenFailedByAMemberDuringTheCommit() {
        try (ScriptedRing cluster = ring(4)) {
            cluster.loss = hop -> hop.from() == 1 && hop.to().id == 2;
            cluster.runUntil("a ring of three", 10_000, all -> all.node(2).operational(2, 3, 4));
            assertTrue(cluster.sent(0, TotemHeader.JOIN).stream()
                    .filter(sent -> sent.from() == 1)
                    .map(sent -> sent.join().failed.size())
                    .allMatch(failed -> failed == 0 || failed == 3));
            cluster.runUntil("a ring of one", 200, all -> all.node(1).operational(1));
        }
    }

    @Test
    void shouldGatherAtOnceOnAMembersMessageFromAnotherRing() {
        try (ScriptedRing cluster = ring(3)) {
            final MemorySegment foreign = MemorySegment.ofArray(new byte[McastMessage.LENGTH + Integer.BYTES]);
            McastMessage.write(
                    new Frame().wrap(foreign, 0, McastMessage.LENGTH),
                    TotemHeader.NOT_ENCAPSULATED,
                    2,
                    McastMessage.AGREED);
            McastMessage.stamp(
                    new Frame().wrap(foreign, 0, McastMessage.LENGTH),
                    1,
                    1,
                    2,
                    cluster.node(1).ring.ringId().sequence() + 4);
            cluster.node(1).inject(foreign.toArray(ValueLayout.JAVA_BYTE));
            assertEquals(RingState.GATHER, cluster.node(1).ring.state());
        }
    }

    @Test
    void shouldLetAForeignRingSynchronizeBeforeMergingWithIt() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            cluster.runUntil(
                    "two rings",
                    10_000,
                    all -> all.node(1).operational(1, 2) && all.node(3).operational(3));
            cluster.run(1000);
            cluster.loss = hop -> hop.type() == TotemHeader.MERGE_DETECT;
            final int gathers = cluster.node(1).gathers.size();
            cluster.node(3).send(1);
            cluster.run(cluster.node(1).parameters.join() + 10);
            assertEquals(gathers, cluster.node(1).gathers.size());
            cluster.node(3).send(2);
            cluster.runUntil("one ring", 100, all -> all.node(1).operational(1, 2, 3));
        }
    }

    @Test
    void shouldFormARingOfTheSurvivorsWhenANodeDies() {
        try (ScriptedRing cluster = ring(3)) {
            final String ring = cluster.node(1).ring.ringId().toString();
            final int from = cluster.wire.size();
            runUntilTokenLeavesNode3(cluster);
            cluster.run(1);
            cluster.node(3).kill();
            final long took = cluster.runUntil(
                    "a ring of two",
                    9000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
            assertTrue(took > 8020 && took < 8060, "T + C, took " + took);
            assertEquals(1, cluster.node(1).statistic("srp.operational_token_lost"));
            assertEquals(1, cluster.node(1).interfaceChecks);
            assertEquals(List.of(2737L), cluster.node(1).warnings);
            assertEquals(
                    List.of(GatherReason.TOKEN_LOST_IN_OPERATIONAL, GatherReason.CONSENSUS_TIMEOUT),
                    cluster.node(1).gathers.stream()
                            .skip(cluster.node(1).gathers.size() - 2)
                            .toList());
            final List<JoinMessage> joins = cluster.sent(from, TotemHeader.JOIN).stream()
                    .map(ScriptedRing.Sent::join)
                    .toList();
            assertEquals(0, joins.getFirst().failed.size());
            assertArrayEquals(new int[] {3}, joins.getLast().failed.toArray());
            final String next = Long.toHexString(Long.parseLong(ring.substring(2), 16) + 4);
            assertEquals(
                    List.of(
                            "trans 1." + next + " members [1, 2] left [3] joined []",
                            "regular 1." + next + " members [1, 2] left [] joined []"),
                    cluster.node(2).takeEvents());
            assertEquals("1." + next + " joined [] left [3] silent [3]", cluster.node(2).formed);
        }
    }

    @Test
    void shouldReportOverdueTokenOnce() {
        try (ScriptedRing cluster = ring(3)) {
            runUntilTokenLeavesNode3(cluster);
            final long fromNs = cluster.nowNs();
            cluster.loss = hop -> hop.from() == 3;
            cluster.runUntil("the token is lost", 5000, all -> all.node(3).ring.state() == RingState.GATHER);
            assertEquals(1, cluster.node(3).overdueTokenTimes.size());
            final long waited = (cluster.node(3).overdueTokenTimes.getFirst() - fromNs) / 1_000_000;
            assertTrue(
                    waited >= 1825 && waited <= 685 + 1825 + 869 + 10,
                    "the token comes once more when it is held no longer; then half of"
                            + " the token timeout, at most a retransmit timeout later: " + waited);
        }
    }

    @Test
    void shouldClearFailedListWhenMemberHasInstalledRecoveringRing() {
        final JoinMessage reply = replyInRecovery(set(1, 2, 4), set());
        assertEquals(0, reply.failed.size());
        assertArrayEquals(new int[] {1, 2, 4}, reply.proc.toArray());
    }

    @Test
    void shouldKeepFailedListWhenMemberAbandonsRecoveringRing() {
        final JoinMessage reply = replyInRecovery(set(1, 2, 3), set(3));
        assertArrayEquals(new int[] {3}, reply.failed.toArray());
    }

    /** Returns node 1's reply to a join from node 2 while both are recovering a ring without node 3. */
    private static JoinMessage replyInRecovery(final NodeSet proc, final NodeSet failed) {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(3).kill();
            cluster.runUntil("node 1 recovers", 9000, all -> all.node(1).ring.state() == RingState.RECOVERY);
            return reply(cluster, cluster.node(1), 2, proc, failed);
        }
    }

    @Test
    void shouldFailSenderWhoseJoinFailsThisNode() {
        try (ScriptedRing cluster = ring(4)) {
            final ScriptedNode node = cluster.node(4);
            gatherAlone(cluster, node);
            assertArrayEquals(
                    new int[] {1},
                    reply(cluster, node, 1, set(1, 2, 3, 4), set(3, 4)).failed.toArray());
        }
    }

    /** A C node that returns from an outage fails the others one by one: first this node, then its neighbour. */
    @Test
    void shouldFailOnlyTheNonMemberThatFailsThisNode() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(3).kill();
            cluster.runUntil(
                    "a ring of two",
                    9000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
            gatherAlone(cluster, cluster.node(1));
            assertArrayEquals(
                    new int[] {3},
                    reply(cluster, cluster.node(1), 3, set(1, 2, 3), set(1))
                            .failed
                            .toArray());
        }
    }

    /**
     * A non-member that receives no multicast lists the members as failed in a join every 50 ms. Acting on each list
     * would cause a new ring.
     */
    @Test
    void shouldIgnoreTheFailedListOfANonMember() {
        try (ScriptedRing cluster = new ScriptedRing(4, RingSettings.ofThreeNodes())) {
            cluster.form(4);
            final ScriptedNode node = cluster.node(4);
            assertEquals(
                    0,
                    reply(cluster, node, 2, set(1, 2, 3, 4), set(1, 2)).failed.size());
        }
    }

    /** Kills all other nodes and runs until the given node enters gather. */
    private static void gatherAlone(final ScriptedRing cluster, final ScriptedNode node) {
        cluster.nodes.stream().filter(other -> other != node).forEach(ScriptedNode::kill);
        cluster.runUntil("the node enters gather", 9000, all -> node.ring.state() == RingState.GATHER);
    }

    private static void join(
            final ScriptedRing cluster,
            final ScriptedNode to,
            final int from,
            final NodeSet proc,
            final NodeSet failed) {
        final MemorySegment join = MemorySegment.ofArray(new byte[JoinMessage.LENGTH_MAX]);
        to.ring.onFrame(
                join,
                0,
                JoinMessage.encode(new Frame(join), from, to.ring.ringId().sequence(), proc, failed),
                to.nowNs());
    }

    private static JoinMessage reply(
            final ScriptedRing cluster,
            final ScriptedNode to,
            final int from,
            final NodeSet proc,
            final NodeSet failed) {
        final int sent = cluster.wire.size();
        join(cluster, to, from, proc, failed);
        cluster.run(JOIN_BATCH_MS);
        return cluster.sent(sent, TotemHeader.JOIN).stream()
                .filter(frame -> frame.from() == to.id)
                .map(ScriptedRing.Sent::join)
                .toList()
                .getLast();
    }

    private static NodeSet set(final int... ids) {
        final NodeSet set = new NodeSet();
        for (final int id : ids) {
            set.add(id);
        }
        return set;
    }

    @Test
    void shouldFormARingWithAnotherRepresentativeWhenTheFirstDies() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(1).kill();
            cluster.runUntil(
                    "a ring of two",
                    9000,
                    all -> all.node(2).operational(2, 3) && all.node(3).operational(2, 3));
            assertEquals(2, cluster.node(3).ring.ringId().representative());
            cluster.node(1).start();
            cluster.runUntil(
                    "a ring of three", 100, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        }
    }

    @Test
    void shouldNotWaitWhenANodeLeaves() {
        try (ScriptedRing cluster = ring(3)) {
            final int from = cluster.wire.size();
            cluster.node(2).leave();
            final long took = cluster.runUntil(
                    "a ring of two",
                    100,
                    all -> all.node(1).operational(1, 3) && all.node(3).operational(1, 3));
            assertTrue(took < 10, "took " + took);
            final ScriptedRing.Sent leave = cluster.sent(from, TotemHeader.JOIN).getFirst();
            assertTrue(leave.join().leave);
            assertEquals(2, leave.join().systemFrom);
            assertArrayEquals(new int[] {1, 3}, leave.join().proc.toArray());
            assertArrayEquals(new int[] {2}, leave.join().failed.toArray());
            assertTrue(cluster.node(1).formed.endsWith("left [2] silent []"), cluster.node(1).formed);
        }
    }

    @Test
    void shouldBeSilentAfterLeaving() {
        try (ScriptedRing cluster = ring(2)) {
            final SingleRing ring = cluster.node(2).ring;
            ring.leave();
            final int from = cluster.wire.size();
            final byte[] token =
                    cluster.sent(0, TotemHeader.ORF_TOKEN).getLast().bytes();
            ring.onFrame(
                    MemorySegment.ofArray(token),
                    0,
                    token.length,
                    cluster.node(2).nowNs());
            ring.forceGather();
            assertEquals(0, ring.doWork(cluster.node(2).nowNs() + 3_600_000 * ScriptedRing.MS));
            assertEquals(from, cluster.wire.size());
        }
    }

    @Test
    void shouldFormTwoRingsWhenPartitionedAndOneWhenHealed() {
        try (ScriptedRing cluster = ring(3)) {
            final String ring = cluster.node(1).ring.ringId().toString();
            cluster.loss = hop -> (hop.from() == 3) != (hop.to().id == 3);
            cluster.runUntil(
                    "two rings",
                    10_000,
                    all -> all.node(1).operational(1, 2)
                            && all.node(2).operational(1, 2)
                            && all.node(3).operational(3));
            assertEquals(
                    cluster.node(1).ring.ringId().sequence(),
                    cluster.node(3).ring.ringId().sequence(),
                    "same seq, another rep");
            cluster.run(3000);
            cluster.nodes.forEach(ScriptedNode::takeEvents);
            cluster.loss = hop -> false;
            final long took = cluster.runUntil(
                    "one ring", 2000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
            assertTrue(took < 900, "a hold and a merge detect, took " + took);
            final String id = "1." + Long.toHexString(Long.parseLong(ring.substring(2), 16) + 8);
            assertEquals(
                    List.of(
                            "trans " + id + " members [1, 2] left [] joined []",
                            "regular " + id + " members [1, 2, 3] left [] joined [3]"),
                    cluster.node(1).takeEvents());
            assertEquals(
                    List.of(
                            "trans " + id + " members [3] left [] joined []",
                            "regular " + id + " members [1, 2, 3] left [] joined [1, 2]"),
                    cluster.node(3).takeEvents());
        }
    }

    @Test
    void shouldMergeWithoutMergeDetectWhenThereIsTraffic() {
        try (ScriptedRing cluster = ring(2)) {
            cluster.loss = hop -> true;
            cluster.runUntil(
                    "two rings",
                    10_000,
                    all -> all.node(1).operational(1) && all.node(2).operational(2));
            cluster.loss = hop -> hop.type() == TotemHeader.MERGE_DETECT;
            cluster.node(2).send(1);
            cluster.run(cluster.node(1).parameters.join() + 1);
            cluster.node(2).send(2);
            final long took = cluster.runUntil(
                    "one ring", 1000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2)));
            assertTrue(took < 20, "took " + took);
            assertTrue(cluster.node(1).gathers.contains(GatherReason.FOREIGN_MESSAGE_IN_OPERATIONAL));
        }
    }

    @Test
    void shouldGatherEarlierWhenThereIsAHeartbeat() {
        try (ScriptedRing cluster =
                new ScriptedRing(3, RingSettings.ofThreeNodes().with("heartbeat_failures_allowed", 2))) {
            cluster.form(1, 2, 3);
            cluster.node(3).kill();
            final long took =
                    cluster.runUntil("a gather", 4000, all -> all.node(1).ring.state() == RingState.GATHER);
            assertTrue(took < 2 * 869 + 50 + 685 + 10, "took " + took);
            cluster.runUntil(
                    "a ring of two",
                    10_000,
                    all -> all.node(1).operational(1, 2) && all.node(2).operational(1, 2));
        }
    }

    @Test
    void shouldGatherWhenForced() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(2).ring.forceGather();
            final long nowNs = cluster.node(2).nowNs();
            assertEquals(nowNs, cluster.node(2).ring.nextDeadlineNs(nowNs));
            cluster.run(100);
            assertEquals(
                    GatherReason.TOKEN_LOST_IN_OPERATIONAL,
                    cluster.node(2).gathers.stream()
                            .filter(reason -> reason == GatherReason.TOKEN_LOST_IN_OPERATIONAL)
                            .findFirst()
                            .orElseThrow());
            assertTrue(cluster.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDiscardStaleJoinsAfterPause(final boolean timersFirst) {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(2).pause();
            cluster.runUntil(
                    "a ring of two",
                    12_000,
                    all -> all.node(1).operational(1, 3) && all.node(3).operational(1, 3));
            cluster.node(2).resume(timersFirst);
            assertEquals(1, cluster.node(2).pauses);
            cluster.runUntil("one ring", 10_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        }
    }

    @Test
    void shouldSurviveAShortPause() {
        try (ScriptedRing cluster = ring(3)) {
            cluster.node(2).pause();
            cluster.run(1500);
            cluster.node(2).resumeTimersFirst();
            cluster.run(5000);
            assertTrue(cluster.nodes.stream().allMatch(node -> node.operational(1, 2, 3) && node.tokensLost.isEmpty()));
            assertEquals(0, cluster.node(2).pauses);
        }
    }

    @Test
    void shouldFormARingOfOneWhenItFailsToReceive() {
        final ScriptedRing cluster =
                new ScriptedRing(3, RingSettings.ofThreeNodes().with("fail_recv_const", 60));
        try (cluster) {
            cluster.form(1, 2, 3);
            cluster.run(1000);
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 3;
            cluster.node(1).send(1);
            cluster.runUntil("failure", 30_000, all -> all.node(3).failedToReceive);
            final long took = cluster.runUntil(
                    "two rings",
                    1000,
                    all -> all.node(1).operational(1, 2)
                            && all.node(2).operational(1, 2)
                            && all.node(3).operational(3));
            assertTrue(took < 20, "took " + took);
            assertTrue(cluster.node(1).takeEvents().contains("1:1"));
            cluster.loss = hop -> false;
            cluster.runUntil("one ring", 3000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        }
    }

    @Test
    void shouldIgnoreStaleJoinsOfMembers() {
        try (ScriptedRing cluster = ring(2)) {
            final byte[] stale = cluster.sent(0, TotemHeader.JOIN).getFirst().bytes();
            cluster.node(2).inject(stale);
            assertEquals(RingState.OPERATIONAL, cluster.node(2).ring.state());
            final JoinMessage join = new ScriptedRing.Sent(0, 1, 0, stale).join();
            join(cluster, cluster.node(2), 1, join.proc, join.failed);
            assertEquals(RingState.GATHER, cluster.node(2).ring.state(), "a join from this ring is not stale");
        }
    }
}
