package org.gatun.engine.totem.srp;

import static org.gatun.sim.cluster.ScriptedRing.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the forming of a ring on paths that have become slow. The timeouts are the defaults of three nodes. */
final class SlowPathTest {
    private static ScriptedRing formed(final ScriptedRing cluster) {
        cluster.form(1, 2, 3);
        cluster.run(3000);
        return cluster;
    }

    /** Cuts off node 3, and returns the longest time between two joins of node 1 while it waits for that node. */
    private static long longestJoinIntervalMs(final ScriptedRing cluster) {
        cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
        cluster.runUntil("a gather", 6000, all -> all.node(1).ring.state() == RingState.GATHER);
        final int from = cluster.wire.size();
        cluster.runUntil("a ring of two", 15_000, all -> all.node(1).operational(1, 2));
        final long[] sentNs = cluster.sent(from, TotemHeader.JOIN).stream()
                .filter(sent -> sent.from() == 1)
                .mapToLong(ScriptedRing.Sent::timeNs)
                .toArray();
        final long longestNs = IntStream.range(1, sentNs.length)
                .mapToLong(i -> sentNs[i] - sentNs[i - 1])
                .max()
                .orElseThrow();
        return Math.round((double) longestNs / MS);
    }

    /** The join timer ticks every 50 ms. A path is slow above 136 ms, and the longest interval is 544 ms. */
    @ParameterizedTest
    @CsvSource({"true, 0, 50", "true, 60, 50", "true, 90, 200", "true, 400, 550", "false, 400, 50"})
    void shouldRepeatAJoinOncePerRoundTripOnlyOnASlowPathUnderLinkStateRules(
            final boolean linkState, final int oneWayMs, final int intervalMs) {
        final ScriptedRing ring = new ScriptedRing(3, RingSettings.ofThreeNodes());
        try (ScriptedRing cluster = formed(linkState ? ring : ring.withoutLinkState())) {
            cluster.queueingNs = (to, bytes) -> oneWayMs * MS;
            assertEquals(intervalMs, longestJoinIntervalMs(cluster));
        }
    }

    /** Node 3 has left, and so sends no join that could replace its slow samples. */
    @Test
    void shouldRecoverALostCommitTokenAtOnceWhenThePathIsFastAgain() {
        try (ScriptedRing cluster = new ScriptedRing(4, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2, 3, 4);
            cluster.queueingNs = (to, bytes) -> bytes[3] == TotemHeader.JOIN ? 200 * MS : 0;
            cluster.loss = hop -> hop.from() == 4 || hop.to().id == 4;
            cluster.runUntil("a ring of three", 15_000, all -> all.node(1).operational(1, 2, 3));
            cluster.queueingNs = (to, bytes) -> 0;
            cluster.run(500);
            final int[] commitTokens = {0};
            cluster.loss = cluster.loss.or(hop -> hop.type() == TotemHeader.COMMIT_TOKEN && commitTokens[0]++ == 0);
            cluster.node(3).leave();
            cluster.runUntil("a ring of two", 100, all -> all.node(1).operational(1, 2));
        }
    }

    @Test
    void shouldNotTakeLateJoinsForASlowPath() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            final int[] joins = new int[4];
            cluster.queueingNs = (to, bytes) -> bytes[3] == TotemHeader.JOIN && joins[to.id]++ % 3 == 0 ? 400 * MS : 0;
            assertEquals(50, longestJoinIntervalMs(cluster));
        }
    }

    /** The last ring's rotation took less than a millisecond, which would allow eight copies before the first reply. */
    @Test
    void shouldNotRepeatTheCommitTokenWithinTheRoundTrip() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.queueingNs = (to, bytes) -> 100 * MS;
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            final int from = cluster.wire.size();
            cluster.runUntil("a recovery", 10_000, all -> all.node(1).ring.state() == RingState.RECOVERY);
            final long copies = cluster.sent(from, TotemHeader.COMMIT_TOKEN).stream()
                    .filter(sent -> sent.from() == 1 && sent.commitToken().index == 1)
                    .count();
            assertEquals(1, copies);
        }
    }

    /**
     * Node 4 starts while the commit token of nodes 1 and 2 is under way, so node 2 rejects that token. Under C corosync's
     * rules, node 1 waits for the token timeout. The joins that are repeated during the next commit must not abort it.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAbandonACommitThatAMemberHasOutgrownOnlyUnderLinkStateRules(final boolean linkState) {
        final ScriptedRing ring = new ScriptedRing(4, RingSettings.ofThreeNodes());
        try (ScriptedRing cluster = formed(linkState ? ring : ring.withoutLinkState())) {
            cluster.queueingNs = (to, bytes) -> bytes[3] == TotemHeader.COMMIT_TOKEN ? 100 * MS : 0;
            cluster.node(3).leave();
            cluster.runUntil("a commit", 100, all -> all.node(1).ring.state() == RingState.COMMIT);
            cluster.node(4).start();
            cluster.run(1500);
            assertEquals(linkState, cluster.node(1).operational(1, 2, 4));
            cluster.runUntil("a ring", 10_000, all -> all.node(1).operational(1, 2, 4));
        }
    }

    /** Node 1 abandons its first attempt, whose token then reaches node 2 after the joins of the second gather. */
    @Test
    void shouldLeaveAnAbandonedCommitForTheRepresentativesNextOne() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.queueingNs = (to, bytes) -> bytes[3] == TotemHeader.COMMIT_TOKEN ? 300 * MS : 0;
            cluster.node(1).ring.forceGather();
            cluster.runUntil("a commit", 100, all -> all.node(1).ring.state() == RingState.COMMIT);
            cluster.run(100);
            cluster.node(1).ring.forceGather();
            cluster.run(1);
            cluster.runUntil("a commit of node 2", 300, all -> all.node(2).ring.state() == RingState.COMMIT);
            assertEquals(
                    cluster.node(1).ring.ringId().sequence() - 4,
                    cluster.node(2).ring.ringId().sequence());
            cluster.runUntil("a ring", 2000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        }
    }
}
