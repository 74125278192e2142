package org.gatun.engine.totem.srp;

import static org.gatun.sim.cluster.ScriptedRing.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a ring of three nodes that forms on a LAN, and whose paths then become longer. */
final class LongPathTest {
    private final ScriptedRing cluster =
            new ScriptedRing(3, RingSettings.ofThreeNodes().withNetMtu(65_000));

    @AfterEach
    void close() {
        cluster.close();
    }

    private void formAndLengthen(final int rotationMs) {
        cluster.datagramLength = 1400;
        cluster.grouped = true;
        cluster.recording = false;
        cluster.form(1, 2, 3);
        cluster.nodes.forEach(node -> node.ring.updateQuorumRule(new FencingDeadlineTest.Majority(3, 0)));
        cluster.latencyNs = rotationMs * MS / 3;
    }

    /**
     * Nodes 1 and 2 each send 400 kB every two seconds. The window doubles during their first two messages. From then on,
     * a message must take less than four rotations. With the minimum window it takes more than five.
     */
    @ParameterizedTest
    @CsvSource({"10, 0", "50, 0", "50, 1000", "150, 0"})
    void shouldOpenTheWindowForLongMessagesAndKeepItOpen(final int rotationMs, final int offsetMs) {
        formAndLengthen(rotationMs);
        final MemorySegment message = MemorySegment.ofArray(new byte[400_000]);
        final long[] sentNs = new long[3];
        final List<Long> latenciesMs = new ArrayList<>();
        cluster.onDelivery = (node, sender, value) -> {
            if (node == sender) {
                latenciesMs.add((cluster.nowNs() - sentNs[sender]) / MS);
            }
        };
        for (int i = 0; i < 7; i++) {
            for (int node = 1; node <= 2; node++) {
                sentNs[node] = cluster.nowNs();
                assertTrue(cluster.node(node).multicast(message, (int) message.byteSize()));
                cluster.run(node == 1 ? offsetMs : 2000 - offsetMs);
            }
        }
        assertEquals(14, latenciesMs.size());
        assertTrue(latenciesMs.stream().skip(4).allMatch(ms -> ms < 4 * rotationMs), latenciesMs::toString);
    }

    /** The token is held for most of the time, which must not count. T / 8 is 456 ms. */
    @Test
    void shouldReportTheRotationTimeOfAnIdleRing() {
        formAndLengthen(600);
        cluster.run(10_000);
        cluster.nodes.forEach(node -> assertEquals(600_000, node.statistic("engine.median_rotation_us"), 1000));
        cluster.latencyNs = 50_000;
        cluster.run(10_000);
        cluster.nodes.forEach(node -> assertEquals(0, node.statistic("engine.median_rotation_us"), 1000));
    }
}
