package org.gatun.engine.totem.pg;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.srp.ordering.PacketSplitter;
import org.gatun.natives.memory.SegmentView;

/**
 * Splits a packet into an equivalent fragment chain in {@link PacketFormat}, which any receiver reassembles. The first
 * part keeps the packet's {@code continuation} and the last its {@code fragmented}, so the neighbouring packets stay
 * valid. Does not allocate. Not thread-safe.
 */
final class PacketFragmenter implements PacketSplitter {
    /** Links the parts of one piece. Any number will do except 0, and 1, which marks the start of a message. */
    private static final int FRAGMENT_NUMBER = 255;

    private final SegmentView source = new SegmentView();
    private final SegmentView part = new SegmentView();

    /** The index of the next piece to write. */
    private int index;
    /** The bytes of that piece that have been written. */
    private int pieceOffset;
    /** The bytes of all pieces that have been written. */
    private int position;

    @Override
    public int writeNext(
            final MemorySegment sourceSegment,
            final long sourceOffset,
            final MemorySegment partSegment,
            final long partOffset,
            final int maxLength) {
        source.wrap(sourceSegment);
        part.wrap(partSegment);
        final int total = PacketFormat.count(source, sourceOffset, /* bigEndian= */ false);
        final int continuation = isInProgress() ? link() : PacketFormat.continuation(source, sourceOffset);
        long o = partOffset + PacketFormat.HEADER_LENGTH;
        int capacity = maxLength - PacketFormat.HEADER_LENGTH;
        int count = 0;
        int bytes = 0;
        while (index < total && capacity > Short.BYTES) {
            final int rest =
                    PacketFormat.pieceLength(source, sourceOffset, index, /* bigEndian= */ false) - pieceOffset;
            final int length = Math.min(rest, capacity - Short.BYTES);
            part.putShort(o, (short) length);
            o += Short.BYTES;
            capacity -= Short.BYTES + length;
            count++;
            bytes += length;
            pieceOffset = length == rest ? 0 : pieceOffset + length;
            index += length == rest ? 1 : 0;
        }
        final long pieces = PacketFormat.pieceOffset(source, sourceOffset, 0, /* bigEndian= */ false);
        part.putBytes(o, source, pieces + position, bytes);
        final boolean isLast = index == total;
        PacketFormat.writeHeader(
                part, partOffset, isLast ? PacketFormat.fragmented(source, sourceOffset) : link(), continuation, count);
        index = isLast ? 0 : index;
        position = isLast ? 0 : position + bytes;
        return maxLength - capacity;
    }

    /** Returns the fragment number at the current position, which is 0 between two messages. */
    private int link() {
        return pieceOffset == 0 ? 0 : FRAGMENT_NUMBER;
    }

    @Override
    public boolean isInProgress() {
        return position > 0;
    }
}
