package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests nodes without link state, whose late joins make them fail each other again after every merge. */
final class MergeBackoffTest {
    /** Forms a ring in which only the given node, or none for 0, has Gatun's membership rules. */
    private static ScriptedRing ring(final int gatunNode, final int delayMs) {
        final ScriptedRing cluster = new ScriptedRing(2, RingSettings.ofThreeNodes()).withoutLinkState();
        cluster.nodes.forEach(node -> node.capabilities.remove(ProtocolExtension.RESERVATIONS));
        if (gatunNode != 0) {
            cluster.node(gatunNode).capabilities.add(ProtocolExtension.LINK_STATE);
        }
        cluster.recording = false;
        cluster.form(1, 2);
        assertTrue(isOneRing(cluster));
        cluster.latencyNs = delayMs * ScriptedRing.MS;
        return cluster;
    }

    private static boolean isOneRing(final ScriptedRing cluster) {
        return cluster.nodes.stream().allMatch(node -> node.operational(1, 2));
    }

    /** Starts a gather, and lets node 2 receive a join in which node 1 fails it. */
    private static void split(final ScriptedRing cluster) {
        cluster.nodes.forEach(node -> node.views.clear());
        final ScriptedNode node = cluster.node(2);
        node.ring.forceGather();
        cluster.run(1);
        node.inject(join(1, 2, node.ring.ringId().sequence(), 2));
    }

    private static byte[] join(final int from, final int nodes, final long ringSeq, final int... failedIds) {
        final NodeSet proc = new NodeSet();
        IntStream.rangeClosed(1, nodes).forEach(proc::add);
        final NodeSet failed = new NodeSet();
        IntStream.of(failedIds).forEach(failed::add);
        final byte[] bytes = new byte[JoinMessage.LENGTH_MAX];
        return Arrays.copyOf(
                bytes, JoinMessage.encode(new Frame(MemorySegment.ofArray(bytes)), from, ringSeq, proc, failed));
    }

    /**
     * Late joins of node 3 arrive for three seconds. Only node 2 receives those that fail it. Backoffs of 0, 50, 100 ms and
     * so on fill that time with seven views.
     */
    @Test
    void shouldBackOffIfANodeOutsideKeepsFailingAnotherMember() {
        try (ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes())) {
            cluster.form(1, 2);
            cluster.node(1).views.clear();
            for (int ms = 0; ms < 3000; ms += 50) {
                cluster.node(1).inject(join(3, 3, 1));
                cluster.run(10);
                cluster.node(2).inject(join(3, 3, 1, 2));
                cluster.run(40);
            }
            assertTrue(cluster.node(1).views.size() <= 7, cluster.node(1).views::toString);
            assertTrue(cluster.node(1).operational(1, 2));
        }
    }

    /** The control for the other tests. */
    @Test
    void shouldInstallOneRingPerRoundTripWithoutBackoff() {
        try (ScriptedRing cluster = ring(0, 10)) {
            split(cluster);
            cluster.run(2000);
            assertEquals(100, cluster.node(1).views.size());
            assertTrue(cluster.node(1).views.stream()
                    .allMatch(view -> view.members().size() == 1));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 4", "2, 1, 4", "1, 10, 4", "2, 10, 4", "1, 100, 6", "2, 100, 6"})
    void shouldMergeIfEitherNodeBacksOff(final int gatunNode, final int delayMs, final int viewsMax) {
        try (ScriptedRing cluster = ring(gatunNode, delayMs)) {
            split(cluster);
            // Less than the consensus timeout, which must have no part in the merge.
            cluster.run(4000);
            assertTrue(isOneRing(cluster), cluster.nodes::toString);
            cluster.nodes.forEach(node -> assertTrue(node.views.size() <= viewsMax, node.views::toString));
        }
    }

    @Test
    void shouldStartWithoutBackoffAfterAQuietPeriod() {
        try (ScriptedRing cluster = ring(2, 100)) {
            split(cluster);
            cluster.run(10_000);
            final int views = cluster.node(2).views.size();
            split(cluster);
            cluster.run(10_000);
            assertEquals(views, cluster.node(2).views.size());
        }
    }
}
