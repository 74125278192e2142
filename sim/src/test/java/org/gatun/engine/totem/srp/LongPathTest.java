package org.gatun.engine.totem.srp;

import static org.gatun.sim.cluster.ScriptedRing.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
     * Lets nodes 1 and 2 each send 400 kB every two seconds, and returns each node's times to its own delivery. The window
     * doubles during the first two messages of a node, so their times are omitted.
     *
     * @param offsetMs the time by which node 2 sends later than node 1
     */
    private Map<Integer, List<Long>> measureLatenciesMs(final int offsetMs) {
        final MemorySegment message = MemorySegment.ofArray(new byte[400_000]);
        final long[] sentNs = new long[3];
        final Map<Integer, List<Long>> latenciesMs = Map.of(1, new ArrayList<>(), 2, new ArrayList<>());
        cluster.onDelivery = (node, sender, value) -> {
            if (node == sender) {
                latenciesMs.get(sender).add((cluster.nowNs() - sentNs[sender]) / MS);
            }
        };
        for (int i = 0; i < 7; i++) {
            for (int node = 1; node <= 2; node++) {
                sentNs[node] = cluster.nowNs();
                assertTrue(cluster.node(node).multicast(message, (int) message.byteSize()));
                cluster.run(node == 1 ? offsetMs : 2000 - offsetMs);
            }
        }
        for (final List<Long> ofNode : latenciesMs.values()) {
            assertEquals(7, ofNode.size());
            ofNode.subList(0, 2).clear();
        }
        return latenciesMs;
    }

    /** With the minimum window, a message takes more than five rotations. */
    @ParameterizedTest
    @CsvSource({"10, 0", "50, 0", "50, 1000", "150, 0"})
    void shouldOpenTheWindowForLongMessagesAndKeepItOpen(final int rotationMs, final int offsetMs) {
        formAndLengthen(rotationMs);
        final Map<Integer, List<Long>> latenciesMs = measureLatenciesMs(offsetMs);
        assertTrue(
                latenciesMs.values().stream().flatMap(List::stream).allMatch(ms -> ms < 4 * rotationMs),
                latenciesMs::toString);
    }

    /** If node 1 took its own hold for queueing delay, each of its messages would take more than two rotations. */
    @ParameterizedTest
    @ValueSource(ints = {10, 50})
    void shouldKeepTheWindowOfTheRepresentativeAfterItsOwnHold(final int rotationMs) {
        formAndLengthen(rotationMs);
        final List<Long> latenciesMs = measureLatenciesMs(0).get(1);
        assertTrue(latenciesMs.getLast() < 2 * rotationMs, latenciesMs::toString);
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
