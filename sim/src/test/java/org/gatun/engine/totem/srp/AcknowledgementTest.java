package org.gatun.engine.totem.srp;

import static org.gatun.sim.cluster.ScriptedRing.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;

/** Tests how long a node waits for its own message if the token numbers it. A rotation takes eight one-way delays. */
final class AcknowledgementTest {
    private static final int NODES = 8;

    /** Returns a ring whose representative has just unparked the token, for more messages than it may send at once. */
    private static ScriptedRing unparked() {
        final ScriptedRing cluster = new ScriptedRing(NODES, RingSettings.ofThreeNodes());
        cluster.latencyNs = MS;
        cluster.form(IntStream.rangeClosed(1, NODES).toArray());
        cluster.nodes.forEach(node -> node.ring.updateQuorumRule(new FencingDeadlineTest.Majority(NODES, 0)));
        cluster.node(1).send(IntStream.range(0, 20).toArray());
        cluster.runNs(1000);
        return cluster;
    }

    /** Lets node 2 send, and returns the one-way delays from the multicast to its own delivery. */
    private static double delaysAfterMulticast(final ScriptedRing cluster) {
        final int from = cluster.wire.size();
        cluster.node(2).send(99);
        cluster.runUntil("the delivery", 100, all -> all.node(2).events.contains("2:99"));
        final ScriptedRing.Sent message = cluster.sent(from, TotemHeader.MCAST).stream()
                .filter(sent -> sent.from() == 2 && !sent.isSkip())
                .findFirst()
                .orElseThrow();
        return (double) (cluster.nowNs() - message.timeNs()) / MS;
    }

    @Test
    void shouldWaitOnlyForTheWitnessesAtTheFirstVisitAfterParking() {
        try (ScriptedRing cluster = unparked()) {
            assertEquals(2, delaysAfterMulticast(cluster), 0.1);
        }
    }

    /** Node 2 expects the token to be parked, but its request keeps the representative from doing so. */
    @Test
    void shouldNotWaitIfTheTokenHasNotRested() {
        try (ScriptedRing cluster = unparked()) {
            final int from = cluster.wire.size();
            cluster.runUntil(
                    "an idle visit",
                    100,
                    all -> all.sent(from, TotemHeader.ORF_TOKEN).stream()
                            .anyMatch(sent -> sent.from() == 2 && sent.orfToken().rotations == 0));
            assertEquals(0, delaysAfterMulticast(cluster), 0.1);
        }
    }
}
