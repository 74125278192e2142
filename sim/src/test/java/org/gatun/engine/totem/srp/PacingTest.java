package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Random;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks a bulk sender behind switch queues that are shorter than its token visits, in virtual time. */
final class PacingTest {
    private static final int MESSAGE_BYTES = 1400;
    /** The Ethernet, IP, UDP and knet overhead of a datagram. */
    private static final int OVERHEAD_BYTES = 130;

    private final ScriptedRing cluster = new ScriptedRing(3, new RingSettings().withNetMtu(65_000));
    private final MemorySegment message = MemorySegment.ofArray(new byte[MESSAGE_BYTES]);
    private final Random random = new Random(1);
    /** The numbers of messages by sender, and by receiver and sender. */
    private final int[] sent = new int[4];

    private final int[][] delivered = new int[4][4];
    private boolean overflows;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Forms a ring on a switch whose egress ports have a line rate and a queue with tail drop. */
    private void form(final int mbit, final int queueKib, final int delayUs, final double lossPercent) {
        final long[] idleAtNs = new long[cluster.nodes.size() + 1];
        final double nsPerByte = 8000.0 / mbit;
        cluster.datagramLength = 1400;
        cluster.grouped = true;
        cluster.recording = false;
        cluster.latencyNs = delayUs * 1000L;
        cluster.queueingNs = (to, bytes) -> {
            final int datagrams = Math.ceilDiv(bytes.length, cluster.datagramLength);
            final long delayNs = Math.max(0, idleAtNs[to.id] - cluster.nowNs())
                    + (long) (nsPerByte * (bytes.length + datagrams * OVERHEAD_BYTES));
            overflows = delayNs > nsPerByte * queueKib * 1024;
            if (!overflows) {
                idleAtNs[to.id] = cluster.nowNs() + delayNs;
            }
            overflows |= random.nextDouble() > Math.pow(1 - lossPercent / 100, datagrams);
            return delayNs;
        };
        cluster.loss = hop -> overflows;
        cluster.form(1, 2, 3);
        cluster.nodes.forEach(node -> node.gathers.clear());
        cluster.onDelivery = (node, sender, value) -> assertEquals(delivered[node][sender]++, value);
    }

    private boolean send(final int node) {
        message.set(ValueLayout.JAVA_INT_UNALIGNED, 0, sent[node]);
        final boolean isQueued = cluster.node(node).multicast(message, MESSAGE_BYTES);
        sent[node] += isQueued ? 1 : 0;
        return isQueued;
    }

    /** Keeps the send queue of node 2 full for a time, and returns the throughput at node 1 in Mbit/s. */
    private double flood(final int ms) {
        final int before = delivered[1][2];
        for (int i = 0; i < ms; i++) {
            while (send(2)) {
                continue;
            }
            cluster.run(1);
        }
        return (delivered[1][2] - before) * MESSAGE_BYTES * 8.0 / 1000 / ms;
    }

    /** Without pacing, the rows reach 38, 65, 53, 329 and 522 Mbit/s. */
    @ParameterizedTest
    @CsvSource({"100, 64, 2000, 72", "100, 64, 500, 72", "100, 32, 500, 68", "1000, 128, 500, 650", "1000, 64, 100, 700"
    })
    void shouldKeepTheBottleneckBusyWithoutOverflowingItsQueue(
            final int mbit, final int queueKib, final int delayUs, final int minMbit) {
        form(mbit, queueKib, delayUs, 0);
        flood(1000);
        final double actual = flood(2000);
        assertTrue(actual >= minMbit, () -> "Mbit/s: " + actual);
        final long retransmitted = cluster.node(2).statistic("srp.mcast_retx");
        assertTrue(retransmitted < delivered[1][2] / 50, () -> "retransmitted: " + retransmitted);
        cluster.nodes.forEach(node -> assertEquals(List.of(), node.gathers));
    }

    @ParameterizedTest
    @CsvSource({"0.1, 550", "1, 450", "5, 280"})
    void shouldNotMistakeRandomLossForAFullQueue(final double lossPercent, final int minMbit) {
        form(1000, 512, 300, lossPercent);
        flood(500);
        final double actual = flood(1500);
        assertTrue(actual >= minMbit, () -> "Mbit/s: " + actual);
    }

    /** A rotation takes 1.5 ms without data, so a paced visit may take 12 ms. The queue adds 5 ms. */
    @Test
    void shouldDelayAnotherSenderByAtMostOnePacedVisit() {
        form(100, 64, 500, 0);
        flood(1000);
        for (int i = 0; i < 50; i++) {
            flood(60 + i);
            assertTrue(send(1));
            flood(20);
            assertEquals(sent[1], delivered[3][1]);
        }
    }

    /** One burst takes at most the queue's 5 ms, and the rotation 1.5 ms. */
    @Test
    void shouldNotPaceWhileAnotherNodeKeepsSending() {
        form(100, 64, 500, 0);
        flood(1000);
        int late = 0;
        for (int i = 0; i < 100; i++) {
            assertTrue(send(1));
            flood(7);
            late += sent[1] == delivered[3][1] ? 0 : 1;
        }
        assertTrue(late <= 10, "late: " + late);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldLoseNothingIfARingChangesDuringAPacedVisit(final int gatheringNode) {
        form(100, 64, 2000, 0);
        for (int i = 0; i < 10; i++) {
            flood(1500 + 3 * i);
            cluster.node(gatheringNode).ring.forceGather();
        }
        cluster.run(3000);
        for (final ScriptedNode node : cluster.nodes) {
            assertTrue(node.operational(1, 2, 3));
            assertEquals(sent[2], delivered[node.id][2]);
        }
    }

    /** C corosync's timers assume that a visit is short. */
    @Test
    void shouldSendOneBurstPerVisitInAMixedRing() {
        cluster.node(3).capabilities.clear();
        form(100, 64, 2000, 0);
        flood(3000);
        cluster.wire.clear();
        cluster.recording = true;
        flood(1000);
        final List<ScriptedRing.Sent> frames =
                cluster.wire.stream().filter(frame -> frame.from() == 2).toList();
        assertTrue(frames.size() > 100);
        for (int i = 1; i < frames.size(); i++) {
            if (frames.get(i - 1).type() == TotemHeader.MCAST) {
                assertEquals(frames.get(i - 1).timeNs(), frames.get(i).timeNs());
            }
        }
    }
}
