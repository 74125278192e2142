package org.gatun.engine.totem.srp;

import static org.gatun.sim.cluster.ScriptedRing.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the forming of a ring whose frames are late. The timeouts are the defaults of three nodes. */
final class SlowFormationTest {
    private static ScriptedRing formed(final ScriptedRing cluster) {
        cluster.form(1, 2, 3);
        cluster.run(3000);
        return cluster;
    }

    /** Returns the times in nanoseconds of a node's probes, from an index of the wire on. */
    static long[] probeTimes(final ScriptedRing cluster, final int from, final int nodeId) {
        return cluster.sent(from, TotemHeader.HOLD_CANCEL).stream()
                .filter(sent -> sent.from() == nodeId && isProbe(sent.bytes()))
                .mapToLong(ScriptedRing.Sent::timeNs)
                .toArray();
    }

    static boolean isProbe(final byte[] bytes) {
        return bytes[3] == TotemHeader.HOLD_CANCEL
                && ExtensionEnvelope.frameType(new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length))
                        == ExtensionEnvelope.PROBE;
    }

    /** Probing should last 2 C, which is 8.8 s. */
    @Test
    void shouldStopProbingOnASlowPath() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.node(1).ring.forceGather();
            cluster.run(1000);
            cluster.queueingNs = (to, bytes) -> 200 * MS;
            cluster.run(10_000);
            final int from = cluster.wire.size();
            cluster.run(10_000);
            assertEquals(0, probeTimes(cluster, from, 1).length);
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
            cluster.nodes.forEach(node -> node.views.clear());
            final int[] probes = {0};
            cluster.queueingNs =
                    (to, bytes) -> bytes[3] == TotemHeader.ORF_TOKEN && to.ring.state() == RingState.RECOVERY
                            ? 400 * MS
                            : to.id == 3 && isProbe(bytes) && probes[0]++ > 0 ? 2000 * MS : 0;
            cluster.node(3).kill();
            cluster.node(3).start();
            assertNextViewIsOfAll(cluster);
            assertEquals(List.of(1, 2, 3), cluster.node(2).views.getFirst().members());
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

    /** Node 3 is on node 1's list already, and node 2 admits it again before the commit token arrives. */
    @Test
    void shouldAbandonACommitWhenADepartedNodeIsBack() {
        try (ScriptedRing cluster = formed(new ScriptedRing(3, RingSettings.ofThreeNodes()))) {
            cluster.queueingNs = (to, bytes) -> bytes[3] == TotemHeader.COMMIT_TOKEN && to.id != 3 ? 100 * MS : 0;
            cluster.node(3).leave();
            cluster.runUntil("a commit", 100, all -> all.node(1).ring.state() == RingState.COMMIT);
            cluster.node(3).start();
            cluster.runUntil("a ring", 1500, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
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
