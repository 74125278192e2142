package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a busy ring in which node 3 receives the token but no messages. */
final class FailedToReceiveTest {
    private static ScriptedRing ringWithMcastLoss(final boolean mixed, final int failRecvConst) {
        final ScriptedRing cluster =
                new ScriptedRing(3, RingSettings.ofThreeNodes().with("fail_recv_const", failRecvConst));
        if (mixed) {
            cluster.node(3).capabilities = Set.of();
        }
        cluster.form(1, 2, 3);
        cluster.run(2000);
        cluster.recording = false;
        cluster.nodes.forEach(node -> node.gathers.clear());
        cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 3;
        return cluster;
    }

    /** Sends often enough that the ring never becomes idle. */
    private static void runBusy(final ScriptedRing cluster, final int durationMs) {
        for (int ms = 0; ms < durationMs; ms += 2) {
            cluster.node(1).send(ms);
            cluster.run(2);
        }
    }

    private static void assertRecoversInTheSameRing(final ScriptedRing cluster) {
        cluster.loss = hop -> false;
        cluster.node(2).send(-1);
        cluster.runUntil("all messages", 2000, all -> all.node(3).events.contains("2:-1"));
        cluster.nodes.forEach(node -> assertEquals(List.of(), node.gathers));
    }

    @Test
    void shouldSurviveALossShorterThanTokenPlusConsensus() {
        try (ScriptedRing cluster = ringWithMcastLoss(/* mixed= */ false, 2500)) {
            final ScriptedNode victim = cluster.node(3);
            final long visitsBefore = victim.statistic("srp.orf_token_rx");
            runBusy(cluster, LinkStateTest.timeoutMs(cluster) - 50);
            assertTrue(
                    victim.statistic("srp.orf_token_rx") - visitsBefore > 2 * 2500, "an all-Gatun ring is not paced");
            assertRecoversInTheSameRing(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFailToReceiveAfterTokenPlusConsensus(final boolean mixed) {
        try (ScriptedRing cluster = ringWithMcastLoss(mixed, 2500)) {
            final ScriptedNode victim = cluster.node(3);
            runBusy(cluster, LinkStateTest.timeoutMs(cluster) - 10);
            assertFalse(victim.failedToReceive);
            runBusy(cluster, 30);
            assertTrue(victim.failedToReceive);
        }
    }

    /** The token passes, but the node that would normally retransmit to node 3 cannot reach it. */
    @ParameterizedTest
    @ValueSource(strings = {"4", "4 5", "4 5 1"})
    void shouldReceiveFromThePredecessorWhatOtherNodesCannotDeliver(final String unheard) {
        try (ScriptedRing cluster = LinkStateTest.ring(5)) {
            cluster.loss = hop -> hop.to().id == 3 && unheard.contains(Integer.toString(hop.from()));
            for (int value = 0; value < 400; value++) {
                cluster.node(4).send(value);
                cluster.run(50);
                assertEquals("4:" + value, cluster.node(3).events.getLast());
            }
            cluster.nodes.forEach(node -> assertEquals(List.of(), node.views));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 2500})
    void shouldPaceTheTokenSoThatACMemberDoesNotRunOutOfVisits(final int failRecvConst) {
        try (ScriptedRing cluster = ringWithMcastLoss(/* mixed= */ true, failRecvConst)) {
            final ScriptedNode victim = cluster.node(3);
            final long hopsBefore = victim.lastTokenSeqSent;
            runBusy(cluster, victim.parameters.token() - victim.parameters.tokenRetransmit());
            final long visits = (victim.lastTokenSeqSent - hopsBefore) / cluster.nodes.size();
            assertTrue(visits > failRecvConst / 2 && visits < failRecvConst, "visits=" + visits);
        }
    }

    /** After each message, C corosync rotates {@code seqno_unchanged_const} times at full speed, and then once in each hold. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void shouldUseUpNoMoreVisitsThanCWhileIpMulticastsAreLost(final int messages) {
        try (ScriptedRing cluster = LinkStateTest.ring(3, RingSettings.ofThreeNodes())) {
            cluster.usesIpMulticast = true;
            cluster.run(2000);
            cluster.loss = hop -> hop.type() == TotemHeader.MCAST && hop.to().id == 3;
            final ScriptedNode victim = cluster.node(3);
            final long hopsBefore = victim.lastTokenSeqSent;
            final int durationMs = 20_000;
            for (int value = 0; value < messages; value++) {
                cluster.node(2).send(value);
                cluster.run(durationMs / messages);
            }
            final long visits = (victim.lastTokenSeqSent - hopsBefore) / cluster.nodes.size();
            final int visitsOfC =
                    messages * (victim.parameters.seqnoUnchangedConst() + 3) + durationMs / victim.parameters.hold();
            assertTrue(visits <= visitsOfC, visits + " visits against " + visitsOfC);
        }
    }
}
