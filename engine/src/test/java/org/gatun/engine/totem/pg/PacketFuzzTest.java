package org.gatun.engine.totem.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import org.gatun.engine.FuzzInput;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TestPacket;
import org.gatun.engine.totem.srp.wire.CapturedFrames;

/**
 * Fuzzes the unpacker, in both byte orders, with corrupted captured packets, well-formed packets with arbitrary
 * fragment numbers, and random bytes. Checks that no more bytes are delivered than were received, and that a new
 * sender's message is still delivered afterwards.
 */
final class PacketFuzzTest {
    private static final int MCAST_LENGTH = 45;
    private static final int TYPE_MCAST = 1;
    private static final int PACKETS_MAX = 200;
    private static final int FIRST_SENDER = 2;
    private static final int SENDERS = 600;
    private static final int BIG = 8;
    private static final List<byte[]> CAPTURED = CapturedFrames.ofType(TYPE_MCAST).stream()
            .filter(frame -> frame[4] == 2)
            .map(frame -> Arrays.copyOfRange(frame, MCAST_LENGTH, frame.length))
            .toList();

    @FuzzTest
    void shouldSurvivePackets(final byte[] bytes) {
        final FuzzInput input = new FuzzInput(bytes);
        final RecordingPacketReceiver node = new RecordingPacketReceiver();
        long receivedBytes = 0;
        for (int i = 0; i < PACKETS_MAX && input.hasRemaining(); i++) {
            final int opcode = input.u8();
            final int sender = FIRST_SENDER + input.u8() % 4;
            switch (opcode & 7) {
                case 0 -> receivedBytes += deliver(node, sender, input.block(), opcode);
                case 1 -> {
                    final byte[] captured = CAPTURED.get(input.u8() % CAPTURED.size());
                    receivedBytes += deliver(node, sender, input.patched(captured, input.u8()), opcode);
                }
                case 2 ->
                    receivedBytes += deliver(
                            node,
                            sender,
                            RecordingPacketReceiver.packetOf(input.u8(), input.u8(), input.block()),
                            opcode);
                case 3 ->
                    receivedBytes += deliver(
                            node,
                            sender,
                            RecordingPacketReceiver.packetOf(input.u8(), input.u8(), input.block(), input.block()),
                            opcode);
                case 4 ->
                    receivedBytes += deliver(
                            node,
                            sender,
                            RecordingPacketReceiver.packetOf(input.u8(), input.u8(), new byte[input.u16() % 65_000]),
                            opcode);
                case 5 -> {
                    if ((opcode & BIG) != 0) {
                        node.unpacker.onSynchronisationBegin();
                    } else {
                        node.unpacker.onSynchronisationEnd();
                    }
                }
                case 6 ->
                    node.unpacker.onConfigurationChange(
                            /* transitional= */ true, new RingId(1, 8), new int[] {1}, new int[] {sender}, new int[0]);
                default -> {
                    for (int other = 0; other < SENDERS; other++) {
                        receivedBytes += deliver(
                                node,
                                1000 + other * (1 + opcode >> 4),
                                RecordingPacketReceiver.packetOf(1, 0, new byte[1]),
                                opcode);
                    }
                }
            }
        }
        assertTrue(node.messages.stream().mapToLong(message -> message.length).sum() <= receivedBytes);
        final int before = node.messages.size();
        node.packet(FIRST_SENDER + 4, RecordingPacketReceiver.packetOf(0, 0, RecordingPacketReceiver.message(1)));
        assertEquals(before + 1, node.messages.size());
    }

    private static int deliver(
            final RecordingPacketReceiver node, final int sender, final byte[] packet, final int opcode) {
        node.unpacker.onPacket(new TestPacket(sender, MemorySegment.ofArray(packet), (opcode & BIG) != 0));
        return packet.length;
    }
}
