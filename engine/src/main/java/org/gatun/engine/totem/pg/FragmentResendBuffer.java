package org.gatun.engine.totem.pg;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.srp.ordering.FragmentResendSource;
import org.gatun.natives.memory.SegmentView;

/**
 * Keeps the fragments that this node has sent of an unfinished message, and sends them again in a new ring. Otherwise a
 * node that joins would see a continuation without its start, and drop that message and those that share its packets.
 *
 * <p>The restart uses only what every receiver, C corosync included, already does. First comes an unfragmented packet
 * for no known group, which makes old members discard their partial message and is ignored by new ones. Then the saved
 * bytes follow as a new chain, under the fragment number that the head of the send queue continues.
 *
 * <p>Confined to the ring thread. Allocates only while its buffer grows.
 */
final class FragmentResendBuffer implements FragmentResendSource {
    /** The header length in bytes of a packet that holds one message or fragment. */
    private static final int HEADER_LENGTH = PacketFormat.HEADER_LENGTH + Short.BYTES;
    /** The length in bytes of the shortest message: an empty one, addressed to one group with an empty name. */
    private static final int RESET_LENGTH = 2 * Short.BYTES;

    private static final int RESET_PENDING = -1;

    private final MessageReassemblyBuffer sent = new MessageReassemblyBuffer();
    private final SegmentView packet = new SegmentView();

    /** Bytes of {@link #sent} that were sent in the current ring, or {@link #RESET_PENDING}. */
    private int position;

    /**
     * Called on a new ring: if a fragmented message is unfinished, schedules its fragments to be sent again from the
     * first.
     */
    void onNewRing() {
        if (sent.length > 0) {
            position = RESET_PENDING;
        }
    }

    @Override
    public void onDequeued(final MemorySegment segment, final long offset) {
        packet.wrap(segment);
        final int fragmented = PacketFormat.fragmented(packet, offset);
        final int count = PacketFormat.count(packet, offset, /* bigEndian= */ false);
        if (fragmented == 0 || count > 1 || PacketFormat.continuation(packet, offset) == 0) {
            sent.reset();
        }
        if (fragmented != 0) {
            // The fragment always fits the buffer, because the group layer refuses longer messages.
            sent.append(packet, offset, count - 1, /* bigEndian= */ false);
            sent.lastFragment = fragmented;
        }
        position = sent.length;
    }

    @Override
    public int nextLength(final int maxLength) {
        final int rest = position == RESET_PENDING ? RESET_LENGTH : sent.length - position;
        return rest == 0 ? 0 : Math.min(maxLength, HEADER_LENGTH + rest);
    }

    @Override
    public void writeNext(final MemorySegment segment, final long offset, final int packetLength) {
        packet.wrap(segment);
        final int length = packetLength - HEADER_LENGTH;
        final long piece = offset + HEADER_LENGTH;
        packet.putShort(offset + PacketFormat.HEADER_LENGTH, (short) length);
        if (position == RESET_PENDING) {
            PacketFormat.writeHeader(packet, offset, 0, 0, 1);
            packet.putShort(piece, (short) 1);
            packet.putShort(piece + Short.BYTES, (short) 0);
            position = 0;
        } else {
            PacketFormat.writeHeader(packet, offset, sent.lastFragment, position == 0 ? 0 : sent.lastFragment, 1);
            packet.putBytes(piece, sent.buffer, position, length);
            position += length;
        }
    }
}
