package org.gatun.ipc.message;

import java.lang.foreign.MemorySegment;

/**
 * The identifier of a Totem ring. Two ids are equal only if both components are equal. Immutable.
 *
 * <p>In IPC messages it takes 16 bytes: the u32 representative at offset 0, 4 padding bytes, and the u64 sequence at
 * offset 8.
 *
 * @param representative the unsigned node id of the member that formed the ring, or 0 if only the sequence is known
 * @param sequence the unsigned ring sequence number, which increases with each new ring
 */
public record RingId(int representative, long sequence) {
    /** The placeholder id used before the first ring has formed. */
    public static final RingId NONE = new RingId(0, 0);

    private static final int SEQUENCE = 8;

    /** Reads a ring id from a message. */
    public static RingId read(final MemorySegment segment, final long offset) {
        return new RingId(Marshal.getInt(segment, offset), Marshal.getLong(segment, offset + SEQUENCE));
    }

    /** Writes this ring id into a message. */
    public void write(final MemorySegment segment, final long offset) {
        Marshal.putLong(segment, offset, representative & 0xffff_ffffL);
        Marshal.putLong(segment, offset + SEQUENCE, sequence);
    }

    /** Returns the id in corosync's format: both numbers in hexadecimal, separated by a dot, such as {@code 1.2c}. */
    @Override
    public String toString() {
        return Integer.toHexString(representative) + '.' + Long.toHexString(sequence);
    }
}
