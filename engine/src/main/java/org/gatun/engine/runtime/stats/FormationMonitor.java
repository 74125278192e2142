package org.gatun.engine.runtime.stats;

import java.util.function.IntSupplier;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.runtime.loop.PeriodicAgent;
import org.gatun.engine.worker.Agent;
import org.slf4j.Logger;

/**
 * Checks whether a network or host fault prevents the ring from forming, and logs a warning while it does. Confined to
 * the ring thread.
 *
 * @param gathers returns the number of consecutive gather rounds that formed no ring
 * @param failedSends returns the number of consecutive multicasts that the kernel rejected
 */
public record FormationMonitor(IntSupplier gathers, IntSupplier failedSends) {
    private static final Logger LOG = Loggers.get("MAIN");
    /** The interval between checks for a ring that fails to form, the same as in C corosync. */
    private static final long CHECK_INTERVAL_NS = 1_500_000_000L;
    /** The number of consecutive gather rounds above which a fault is reported. */
    private static final int GATHERS_LIMIT = 3;
    /** The number of consecutive send failures above which a firewall is suspected. */
    private static final int SENDS_LIMIT = 30;

    /** Creates the agent that makes the checks. */
    public Agent agent() {
        return new PeriodicAgent(CHECK_INTERVAL_NS, this::check);
    }

    /** Returns what prevents the ring from forming, or {@code null} if there is no fault. */
    String fault() {
        return gathers.getAsInt() > GATHERS_LIMIT
                ? "several gather rounds in a row have formed no ring"
                : failedSends.getAsInt() > SENDS_LIMIT ? "the kernel keeps rejecting multicasts" : null;
    }

    private void check() {
        final String fault = fault();
        if (fault != null) {
            LOG.warn(
                    "Totem is unable to form a cluster: {}. Check that the firewalls let the ring's traffic pass",
                    fault);
        }
    }
}
