package org.gatun.engine.totem.pg;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TestPacket;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.natives.memory.SegmentView;

/**
 * A test fixture for the receive side of the group layer: takes packets and records the resulting messages. Not
 * thread-safe.
 */
final class RecordingPacketReceiver implements TotemGroupListener {
    static final int SENDER = 7;

    final List<byte[]> messages = new ArrayList<>();
    final List<GroupName> groups = new ArrayList<>();
    final RingCounters counters = new RingCounters();
    final MessageUnpacker unpacker = new MessageUnpacker(this, counters);
    boolean recording = true;

    void packet(final byte[] packet) {
        packet(SENDER, packet);
    }

    void packet(final int sender, final byte[] packet) {
        unpacker.onPacket(new TestPacket(sender, packet));
    }

    /** Builds a packet from pieces that already include their group headers. */
    static byte[] packetOf(final int fragmented, final int continuation, final byte[]... pieces) {
        int length = PacketFormat.HEADER_LENGTH + 2 * pieces.length;
        for (final byte[] piece : pieces) {
            length += piece.length;
        }
        final byte[] packet = new byte[length];
        final SegmentView s = new SegmentView(MemorySegment.ofArray(packet));
        PacketFormat.writeHeader(s, 0, fragmented, continuation, pieces.length);
        int at = PacketFormat.HEADER_LENGTH + 2 * pieces.length;
        for (int i = 0; i < pieces.length; i++) {
            s.putShort(PacketFormat.HEADER_LENGTH + 2L * i, (short) pieces[i].length);
            System.arraycopy(pieces[i], 0, packet, at, pieces[i].length);
            at += pieces[i].length;
        }
        return packet;
    }

    /** Returns a complete message to the services group with a one-byte body. */
    static byte[] message(final int body) {
        return new byte[] {1, 0, 1, 0, 'a', (byte) body};
    }

    @Override
    public void onDeliver(
            final GroupName group,
            final int nodeId,
            final MemorySegment message,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        if (recording) {
            groups.add(group);
            messages.add(SingleNodeRing.bytes(message, offset, length));
        }
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {}

    @Override
    public void onUnconfirmedMessages() {}

    @Override
    public void onTokenSent() {}
}
