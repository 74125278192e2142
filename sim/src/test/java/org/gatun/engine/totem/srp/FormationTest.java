package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that rings form as they do with C nodes: the same ring ids, the same messages in the same order, and the
 * same configurations.
 */
final class FormationTest {
    @Test
    void shouldFormARingOfOneWhenAlone() {
        try (ScriptedRing cluster = new ScriptedRing(1, RingSettings.ofThreeNodes())) {
            final ScriptedNode node = cluster.node(1);
            node.start();
            cluster.run(1);
            assertTrue(node.operational(1));
            assertEquals(
                    List.of("trans 1.5 members [] left [] joined []", "regular 1.5 members [1] left [] joined [1]"),
                    node.takeEvents());
            assertEquals(5, node.stored);
            assertEquals(2, node.statistic("srp.memb_commit_token_rx"));
            assertEquals(1, node.statistic("srp.orf_token_tx"), "only the first token of a ring, as in C corosync");
            assertEquals(1, node.statistic("srp.memb_join_rx"), "its own join");
            assertTrue(node.send(7, 8));
            cluster.run(700);
            assertEquals(List.of("1:7", "1:8"), node.takeEvents());
            assertEquals(2, node.statistic("srp.mcast_rx"));
        }
    }

    @Test
    void shouldUseNewRingIdWhenRestarted() {
        try (ScriptedRing cluster = new ScriptedRing(1, RingSettings.ofThreeNodes())) {
            final ScriptedNode node = cluster.node(1);
            node.stored = 5;
            node.start();
            cluster.run(1);
            assertEquals("1.a", node.ring.ringId().toString());
            assertEquals(10, node.stored);
        }
    }

    @Test
    void shouldRandomiseRingIdWhenItCannotBePersisted() {
        try (ScriptedRing cluster = new ScriptedRing(1, RingSettings.ofThreeNodes())) {
            final ScriptedNode node = cluster.node(1);
            node.diskFull = true;
            node.start();
            cluster.run(1);
            assertTrue(node.operational(1));
            assertEquals("1.80005", node.ring.ringId().toString(), "the ring sequence number must stay far below 2^32");
        }
    }

