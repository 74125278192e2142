package org.gatun.coordination.wire;

import java.util.concurrent.TimeUnit;

/**
 * How a client divides a lease. It renews after one eighth, and gives up after six. It thus survives an outage of five, and
 * the last two are the <i>margin</i>, in which its holders stop. Stateless.
 */
public final class LeaseTiming {
    private static final int PARTS = 8;
    private static final int HELD_PARTS = 6;

    private LeaseTiming() {}

    public static long renewAfterNs(final long leaseMs) {
        return TimeUnit.MILLISECONDS.toNanos(leaseMs) / PARTS;
    }

    public static long heldForNs(final long leaseMs) {
        return HELD_PARTS * renewAfterNs(leaseMs);
    }

    public static long marginNs(final long leaseMs) {
        return (PARTS - HELD_PARTS) * renewAfterNs(leaseMs);
    }

    /** Returns the shortest lease that survives an outage, both in milliseconds. */
    public static long surviving(final long outageMs) {
        return outageMs * PARTS / (HELD_PARTS - 1);
    }
}
