package org.gatun.engine.totem.pg;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TestPacket;
import org.gatun.engine.totem.srp.wire.CapturedFrames;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;

final class MessageReassemblyBufferTest {
    private static final int MCAST_LENGTH = 45;
    private static final int TYPE_MCAST = 1;

    private final RecordingPacketReceiver node = new RecordingPacketReceiver();

    /** The packet is a node's first message, a votequorum node info, as one piece of 37 bytes. */
    @Test
    void shouldDeliverACapturedPacketOfOneMessage() {
        node.packet(captured(0, 0, 37));
        assertEquals(List.of(GroupName.SERVICES), node.groups);
        assertEquals(32, node.messages.get(0).length);
        assertEquals(5, node.messages.get(0)[2]);
    }

    @Test
    void shouldDeliverACapturedPacketOfThreeMessages() {
        node.packet(captured(0, 0, 37, 37, 40));
        assertEquals(List.of(GroupName.SERVICES, GroupName.SERVICES, GroupName.SYNC), node.groups);
        assertEquals(List.of(32, 32, 32), lengths());
    }

    @Test
    void shouldAssembleACapturedFragmentChain() {
        final byte[] first = captured(1, 0, 173, 1225);
        node.packet(first);
        assertEquals(List.of(168), lengths());
        node.packet(captured(2, 1, 1400));
        node.packet(captured(3, 2, 1400));
        assertEquals(1, node.messages.size());
        node.packet(captured(0, 3, 164));
        assertEquals(List.of(168, 4184), lengths());
        assertEquals(0, node.counters.rxMsgDropped);
    }

    @Test
    void shouldReadThePacketsOfAForeignByteOrder() {
        final byte[] packet = captured(0, 0, 37, 37, 40);
        final MemorySegment s = MemorySegment.ofArray(packet);
        swap(packet, 0, 2, 6, 8, 10, 12);
        int piece = 14;
        for (final int length : new int[] {37, 37, 40}) {
            swap(packet, piece, piece + 2);
            piece += length;
        }
        node.unpacker.onPacket(new TestPacket(RecordingPacketReceiver.SENDER, s, /* isBigEndian= */ true));
        assertEquals(List.of(32, 32, 32), lengths());
        node.packet(packet);
        assertEquals(1, node.counters.rxMsgDropped);
    }

