package org.gatun.ipc.api;

/**
 * The identifier of a Totem ring. Two ids are equal only if both components are equal. Immutable.
 *
 * @param representative the unsigned node id of the member that formed the ring, or 0 if only the sequence is known
 * @param sequence the unsigned ring sequence number, which increases with each new ring
 */
public record RingId(int representative, long sequence) {
    /** The placeholder id used before the first ring has formed. */
    public static final RingId NONE = new RingId(0, 0);

    /** Returns the id in corosync's format: both numbers in hexadecimal, separated by a dot, such as {@code 1.2c}. */
    @Override
    public String toString() {
        return Integer.toHexString(representative) + '.' + Long.toHexString(sequence);
    }
}
