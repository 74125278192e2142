package org.gatun.coordination.server;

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
    Lease(final long durationMs, final long index, final boolean isRevoked) {
        this(durationMs, index, isRevoked, System.nanoTime());
    }

    Lease revoked() {
        return new Lease(durationMs, index, /* isRevoked= */ true, appliedNs);
    }

    long ageMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - appliedNs);
    }
}
