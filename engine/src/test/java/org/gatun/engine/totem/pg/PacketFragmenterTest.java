package org.gatun.engine.totem.pg;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends packets of knet's size through a transport whose datagrams are much shorter. */
final class PacketFragmenterTest {
    private static final int NET_MTU = 65_446;

    private static void assertMessages(final List<byte[]> expected, final List<byte[]> actual) {
        assertEquals(expected.size(), actual.size());
        for (int i = 0; i < expected.size(); i++) {
            assertArrayEquals(expected.get(i), actual.get(i), "message " + i);
        }
    }

    private static List<byte[]> sendRandomMessages(
            final SingleNodeRing node, final Random random, final int maxLength) {
        final List<byte[]> sent = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            final byte[] bytes = new byte[random.nextInt(i % 100 == 0 ? maxLength : i % 3 == 0 ? 3000 : 20)];
            random.nextBytes(bytes);
            assertTrue(node.send(MemorySegment.ofArray(bytes), 0, bytes.length));
            sent.add(bytes);
            node.run(random.nextInt(40) == 0 || i % 20 == 0 ? 1 : 0);
        }
        node.run(1000);
        return sent;
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 401, 1400, 1401, 8900})
    void shouldSplitEveryPacketIntoAnEquivalentChain(final int maxLength) {
        try (SingleNodeRing node = new SingleNodeRing(NET_MTU).started()) {
            final List<byte[]> sent = sendRandomMessages(node, new Random(maxLength), 200_000);
            final PacketFragmenter fragmenter = new PacketFragmenter();
            final RecordingPacketReceiver other = new RecordingPacketReceiver();
            final byte[] part = new byte[maxLength];
            for (final byte[] packet : node.packets) {
                do {
                    final int length = fragmenter.writeNext(
                            MemorySegment.ofArray(packet), 0, MemorySegment.ofArray(part), 0, maxLength);
                    other.packet(Arrays.copyOf(part, length));
                } while (fragmenter.isInProgress());
            }
            assertMessages(sent, other.messages);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1200, 1400, 1401, 8900})
    void shouldDeliverEveryMessageInFramesOfOneDatagramWhileNoLongBurstHasPassed(final int maxFrameLength) {
        try (SingleNodeRing node = new SingleNodeRing(NET_MTU).started()) {
            node.maxFrameLength = maxFrameLength;
            final List<byte[]> sent = sendRandomMessages(node, new Random(maxFrameLength), 30_000);
            final RecordingPacketReceiver other = new RecordingPacketReceiver();
            for (final byte[] packet : node.packets) {
                assertTrue(packet.length + SingleNodeRing.MCAST_LENGTH <= maxFrameLength);
                other.packet(packet);
            }
            assertMessages(sent, node.messages);
            assertMessages(sent, other.messages);
        }
    }

    /** A node that joins must get the whole of a message whose first parts were sent in the previous ring. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldRestartASplitMessageInANewRing(final int visits) {
        try (SingleNodeRing node = new SingleNodeRing(NET_MTU).started()) {
            node.maxFrameLength = 1400;
            final byte[] bytes = new byte[1_000_000];
            new Random(visits).nextBytes(bytes);
            assertTrue(node.send(MemorySegment.ofArray(bytes), 0, bytes.length));
            node.gatherAfterVisits(visits);
            assertEquals(List.of(), node.messages);
            node.installRing();
            node.run(1000);
            final RecordingPacketReceiver joiner = new RecordingPacketReceiver();
            node.packets.forEach(joiner::packet);
            final int bytesBeforeFirstLongPacket = node.packets.stream()
                    .mapToInt(packet -> packet.length)
                    .takeWhile(length -> length < 1400)
                    .sum();
            assertTrue(bytesBeforeFirstLongPacket >= NET_MTU, "the new ring's path is not known to pass long bursts");
            assertMessages(List.of(bytes), node.messages);
            assertMessages(List.of(bytes), joiner.messages);
        }
    }

    @Test
    void shouldLeaveFramesBelowTheBaseMtuToTheTransport() {
        try (SingleNodeRing node = new SingleNodeRing(NET_MTU).started()) {
            node.maxFrameLength = 421;
            final byte[] bytes = new byte[1000];
            assertTrue(node.send(MemorySegment.ofArray(bytes), 0, bytes.length));
            node.run(1000);
            assertEquals(1, node.packets.size());
            assertMessages(List.of(bytes), node.messages);
        }
    }

    @Test
    void shouldSendWholePacketsOnceALongBurstHasPassed() {
        try (SingleNodeRing node = new SingleNodeRing(NET_MTU).started()) {
            node.maxFrameLength = 1400;
            final byte[] bytes = new byte[1_000_000];
            assertTrue(node.send(MemorySegment.ofArray(bytes), 0, bytes.length));
            node.run(1000);
            assertTrue(node.packets.getFirst().length < 1400);
            assertTrue(node.packets.stream().anyMatch(packet -> packet.length > 60_000));
            assertMessages(List.of(bytes), node.messages);
        }
    }
}
