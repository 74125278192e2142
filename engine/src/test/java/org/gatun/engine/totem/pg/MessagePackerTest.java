package org.gatun.engine.totem.pg;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.gatun.engine.totem.SendQueueLevel;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MessagePackerTest {
    private static final int HEADER = 5;
    private static final int PACKET_MAX = SingleNodeRing.NET_MTU - PacketFormat.HEADER_LENGTH;

    @Test
    void shouldFragmentLargeMessageAfterSmallOneLikeCCorosync() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final MemorySegment s = segment(8192, 1);
            assertTrue(node.send(s, 168, 0));
            assertTrue(node.send(s, 0, 4184));
            node.run(300);
            assertEquals(
                    List.of("f1 c0 [173, 1225]", "f2 c1 [1400]", "f3 c2 [1400]", "f0 c3 [164]"),
                    describe(node.packets));
        }
    }

    @Test
    void shouldLetSmallMessagesShareAPacketOfTheNextVisit() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final MemorySegment s = segment(100, 2);
            for (int i = 0; i < 3; i++) {
                assertTrue(node.send(s, 16, 16));
            }
            assertEquals(0, node.packets.size());
            node.run(300);
            assertEquals(List.of("f0 c0 [37, 37, 37]"), describe(node.packets));
        }
    }

    /** The frame outgrows a small slot by its length fields, or by its pieces, and then reaches its limit of pieces. */
    @ParameterizedTest
    @CsvSource({"1410, 0", "1410, 50", "65446, 0", "65446, 50", "65446, 300"})
    void shouldDeliverMoreShortMessagesThanAPacketHolds(final int netMtu, final int length) {
        try (SingleNodeRing node = new SingleNodeRing(netMtu).started()) {
            final List<byte[]> sent = new ArrayList<>();
            for (int i = 0; i < 2500; i++) {
                final MemorySegment message = segment(length, i);
                assertTrue(node.send(message, length / 2, length - length / 2));
                sent.add(SingleNodeRing.bytes(message, 0, length));
            }
            node.run(300);
            assertSame(sent, node.messages);
        }
    }

    /** The caller gets the exception, and no part of the invalid message is left in front of the next one. */
    @Test
    void shouldQueueNothingWhenMessageIsOutOfBounds() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final MemorySegment s = segment(100, 2);
            assertThrows(IndexOutOfBoundsException.class, () -> node.send(s, 16, 85));
            assertThrows(IndexOutOfBoundsException.class, () -> node.send(s, 101, 0));
            assertTrue(node.send(s, 16, 16));
            node.run(300);
            assertEquals(List.of("f0 c0 [37]"), describe(node.packets));
        }
    }

    @Test
    void shouldSendAMessageThatFillsAPacketUnfragmented() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            assertTrue(node.send(segment(PACKET_MAX, 3), 0, PACKET_MAX - 2 - HEADER));
            node.run(300);
            assertEquals(List.of("f0 c0 [1400]"), describe(node.packets));
        }
    }

    @Test
    void shouldRestartFragmentNumbersWhenSomethingWasStaged() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final MemorySegment s = segment(2000, 4);
            assertTrue(node.send(s, 1000, 1000));
            assertTrue(node.send(s, 1000, 1000));
            node.run(300);
            assertEquals(List.of("f1 c0 [1400]", "f1 c1 [605, 793]", "f0 c1 [1212]"), describe(node.packets));
        }
    }

    @Test
    void shouldStartNewPacketForNewPacketMessage() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final MemorySegment s = segment(4000, 6);
            assertTrue(node.sendInNewPacket(s, 8));
            assertTrue(node.send(s, 16, 16));
            assertTrue(node.sendInNewPacket(s, 18));
            assertTrue(node.send(s, 1000, 1000));
            assertTrue(node.sendInNewPacket(s, 28));
            assertTrue(node.sendInNewPacket(s, 1500));
            node.run(300);
            assertEquals(
                    List.of(
                            "f0 c0 [13, 37]",
                            "f1 c0 [23, 1375]",
                            "f0 c1 [630]",
                            "f0 c0 [33]",
                            "f1 c0 [1400]",
                            "f0 c1 [105]"),
                    describe(node.packets));
        }
    }

    /** The sender is in the middle of a fragment chain of small messages whenever the new node joins. */
    @Test
    void shouldDeliverNewPacketMessageToJoiningNode() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final MemorySegment s = segment(4000, 7);
            for (int i = 0; i < 100; i++) {
                assertTrue(node.send(s, 50, i));
            }
            assertTrue(node.sendInNewPacket(s, 1));
            for (int i = 0; i < 100; i++) {
                assertTrue(node.send(s, 50, i));
            }
            node.run(300);
            final List<byte[]> newPacketMessages = List.of(node.messages.get(100));
            final int at = describe(node.packets)
                    .indexOf(describe(node.packets).stream()
                            .filter(packet -> packet.contains("c0 [6, "))
                            .findAny()
                            .orElseThrow());
            assertTrue(at > 3);
            for (int joinIndex = 0; joinIndex <= at; joinIndex++) {
                final RecordingPacketReceiver other = new RecordingPacketReceiver();
                node.packets.subList(joinIndex, node.packets.size()).forEach(other::packet);
                assertSame(
                        newPacketMessages,
                        other.messages.stream()
                                .filter(message -> message.length == 1)
                                .toList());
                assertSame(
                        node.messages.subList(101, 201),
                        other.messages.subList(other.messages.size() - 100, other.messages.size()));
            }
        }
    }

    @Test
    void shouldWrapFragmentNumbersPastZero() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final int body = 1400 * 300;
            assertTrue(node.send(segment(body, 5), 0, body));
            node.run(2000);
            final List<String> packets = describe(node.packets);
            assertEquals("f255 c254 [1400]", packets.get(254));
            assertEquals("f1 c255 [1400]", packets.get(255));
            assertEquals("f2 c1 [1400]", packets.get(256));
            assertEquals(1, node.messages.size());
            assertEquals(body, node.messages.get(0).length);
        }
    }

    /** Every message is delivered intact and in order, both at the sender and at another receiver. */
    @Property(tries = 60)
    void shouldDeliverWhatWasSent(@ForAll("messages") final List<int[]> lengths, @ForAll final long seed) {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final Random random = new Random(seed);
            final List<byte[]> sent = new ArrayList<>();
            for (final int[] parts : lengths) {
                final byte[] bytes = new byte[parts[0] + parts[1]];
                random.nextBytes(bytes);
                assertTrue(
                        random.nextInt(4) == 0
                                ? node.sendInNewPacket(MemorySegment.ofArray(bytes), bytes.length)
                                : node.send(MemorySegment.ofArray(bytes), parts[0], parts[1]));
                sent.add(bytes);
                if (random.nextInt(3) == 0) {
                    node.run(1 + random.nextInt(200));
                }
            }
            node.run(2000);
            final RecordingPacketReceiver other = new RecordingPacketReceiver();
            for (final byte[] packet : node.packets) {
                assertTrue(packet.length <= PACKET_MAX + PacketFormat.HEADER_LENGTH);
                other.packet(packet);
            }
            assertSame(sent, node.messages);
            assertSame(sent, other.messages);
        }
    }

    @Provide
    Arbitrary<List<int[]>> messages() {
        final Arbitrary<Integer> part = Arbitraries.frequencyOf(
                net.jqwik.api.Tuple.of(6, Arbitraries.integers().between(0, 200)),
                net.jqwik.api.Tuple.of(3, Arbitraries.integers().between(1380, 1410)),
                net.jqwik.api.Tuple.of(3, Arbitraries.integers().between(0, 6000)),
                net.jqwik.api.Tuple.of(1, Arbitraries.integers().between(6000, 200_000)));
        return part.array(int[].class).ofSize(2).list().ofMinSize(1).ofMaxSize(25);
    }

    /** Fills the send queue. A rejected message must leave no trace, and an accepted one must never be truncated. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void shouldQueueMessagesAtomicallyWhenQueueIsFull(final long seed) {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final Random random = new Random(seed);
            final int largest = seed % 2 == 0 ? 3000 : 30_000;
            final MemorySegment s = segment(2 * largest, seed);
            final List<byte[]> sent = new ArrayList<>();
            int rejected = 0;
            while (rejected < 200) {
                final int head = random.nextInt(largest);
                final int body = random.nextInt(largest);
                if (random.nextInt(4) == 0 ? node.sendInNewPacket(s, head + body) : node.send(s, head, body)) {
                    sent.add(SingleNodeRing.bytes(s, 0, head + body));
                } else {
                    rejected++;
                }
            }
            node.run(5000);
            assertSame(sent, node.messages);
        }
    }

    @Test
    void shouldCompleteAMessageThatNeedsMorePacketsThanEstimated() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final MemorySegment s = segment(4000, 9);
            int sent = 0;
            // Each message needs four packets, where C corosync estimates three.
            while (node.send(s, 1401, 1401)) {
                sent++;
            }
            assertEquals(0, node.layer.available());
            node.run(2000);
            assertEquals(sent, node.messages.size());
        }
    }

    @Test
    void shouldRejectAMessageThatNoReceiverCouldAssemble() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final MemorySegment s = segment(MessageReassemblyBuffer.MAX, 10);
            assertThrows(
                    IllegalArgumentException.class, () -> node.send(s, 0, MessageReassemblyBuffer.MAX - HEADER + 1));
        }
    }

    @Test
    void shouldReserveSameUnitsAsCCorosync() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final GroupLayer queue = node.layer;
            assertEquals(1, queue.reserve(1384));
            assertEquals(2, queue.reserve(1385));
            assertEquals(4, queue.reserved());
            assertEquals(-1, queue.reserve(4_117_805));
            assertEquals(0, queue.reserve(4_117_804));
            final int most = queue.reserve(4_117_804 - 4 * 1386);
            assertTrue(most > 0);
            assertEquals(SendQueueLevel.CRITICAL, queue.queueLevel());
            assertEquals(0, queue.reserve(5000));
            queue.release(most);
            queue.release(3);
            assertEquals(1, queue.reserved());
            assertEquals(SendQueueLevel.LOW, queue.queueLevel());
        }
    }

    @Test
    void shouldKeepTheLevelBetweenTheBands() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            final GroupLayer queue = node.layer;
            final int capacity = node.ring.sender().queueCapacity();
            assertEquals(SendQueueLevel.LOW, queue.queueLevel());
            final int third = reservePercent(queue, capacity, 35);
            assertEquals(SendQueueLevel.LOW, queue.queueLevel());
            final int nearHalf = reservePercent(queue, capacity, 10);
            assertEquals(SendQueueLevel.GOOD, queue.queueLevel());
            final int half = reservePercent(queue, capacity, 10);
            assertEquals(SendQueueLevel.GOOD, queue.queueLevel());
            final int more = reservePercent(queue, capacity, 10);
            assertEquals(SendQueueLevel.HIGH, queue.queueLevel());
            final int most = reservePercent(queue, capacity, 12);
            assertEquals(SendQueueLevel.CRITICAL, queue.queueLevel());
            queue.release(most);
            assertEquals(SendQueueLevel.HIGH, queue.queueLevel());
            queue.release(more + half);
            assertEquals(SendQueueLevel.GOOD, queue.queueLevel());
            queue.release(nearHalf + third);
            assertEquals(SendQueueLevel.LOW, queue.queueLevel());
        }
    }

    private static int reservePercent(final GroupLayer queue, final int capacity, final int percent) {
        int units = 0;
        for (int i = 0; i < capacity * percent / 100; i++) {
            units += queue.reserve(1000);
        }
        assertFalse(units == 0);
        return units;
    }

    private static MemorySegment segment(final int length, final long seed) {
        final byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return MemorySegment.ofArray(bytes);
    }

    private static List<String> describe(final List<byte[]> packets) {
        return packets.stream()
                .map(packet -> {
                    final SegmentView s = new SegmentView(MemorySegment.ofArray(packet));
                    assertTrue(PacketFormat.isValid(s, 0, packet.length, /* bigEndian= */ false));
                    final List<Integer> lengths = new ArrayList<>();
                    for (int i = 0; i < PacketFormat.count(s, 0, /* bigEndian= */ false); i++) {
                        lengths.add(PacketFormat.pieceLength(s, 0, i, /* bigEndian= */ false));
                    }
                    return "f" + PacketFormat.fragmented(s, 0) + " c" + PacketFormat.continuation(s, 0) + " " + lengths;
                })
                .toList();
    }

    private static void assertSame(final List<byte[]> expected, final List<byte[]> actual) {
        assertEquals(expected.size(), actual.size());
        for (int i = 0; i < expected.size(); i++) {
            assertArrayEquals(expected.get(i), actual.get(i), "message " + i);
        }
    }
}
