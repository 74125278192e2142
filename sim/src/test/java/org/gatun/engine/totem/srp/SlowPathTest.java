package org.gatun.engine.totem.srp;

import static org.gatun.sim.cluster.ScriptedRing.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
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
        final long longestNs = intervals(sentNs).max().orElseThrow();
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

    /** Nodes 1 and 2 keep probing while link 1-3 is dead, and send no joins. The probe interval is 136 ms. */
    @ParameterizedTest
    @CsvSource({"60, 136", "90, 180", "150, 300", "400, 408"})
    void shouldProbeOncePerRoundTripWhileAPathIsSlow(final int oneWayMs, final int periodMs) {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.loss = hop -> hop.from() + hop.to().id == 4;
            cluster.runUntil("a ring of two", 15_000, all -> all.node(1).operational(1, 2));
            cluster.node(1).views.clear();
            cluster.queueingNs = (to, bytes) -> oneWayMs * MS;
            assertEquals(120.0 * 136 / periodMs, probesIn120Intervals(cluster), 1);
            cluster.queueingNs = (to, bytes) -> 0;
            assertEquals(120, probesIn120Intervals(cluster), 1);
            assertEquals(List.of(), cluster.node(1).views);
        }
    }

    private static long probesIn120Intervals(final ScriptedRing cluster) {
        return probeTimesIn120Intervals(cluster).length;
    }

    private static long[] probeTimesIn120Intervals(final ScriptedRing cluster) {
        cluster.run(5000);
        final int from = cluster.wire.size();
        cluster.run(120 * 136);
        return probeTimes(cluster, from, 1);
    }

    /** Returns the times in nanoseconds of a node's probes, from an index of the wire on. */
    static long[] probeTimes(final ScriptedRing cluster, final int from, final int nodeId) {
        return cluster.sent(from, TotemHeader.HOLD_CANCEL).stream()
                .filter(sent -> sent.from() == nodeId && isProbe(sent.bytes()))
                .mapToLong(ScriptedRing.Sent::timeNs)
                .toArray();
    }

    private static LongStream intervals(final long[] timesNs) {
        return IntStream.range(1, timesNs.length).mapToLong(i -> timesNs[i] - timesNs[i - 1]);
    }

    static boolean isProbe(final byte[] bytes) {
        return bytes[3] == TotemHeader.HOLD_CANCEL
                && ExtensionEnvelope.frameType(new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length))
                        == ExtensionEnvelope.PROBE;
    }

    /** A link needs 16 probes for its final rating, which must precede the timeout. */
    @Test
    void shouldProbeAtTheFullRateUntilASlowPathIsRated() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.run(20_000);
            final int from = cluster.wire.size();
            cluster.queueingNs = (to, bytes) -> 200 * MS;
            cluster.loss = hop -> hop.from() == 3 || hop.to().id == 3;
            cluster.runUntil("a ring of two", 20_000, all -> all.node(1).operational(1, 2));
            assertEquals(
                    136, intervals(probeTimes(cluster, from, 1)).limit(15).max().orElseThrow() / MS);
        }
    }

    /** One probe in eight is lost in one direction, so the link is still usable. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldProbeAtTheFullRateWhileASlowPathLosesProbes(final int sender) {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.loss = hop -> hop.from() + hop.to().id == 4;
            cluster.runUntil("a ring of two", 15_000, all -> all.node(1).operational(1, 2));
            final int[] probes = {0};
            cluster.loss = cluster.loss.or(
                    hop -> hop.from() == sender && hop.to().id != 3 && isProbe(hop.bytes()) && ++probes[0] % 8 == 0);
            cluster.run(5000);
            cluster.queueingNs = (to, bytes) -> 200 * MS;
            assertEquals(120, probesIn120Intervals(cluster), 1);
        }
    }

    /** Node 1 receives one probe of node 3 in ten, and so rates it as silent and on probation in turn. */
    @ParameterizedTest
    @ValueSource(ints = {0, 170})
    void shouldSendExtraProbesForChangesOnlyOnAFastPath(final int oneWayMs) {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.loss = hop -> hop.from() * hop.to().id == 3;
            cluster.runUntil("a ring of two", 15_000, all -> all.node(1).operational(1, 2));
            final int[] probes = {0};
            cluster.loss = hop -> hop.from() * hop.to().id == 3
                    && !(hop.from() == 3 && isProbe(hop.bytes()) && ++probes[0] % 10 == 0);
            cluster.queueingNs = (to, bytes) -> oneWayMs * MS;
            final long[] sentNs = probeTimesIn120Intervals(cluster);
            final long shortestNs = intervals(sentNs).min().orElseThrow();
            assertEquals(oneWayMs == 0, shortestNs < 136 * MS, () -> shortestNs + " ns");
        }
    }

    /** Probing should last 2 C, which is 8.8 s. */
    @Test
    void shouldStopProbingOnASlowPath() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.node(1).ring.forceGather();
            cluster.run(1000);
            cluster.queueingNs = (to, bytes) -> 200 * MS;
            cluster.run(5000);
            assertEquals(0, probesIn120Intervals(cluster));
        }
    }

    /** Each rotation takes 3.5 s, so node 1 gets the first token of the recovery 10.5 s after the last joins. */
    @Test
    void shouldKeepTheQuorumWhileACommitTokenShowsThatAllMembersArePresent() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.node(1).views.clear();
            cluster.node(1).ring.updateQuorumRule(new FencingDeadlineTest.Majority(3, 0));
            cluster.queueingNs = (to, bytes) -> to.id == 1 && isToken(bytes[3]) ? 3500 * MS : 0;
            cluster.node(1).ring.forceGather();
            assertNextViewIsOfAll(cluster);
        }
    }

    /** Node 3 restarts. Its links are not rated within C / 4, which is 1.1 s, and the recovery takes 2.4 s. */
    @Test
    void shouldNotAbortTheRecoveryWithARestartedMemberWhoseProbesAreLate() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            // A lost token starts the probes.
            cluster.node(1).ring.forceGather();
            cluster.run(3000);
            cluster.node(1).views.clear();
            final int[] probes = {0};
            cluster.queueingNs =
                    (to, bytes) -> bytes[3] == TotemHeader.ORF_TOKEN && to.ring.state() == RingState.RECOVERY
                            ? 400 * MS
                            : to.id == 3 && isProbe(bytes) && probes[0]++ > 0 ? 2000 * MS : 0;
            cluster.node(3).kill();
            cluster.node(3).start();
            assertNextViewIsOfAll(cluster);
        }
    }

    /** Commit tokens are lost until node 1 has fallen back to C corosync's rules, and from then on its joins are. */
    @Test
    void shouldNotExcludeAMemberThatHasStoppedProbingUnnoticed() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.node(1).views.clear();
            final boolean[] hasFallenBack = {false};
            cluster.loss = hop -> {
                final boolean isPlainJoin = hop.from() == 1
                        && hop.type() == TotemHeader.JOIN
                        && hop.bytes().length == JoinMessage.LENGTH + 3 * Integer.BYTES;
                hasFallenBack[0] |= isPlainJoin;
                return isPlainJoin || !hasFallenBack[0] && hop.type() == TotemHeader.COMMIT_TOKEN;
            };
            // Late joins make the others start their gather, and so their own time limit, later.
            cluster.queueingNs = (to, bytes) -> bytes[3] == TotemHeader.ORF_TOKEN
                    ? 600 * MS
                    : bytes[3] == TotemHeader.JOIN && to.id != 1 ? 3000 * MS : 0;
            cluster.node(1).ring.forceGather();
            cluster.runUntil("a recovery", 60_000, all -> all.node(2).ring.state() == RingState.RECOVERY);
            final int from = cluster.wire.size();
            cluster.run(1000);
            assertEquals(0, probeTimes(cluster, from, 2).length, "node 2 has fallen back too");
            assertNextViewIsOfAll(cluster);
        }
    }

    private static boolean isToken(final int type) {
        return type == TotemHeader.ORF_TOKEN || type == TotemHeader.COMMIT_TOKEN;
    }

    private static void assertNextViewIsOfAll(final ScriptedRing cluster) {
        cluster.runUntil("a view", 60_000, all -> !all.node(1).views.isEmpty());
        assertEquals(List.of(1, 2, 3), cluster.node(1).views.getFirst().members());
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
