package org.gatun.engine.runtime.stats;

import java.util.function.IntSupplier;
import org.gatun.engine.runtime.loop.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks whether a network or host fault prevents the ring from forming, and logs a warning while it does.
 * Confined to the service thread.
 */
public final class FormationMonitor implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    /** The interval between checks for a ring that fails to form, the same as in C corosync. */
    private static final long CHECK_INTERVAL_NS = 1_500_000_000L;
    /** The number of consecutive gather rounds above which a fault is reported. */
    private static final int GATHERS_LIMIT = 3;
    /** The number of consecutive send failures above which a firewall is suspected. */
    private static final int SENDS_LIMIT = 30;

    private final IntSupplier gathers;
    private final IntSupplier failedSends;
    private long deadlineNs;
    private boolean started;

    /**
     * Creates the monitor.
     *
     * @param gathers returns the number of consecutive gather rounds that formed no ring
     * @param failedSends returns the number of consecutive multicasts that the kernel rejected
     */
    public FormationMonitor(final IntSupplier gathers, final IntSupplier failedSends) {
        this.gathers = gathers;
        this.failedSends = failedSends;
    }

    /** Returns what prevents the ring from forming, or {@code null} if there is no fault. */
    String fault() {
        return gathers.getAsInt() > GATHERS_LIMIT
                ? "several gather rounds in a row have formed no ring"
                : failedSends.getAsInt() > SENDS_LIMIT ? "the kernel keeps rejecting multicasts" : null;
    }

    @Override
    public int doWork(final long nowNs) {
        if (started && deadlineNs - nowNs > 0) {
            return 0;
        }
        started = true;
        deadlineNs = nowNs + CHECK_INTERVAL_NS;
        final String fault = fault();
        if (fault != null) {
            LOG.warn(
                    "Totem is unable to form a cluster: {}. Check that the firewalls let the ring's traffic pass",
                    fault);
        }
        return 0;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return started ? deadlineNs : nowNs;
    }
}
