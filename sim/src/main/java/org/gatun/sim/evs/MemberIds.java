package org.gatun.sim.evs;

/**
 * Encodes a process id in a {@code long}: the node id in the low 32 bits and the pid above it. In lists of membership
 * changes, the top byte holds the reason code.
 */
public final class MemberIds {
    private static final int REASON_SHIFT = 56;
    private static final long ID = (1L << REASON_SHIFT) - 1;

    private MemberIds() {}

    /**
     * Returns the encoded id of a process.
     *
     * @param pid less than 2^24, or 0 for the node's own ring process
     */
    public static long id(final int nodeId, final int pid) {
        return (long) pid << 32 | Integer.toUnsignedLong(nodeId);
    }

    /** Adds a CPG reason code to an encoded id. */
    public static long withReason(final long id, final int reason) {
        return (long) reason << REASON_SHIFT | id;
    }

    public static int nodeId(final long id) {
        return (int) id;
    }

    static int pid(final long id) {
        return (int) ((id & ID) >>> 32);
    }

    /** Removes the reason code from an encoded id. */
    public static long withoutReason(final long change) {
        return change & ID;
    }

    static int reason(final long change) {
        return (int) (change >>> REASON_SHIFT);
    }

    /** Compares ids in the order of members in a view: by node id, then by pid. */
    static int compare(final long one, final long other) {
        final int byNode = Integer.compareUnsigned((int) one, (int) other);
        return byNode != 0 ? byNode : Integer.compareUnsigned(pid(one), pid(other));
    }
}
