package org.gatun.engine.totem.pg;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.totem.srp.wire.Wire;

/**
 * Wire format of the payload of a regular multicast, which holds several messages or fragments.
 * <pre>
 *  offset  size  field           type    meaning
 *       0     2  version         u16     0
 *       2     2  type            u16     0
 *       4     1  fragmented      u8      0, or the fragment number under which the last piece continues in the
 *                                        next packet
 *       5     1  continuation    u8      0, or "fragmented" of the sender's previous packet
 *       6     2  msg_count       u16     n ≥ 1
 *       8   2*n  lengths         u16     of the pieces
 *    8+2n     …  pieces                  contiguous; they fill the packet exactly
 * </pre>
 * Each message starts with its groups (u16 count, u16 length of each name, the names), followed by its body. Source:
 * corosync exec/totempg.c, struct totempg_mcast and the group header.
 */
final class PacketFormat {
    static final int HEADER_LENGTH = 8;

    private PacketFormat() {}

    static void writeHeader(
            final MemorySegment s, final long o, final int fragmented, final int continuation, final int count) {
        Wire.putShort(s, o, 0);
        Wire.putShort(s, o + 2, 0);
        s.set(ValueLayout.JAVA_BYTE, o + 4, (byte) fragmented);
        s.set(ValueLayout.JAVA_BYTE, o + 5, (byte) continuation);
        Wire.putShort(s, o + 6, count);
    }

    static int fragmented(final MemorySegment s, final long o) {
        return s.get(ValueLayout.JAVA_BYTE, o + 4) & 0xff;
    }

    static int continuation(final MemorySegment s, final long o) {
        return s.get(ValueLayout.JAVA_BYTE, o + 5) & 0xff;
    }

    static int count(final MemorySegment s, final long o, final boolean bigEndian) {
        return Wire.getShort(s, o + 6, bigEndian);
    }

    static int pieceLength(final MemorySegment s, final long o, final int index, final boolean bigEndian) {
        return Wire.getShort(s, o + HEADER_LENGTH + 2L * index, bigEndian);
    }

    /** Returns the offset of a piece in the segment, or that of the packet's end for the index after the last one. */
    static long pieceOffset(final MemorySegment s, final long o, final int index, final boolean bigEndian) {
        long at = o + HEADER_LENGTH + 2L * count(s, o, bigEndian);
        for (int i = 0; i < index; i++) {
            at += pieceLength(s, o, i, bigEndian);
        }
        return at;
    }

    /** Returns whether the piece count and piece lengths are consistent with the packet length. */
    static boolean isValid(final MemorySegment s, final long o, final int length, final boolean bigEndian) {
        if (length < HEADER_LENGTH) {
            return false;
        }
        final int count = count(s, o, bigEndian);
        return count > 0 && length >= HEADER_LENGTH + 2 * count && pieceOffset(s, o, count, bigEndian) == o + length;
    }
}
