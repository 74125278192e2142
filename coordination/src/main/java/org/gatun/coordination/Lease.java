package org.gatun.coordination;

import java.util.concurrent.TimeUnit;

/**
 * A session's lease as a server sees it (Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed
 * File Cache Consistency", 1989). The model is {@code src/test/spin/lease.pml}.
 *
 * <p><b>Invariant:</b> a client gives up its session a quarter of the lease before any server can remove it. The client counts
 * from before it sent its last successful renewal. A server counts from when it applied a renewal, which is later, and its
 * removal has no effect after another one. A lease never shrinks. No clocks are compared.
 *
 * @param index the log index of the last renewal
 * @param appliedNs when this server applied or restored that renewal. This is not replicated
 */
record Lease(long durationMs, long index, boolean isRevoked, long appliedNs) {
    /** A client renews after one eighth of the lease, and gives up after six. It thus survives an outage of five. */
    private static final int PARTS = 8;

    private static final int HELD_PARTS = 6;

    Lease(final long durationMs, final long index, final boolean isRevoked) {
        this(durationMs, index, isRevoked, System.nanoTime());
    }

    static long renewAfterNs(final long durationMs) {
        return TimeUnit.MILLISECONDS.toNanos(durationMs) / PARTS;
    }

    static long heldForNs(final long durationMs) {
        return HELD_PARTS * renewAfterNs(durationMs);
    }

    /** Returns the shortest lease that survives an outage, both in milliseconds. */
    static long surviving(final long outageMs) {
        return outageMs * PARTS / (HELD_PARTS - 1);
    }

    Lease revoked() {
        return new Lease(durationMs, index, true, appliedNs);
    }

    long ageMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - appliedNs);
    }
}
