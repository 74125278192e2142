package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Random;
import org.gatun.engine.totem.srp.buffer.SortQueue;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the retransmission of long frames over paths that never pass them in one burst. */
final class SegmentedRetransmissionTest {
    private static final int QUEUE_BYTES = 16_000;

    private final ScriptedRing cluster = new ScriptedRing(4, new RingSettings().withNetMtu(65_000));
    private final Random random = new Random(1);
    private final byte[][] payloads = {new byte[65_000], new byte[20_001], new byte[100], new byte[65_000]};

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Sends the payloads from node 2. Nodes 1 and 3 miss the long ones, so nodes 2 and 4 both retransmit. */
    private void sendThroughSmallQueues(final int lossPercent) {
        cluster.datagramLength = 1400;
        cluster.form(1, 2, 3, 4);
        cluster.nodes.forEach(node -> node.gathers.clear());
        cluster.loss =
                hop -> hop.to().id % 2 == 1 && hop.bytes().length > QUEUE_BYTES || random.nextInt(100) < lossPercent;
        for (final byte[] payload : payloads) {
            random.nextBytes(payload);
            cluster.node(2).sendBytes(payload);
        }
    }

    private void assertDelivered() {
        cluster.nodes.forEach(node -> assertArrayEquals(payloads, node.payloads.toArray(), node::toString));
    }

    private List<byte[]> segments() {
        return cluster.wire.stream()
                .map(ScriptedRing.Sent::bytes)
                .filter(bytes ->
                        ExtensionEnvelope.frameType(new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length))
                                == ExtensionEnvelope.SEGMENT)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 20})
    void shouldDeliverLongFramesWithoutANewRing(final int lossPercent) {
        sendThroughSmallQueues(lossPercent);
        cluster.run(3000);
        assertDelivered();
        cluster.nodes.forEach(node -> assertEquals(List.of(), node.gathers));
    }

    @Test
    void shouldDeliverLongFramesDuringRecovery() {
        sendThroughSmallQueues(0);
        cluster.runUntil("a segment", 1000, all -> !segments().isEmpty());
        cluster.node(1).ring.forceGather();
        cluster.run(1000);
        assertDelivered();
    }

    /** The byte limit allows one long frame per visit, so a token hold after each rotation would cost minutes. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldNotHoldTheTokenWhileALaggingMemberCatchesUp(final boolean mixed, final boolean inRecovery) {
        if (mixed) {
            cluster.node(1).capabilities.clear();
            cluster.node(3).capabilities.clear();
        }
        cluster.datagramLength = 1400;
        cluster.form(1, 2, 3, 4);
        cluster.loss = hop -> hop.to().id % 2 == 1 && hop.bytes().length > 1000;
        int sent = 0;
        while (sent < 300 && cluster.node(2).sendQueue().available() > 0) {
            cluster.node(2).sendBytes(payloads[0]);
            sent++;
            cluster.run(1);
        }
        final int frames = sent;
        if (inRecovery) {
            cluster.node(2).ring.forceGather();
        }
        cluster.run(500);
        cluster.loss = hop -> false;
        // A C representative that has begun to hold the token does so until the aru has moved.
        cluster.runUntil(
                "all frames",
                mixed && inRecovery ? 3000 : 1000,
                all -> all.node(3).payloads.size() == frames);
    }

    /** The requested frames are short enough to be retransmitted whole, and together exceed the bytes of a visit. */
    @Test
    void shouldSendNewMessagesWhileRetransmissionsFillTheByteLimit() {
        cluster.receiveBufferBytes = 25_500;
        cluster.form(1, 2, 3, 4);
        cluster.loss = hop -> hop.to().id == 3 && hop.bytes().length > 1000;
        final int frames = 12;
        for (int i = 0; i < frames; i++) {
            cluster.node(4).sendBytes(new byte[5100]);
        }
        cluster.run(100);
        assertEquals(frames, cluster.node(1).payloads.size());
        cluster.node(4).sendBytes(new byte[5100]);
        cluster.runUntil("the new message", 20, all -> all.node(1).payloads.size() > frames);
    }

    /** A mixed ring cannot retransmit in segments, so a long frame that overflows the queue would block it for good. */
    @Test
    void shouldSplitPacketsInMixedRingUntilTheirLengthHasPassed() {
        cluster.datagramLength = 1400;
        cluster.grouped = true;
        cluster.node(1).capabilities.clear();
        cluster.form(1, 2);
        final MemorySegment message = MemorySegment.ofArray(payloads[0]);
        for (final boolean split : new boolean[] {true, false}) {
            cluster.wire.clear();
            assertTrue(cluster.node(2).multicast(message, 60_000));
            cluster.run(100);
            final int longest = cluster.sent(0, TotemHeader.MCAST).stream()
                    .mapToInt(sent -> sent.bytes().length)
                    .max()
                    .orElseThrow();
            assertEquals(split, longest <= 1400);
        }
    }

    @Test
    void shouldSendNoSegmentsToCorosyncNodes() {
        cluster.node(4).capabilities.clear();
        sendThroughSmallQueues(0);
        cluster.run(50);
        assertEquals(List.of(), segments());
        assertFalse(cluster.node(4).payloads.isEmpty());
    }

    /** No frame is released while a member misses all of them. */
    @Test
    void shouldStopSplittingPacketsBeforeTheirPartsFillTheSortQueue() {
        cluster.datagramLength = 1400;
        cluster.grouped = true;
        cluster.form(1, 2);
        cluster.wire.clear();
        cluster.loss = hop -> hop.type() != TotemHeader.ORF_TOKEN && hop.bytes().length > 1000;
        final MemorySegment message = MemorySegment.ofArray(payloads[0]);
        for (int i = 0; i < 100; i++) {
            assertTrue(cluster.node(1).multicast(message, 60_000));
            cluster.run(10);
        }
        final List<Integer> lengths = cluster.wire.stream()
                .filter(sent -> sent.bytes()[3] == TotemHeader.MCAST)
                .map(sent -> sent.bytes().length)
                .toList();
        assertTrue(lengths.stream().limit(SortQueue.SIZE / 4).allMatch(length -> length <= 1400));
        assertTrue(lengths.stream().anyMatch(length -> length > QUEUE_BYTES));
    }

    @ParameterizedTest
    @CsvSource({"65000, -1", "65000, 64999", "65000, 2147483647", "-1, 0", "10, 0", "1000000, 0"})
    void shouldDropSegmentThatExceedsItsFrame(final int length, final int position) {
        sendThroughSmallQueues(0);
        cluster.runUntil("a segment", 1000, all -> !segments().isEmpty());
        final ByteBuffer segment =
                ByteBuffer.wrap(segments().getFirst().clone()).order(ByteOrder.LITTLE_ENDIAN);
        segment.putInt(ExtensionEnvelope.BODY + 16, length).putInt(ExtensionEnvelope.BODY + 20, position);
        final long droppedBefore = cluster.node(1).statistic("srp.rx_msg_dropped");
        cluster.node(1).inject(segment.array());
        assertEquals(droppedBefore + 1, cluster.node(1).statistic("srp.rx_msg_dropped"));
        cluster.run(1000);
        assertDelivered();
    }
}