    @Test
    void shouldDiscardUpToFirstUnfragmentedPacketWhenJoiningMidChain() {
        node.packet(RecordingPacketReceiver.packetOf(5, 4, RecordingPacketReceiver.message(1)));
        node.packet(RecordingPacketReceiver.packetOf(6, 5, RecordingPacketReceiver.message(2)));
        node.packet(RecordingPacketReceiver.packetOf(
                0, 6, RecordingPacketReceiver.message(3), RecordingPacketReceiver.message(4)));
        assertEquals(0, node.messages.size());
        node.packet(RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(5)));
        assertEquals(1, node.messages.size());
    }

    /** Messages that a C node would discard in the same situation must not reach the services here either. */
    @Test
    void shouldDiscardChainThatStartsInsideAnother() {
        node.packet(RecordingPacketReceiver.packetOf(2, 1, RecordingPacketReceiver.message(1)));
        final byte[] message = RecordingPacketReceiver.message(2);
        node.packet(
                RecordingPacketReceiver.packetOf(1, 2, RecordingPacketReceiver.message(3), Arrays.copyOf(message, 4)));
        node.packet(RecordingPacketReceiver.packetOf(
                0, 1, Arrays.copyOfRange(message, 4, 6), RecordingPacketReceiver.message(4)));
        assertEquals(0, node.messages.size());
        node.packet(RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(5)));
        assertEquals(1, node.messages.size());
    }

    @Test
    void shouldStartCleanlyWhenAnUnfragmentedPacketBreaksAChain() {
        final byte[] message = RecordingPacketReceiver.message(1);
        node.packet(RecordingPacketReceiver.packetOf(1, 0, Arrays.copyOf(message, 3)));
        node.packet(RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(2)));
        assertEquals(0, node.messages.size());
        node.packet(RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(3)));
        assertEquals(List.of(1), lengths());
    }

    @Test
    void shouldReassembleEachSenderSeparately() {
        final byte[] message = RecordingPacketReceiver.message(1);
        node.packet(3, RecordingPacketReceiver.packetOf(1, 0, Arrays.copyOf(message, 3)));
        node.packet(4, RecordingPacketReceiver.packetOf(1, 0, Arrays.copyOf(message, 2)));
        node.packet(3, RecordingPacketReceiver.packetOf(0, 1, Arrays.copyOfRange(message, 3, 6)));
        node.packet(4, RecordingPacketReceiver.packetOf(0, 1, Arrays.copyOfRange(message, 2, 6)));
        assertEquals(List.of(1, 1), lengths());
    }

    @Test
    void shouldReassembleEachPhaseSeparately() {
        final byte[] message = RecordingPacketReceiver.message(1);
        node.unpacker.onSynchronisationEnd();
        node.packet(RecordingPacketReceiver.packetOf(1, 0, Arrays.copyOf(message, 3)));
        node.unpacker.onSynchronisationBegin();
        node.packet(RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(2)));
        assertEquals(1, node.messages.size());
        node.unpacker.onSynchronisationEnd();
        node.packet(RecordingPacketReceiver.packetOf(0, 1, Arrays.copyOfRange(message, 3, 6)));
        assertEquals(List.of(1, 1), lengths());
    }

    @Test
    void shouldDiscardPartialMessageOfDepartedNode() {
        final byte[] message = RecordingPacketReceiver.message(1);
        node.packet(RecordingPacketReceiver.packetOf(1, 0, Arrays.copyOf(message, 3)));
        node.unpacker.onConfigurationChange(
                /* transitional= */ true,
                new RingId(1, 8),
                new int[] {1},
                new int[] {RecordingPacketReceiver.SENDER},
                new int[0]);
        node.unpacker.onConfigurationChange(
                /* transitional= */ false, new RingId(1, 8), new int[] {1}, new int[0], new int[0]);
        node.packet(RecordingPacketReceiver.packetOf(0, 1, Arrays.copyOfRange(message, 3, 6)));
        assertEquals(0, node.messages.size());
        node.packet(RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(2)));
        assertEquals(1, node.messages.size());
    }

    /** Safe messages of departed nodes are delivered between the transitional and the regular configuration. */
    @Test
    void shouldReassembleDepartedNodesMessageInTransitionalConfiguration() {
        final byte[] message = RecordingPacketReceiver.message(1);
        node.packet(RecordingPacketReceiver.packetOf(1, 0, Arrays.copyOf(message, 3)));
        node.unpacker.onConfigurationChange(
                /* transitional= */ true,
                new RingId(1, 8),
                new int[] {1},
                new int[] {RecordingPacketReceiver.SENDER},
                new int[0]);
        node.packet(RecordingPacketReceiver.packetOf(0, 1, Arrays.copyOfRange(message, 3, 6)));
        assertEquals(1, node.messages.size());
    }

    @Test
    void shouldKeepPartialMessageOfRemainingNode() {
        final byte[] message = RecordingPacketReceiver.message(1);
        node.packet(RecordingPacketReceiver.packetOf(1, 0, Arrays.copyOf(message, 3)));
        node.unpacker.onConfigurationChange(
                /* transitional= */ false,
                new RingId(1, 8),
                new int[] {1, RecordingPacketReceiver.SENDER},
                new int[0],
                new int[] {4});
        node.packet(RecordingPacketReceiver.packetOf(0, 1, Arrays.copyOfRange(message, 3, 6)));
        assertEquals(1, node.messages.size());
    }

    @Test
    void shouldDropAMessageThatGrowsTooLong() {
        final byte[] piece = new byte[60_000];
        int fragment = 1;
        node.packet(RecordingPacketReceiver.packetOf(fragment, 0, piece));
        for (int i = 0; i < 40; i++) {
            node.packet(RecordingPacketReceiver.packetOf(fragment + 1, fragment, piece));
            fragment++;
        }
        assertEquals(1, node.counters.rxMsgDropped);
        node.packet(RecordingPacketReceiver.packetOf(0, fragment, piece));
        assertEquals(0, node.messages.size());
        node.packet(RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(1)));
        assertEquals(1, node.messages.size());
    }

    /** The header lists 65,535 names of 65,535 bytes each, so their total length overflows an int. */
    @Test
    void shouldDropAGroupHeaderWhoseNamesAreLongerThanAnyMessage() {
        final byte[] names = new byte[2 + 2 * 65_535];
        Arrays.fill(names, (byte) 0xff);
        final int cut = 60_000;
        node.packet(RecordingPacketReceiver.packetOf(1, 0, Arrays.copyOf(names, cut)));
        node.packet(RecordingPacketReceiver.packetOf(2, 1, Arrays.copyOfRange(names, cut, 2 * cut)));
        node.packet(RecordingPacketReceiver.packetOf(0, 2, Arrays.copyOfRange(names, 2 * cut, names.length)));
        assertEquals(0, node.messages.size());
        assertEquals(1, node.counters.rxMsgDropped);
    }

    @Test
    void shouldDropMessagesWithoutKnownGroup() {
        node.packet(RecordingPacketReceiver.packetOf(
                0, 0, new byte[0], new byte[] {1}, new byte[] {0, 0}, new byte[] {1, 0, 9, 0, 'a'}));
        assertEquals(4, node.counters.rxMsgDropped);
        node.packet(RecordingPacketReceiver.packetOf(
                0, 0, new byte[] {1, 0, 1, 0, 'b', 5}, new byte[] {1, 0, 2, 0, 'a', 'a'}));
        assertEquals(0, node.messages.size());
        node.packet(RecordingPacketReceiver.packetOf(0, 0, new byte[] {2, 0, 1, 0, 1, 0, 'b', 'a', 5}));
        assertEquals(List.of(1), lengths());
    }

    /** Otherwise a 1 MiB message that repeats one group name could be delivered tens of thousands of times. */
    @Test
    void shouldDeliverOnceWhenGroupIsListedTwice() {
        node.packet(RecordingPacketReceiver.packetOf(0, 0, new byte[] {2, 0, 1, 0, 1, 0, 'a', 'a', 5}));
        assertEquals(List.of(1), lengths());
    }

    @Test
    void shouldDropPacketsWhoseLengthsDoNotAddUp() {
        final byte[] packet = RecordingPacketReceiver.packetOf(
                0, 0, RecordingPacketReceiver.message(1), RecordingPacketReceiver.message(2));
        for (int length = 0; length < packet.length; length++) {
            node.packet(Arrays.copyOf(packet, length));
        }
        node.packet(Arrays.copyOf(packet, packet.length + 1));
        assertEquals(packet.length + 1, node.counters.rxMsgDropped);
        assertEquals(0, node.messages.size());
    }

    @Property(tries = 500)
    void shouldSurviveAnyBytes(@ForAll final List<@Size(max = 80) byte[]> packets) {
        packets.forEach(node::packet);
        final int before = node.messages.size();
        node.packet(99, RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(1)));
        assertEquals(before + 1, node.messages.size());
    }

    /**
     * Well-formed packets with arbitrary fragment numbers and pieces must never cause a read past the end of a packet.
     */
    @Property(tries = 500)
    void shouldSurviveAnyChain(
            @ForAll @Size(max = 30) final List<@IntRange(min = 0, max = 3) Integer> fragments,
            @ForAll @Size(min = 1, max = 4) final List<@Size(max = 12) byte[]> pieces) {
        int last = 0;
        for (final int fragment : fragments) {
            node.packet(RecordingPacketReceiver.packetOf(fragment, last, pieces.toArray(byte[][]::new)));
            last = fragment;
        }
        // The chain is intact, so a message after its end is delivered.
        node.packet(RecordingPacketReceiver.packetOf(0, last, new byte[0], RecordingPacketReceiver.message(9)));
        assertArrayEquals(new byte[] {9}, node.messages.getLast());
        node.messages.clear();
    }

    private List<Integer> lengths() {
        return node.messages.stream().map(message -> message.length).toList();
    }

    private static void swap(final byte[] bytes, final int... offsets) {
        for (final int offset : offsets) {
            final byte low = bytes[offset];
            bytes[offset] = bytes[offset + 1];
            bytes[offset + 1] = low;
        }
    }

    /** Returns the first captured packet with the given fragment numbers and piece lengths. */
    private static byte[] captured(final int fragmented, final int continuation, final Integer... pieces) {
        for (final byte[] frame : CapturedFrames.ofType(TYPE_MCAST)) {
            final byte[] packet = Arrays.copyOfRange(frame, MCAST_LENGTH, frame.length);
            final SegmentView s = new SegmentView(MemorySegment.ofArray(packet));
            if (frame[4] != 2
                    || PacketFormat.fragmented(s, 0) != fragmented
                    || PacketFormat.continuation(s, 0) != continuation) {
                continue;
            }
            final List<Integer> lengths = new ArrayList<>();
            for (int i = 0; i < PacketFormat.count(s, 0, /* bigEndian= */ false); i++) {
                lengths.add(PacketFormat.pieceLength(s, 0, i, /* bigEndian= */ false));
            }
            if (lengths.equals(Arrays.asList(pieces))) {
                return packet;
            }
        }
        throw new AssertionError("no such packet was captured: pieces=" + Arrays.toString(pieces));
    }
}