    /** The node keeps running with the old nodelist after it was removed from the new one or given another id. */
    @Test
    void shouldNotBeInterruptedByANodeThatIsNotInTheList() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(1).unconfiguredNode = 3;
            cluster.node(2).unconfiguredNode = 3;
            cluster.form(1, 2);
            final RingId ring = cluster.node(1).ring.ringId();
            cluster.node(3).start();
            cluster.run(30_000);
            assertTrue(cluster.node(1).operational(1, 2));
            assertEquals(ring, cluster.node(1).ring.ringId());
            cluster.node(3).ring.leave();
            cluster.run(30_000);
            assertEquals(ring, cluster.node(1).ring.ringId());
        }
    }

    /**
     * A node batches the nodes that it discovers into one join. With one join per discovered node, the total would grow
     * quadratically.
     */
    @Test
    void shouldSendFewJoinsWhenManyNodesStartAtOnce() {
        try (ScriptedRing cluster = new ScriptedRing(64, RingSettings.ofThreeNodes())) {
            cluster.nodes.forEach(ScriptedNode::start);
            cluster.runUntil(
                    "one ring", 40, all -> all.nodes.stream().allMatch(node -> node.ring.members().length == 64));
            final int joins = cluster.sent(0, TotemHeader.JOIN).size();
            assertTrue(joins <= 3 * 64, () -> "joins: " + joins);
        }
    }

    @Test
    void shouldAdmitThirdNode() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.node(3).capabilities.remove(ProtocolExtension.FAST_FORMATION);
            cluster.node(1).stored = 8;
            cluster.form(1, 2);
            assertEquals("1.11", cluster.node(2).ring.ringId().toString());
            cluster.nodes.subList(0, 2).forEach(ScriptedNode::takeEvents);
            cluster.node(3).stored = 0xd;
            final int from = cluster.wire.size();
            cluster.node(3).start();
            assertTrue(cluster.runUntil(
                            "one ring", 50, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)))
                    < 10);

            final JoinMessage first = cluster.wire.get(from).join();
            assertEquals(0xe, first.ringSeq);
            assertEquals(
                    "3.12",
                    cluster.sent(from, TotemHeader.JOIN).stream()
                            .filter(sent -> sent.from() == 3)
                            .map(sent -> "3." + Long.toHexString(sent.join().ringSeq))
                            .reduce((a, b) -> b)
                            .orElseThrow(),
                    "alone for a moment");
            assertArrayEquals(new int[] {3}, first.proc.toArray());
            assertCommitToken(cluster.sent(from, TotemHeader.COMMIT_TOKEN));
            final OrfToken initial = cluster.sent(from, TotemHeader.ORF_TOKEN).stream()
                    .filter(sent -> sent.orfToken().ringSeq == 0x16)
                    .findFirst()
                    .orElseThrow()
                    .orfToken();
            assertEquals(0, initial.tokenSeq);
            assertEquals(-1, initial.aru);
            assertEquals(1, initial.aruAddr);
            assertEquals(0, initial.retransFlg);
            assertEquals(0xa, cluster.node(2).tokenSeqWhenOperational);
            assertEquals(0xb, cluster.node(3).tokenSeqWhenOperational);
            assertEquals(0xc, cluster.node(1).tokenSeqWhenOperational);

            for (int id = 1; id <= 2; id++) {
                assertEquals(
                        List.of(
                                "trans 1.16 members [1, 2] left [] joined []",
                                "regular 1.16 members [1, 2, 3] left [] joined [3]"),
                        cluster.node(id).takeEvents());
                assertEquals("1.16 joined [3] left [] silent []", cluster.node(id).formed);
            }
            assertEquals(
                    List.of(
                            "trans 3.12 members [] left [] joined []",
                            "regular 3.12 members [3] left [] joined [3]",
                            "trans 1.16 members [3] left [] joined []",
                            "regular 1.16 members [1, 2, 3] left [] joined [1, 2]"),
                    cluster.node(3).takeEvents());
        }
    }

    private static void assertCommitToken(final List<ScriptedRing.Sent> sent) {
        final int[][] hops = {{1, 2, 1, 1}, {2, 3, 2, 2}, {3, 1, 3, 3}, {1, 2, 4, 3}, {2, 3, 5, 3}, {3, 1, 6, 3}};
        assertEquals(hops.length, sent.size());
        for (int i = 0; i < hops.length; i++) {
            final CommitToken token = sent.get(i).commitToken();
            assertArrayEquals(
                    hops[i], new int[] {sent.get(i).from(), sent.get(i).to(), token.tokenSeq, token.index}, "hop " + i);
            assertEquals(0x16, token.ringSeq);
            assertArrayEquals(new int[] {1, 2, 3}, token.members.toArray());
        }
        final CommitToken complete = sent.getLast().commitToken();
        assertTrue(complete.comesFrom(0, 1, 0x11));
        assertTrue(complete.comesFrom(1, 1, 0x11));
        assertTrue(complete.comesFrom(2, 3, 0x12));
        assertArrayEquals(
                new int[] {1, 1, 1}, new int[] {complete.received[0], complete.received[1], complete.received[2]});
    }

    @Test
    void shouldFormOneRingWhenAllStartTogether() {
        try (ScriptedRing cluster = new ScriptedRing(5, RingSettings.ofThreeNodes())) {
            cluster.nodes.forEach(ScriptedNode::start);
            cluster.runUntil(
                    "one ring", 10_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3, 4, 5)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {40, 300})
    void shouldDelayJoinsWhenSendJoinIsSet(final int sendJoin) {
        try (ScriptedRing cluster =
                new ScriptedRing(2, RingSettings.ofThreeNodes().with("send_join", sendJoin))) {
            cluster.node(1).start();
            cluster.node(2).start();
            cluster.run(sendJoin / 2 - 1);
            assertTrue(cluster.sent(0, TotemHeader.JOIN).isEmpty());
            cluster.run(2);
            assertFalse(cluster.sent(0, TotemHeader.JOIN).isEmpty());
            cluster.runUntil("one ring", 10_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2)));
        }
    }

    @Test
    void shouldGatherAgainWhenAnInterfaceChanges() {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            cluster.node(1)
                    .ring
                    .onInterfaceChange(/* up= */ true, cluster.node(1).nowNs());
            assertEquals(RingState.GATHER, cluster.node(1).ring.state());
            assertEquals(GatherReason.INTERFACE_CHANGE, cluster.node(1).gathers.getLast());
            cluster.run(20);
            assertTrue(cluster.node(1).operational(1, 2));
            assertEquals("1.d", cluster.node(1).ring.ringId().toString());
        }
    }

    @Test
    void shouldFormWhenACommitTokenIsLost() {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            cluster.form(1);
            final boolean[] lost = new boolean[1];
            cluster.loss = hop -> {
                final boolean first = hop.type() == TotemHeader.COMMIT_TOKEN && !lost[0];
                lost[0] |= first;
                return first;
            };
            cluster.node(2).start();
            final long took = cluster.runUntil(
                    "one ring", 2000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2)));
            assertTrue(took < 5, "took " + took);
            assertEquals(0, cluster.node(1).statistic("srp.commit_token_lost"));
        }
    }

    @Test
    void shouldIgnoreCommitTokensOfInstalledRing() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes(), 0)) {
            cluster.form(1, 2, 3);
            for (final ScriptedRing.Sent late : cluster.sent(0, TotemHeader.COMMIT_TOKEN)) {
                cluster.node(late.to()).inject(late.bytes());
            }
            final int from = cluster.wire.size();
            cluster.run(2000);
            assertEquals(List.of(), cluster.sent(from, TotemHeader.JOIN));
            assertTrue(cluster.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        }
    }

    @Test
    void shouldGatherAgainWhenEveryCommitTokenIsLost() {
        try (ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes())) {
            cluster.form(1);
            cluster.loss = hop -> hop.type() == TotemHeader.COMMIT_TOKEN;
            cluster.node(2).start();
            cluster.run(3700);
            assertEquals(List.of(RingState.COMMIT), cluster.node(1).tokensLost);
            assertEquals(1, cluster.node(1).statistic("srp.commit_token_lost"));
            cluster.loss = hop -> false;
            cluster.runUntil("one ring", 9000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2)));
        }
    }
}
