package org.gatun.engine.runtime;

import java.util.function.Supplier;
import org.gatun.engine.worker.Agent;

/**
 * Follows this node's incomplete changes of addresses, which begin with a reload, so that the other members learn soon
 * when they end. Confined to the ring thread.
 */
final class AddressChangeMonitor implements Agent {
    private static final long INTERVAL_NS = 50_000_000L;

    private final Supplier<String> pending;
    private final Runnable onChange;
    private String links = "";
    private long nextNs;

    /** Creates a monitor of the links that {@code pending} returns. It runs {@code onChange} when they differ. */
    AddressChangeMonitor(final Supplier<String> pending, final Runnable onChange) {
        this.pending = pending;
        this.onChange = onChange;
    }

    /** Returns the links whose change is incomplete now, or an empty string. */
    String links() {
        links = pending.get();
        return links;
    }

    @Override
    public int doWork(final long nowNs) {
        if (links.isEmpty() || nextDeadlineNs(nowNs) - nowNs > 0) {
            return 0;
        }
        nextNs = nowNs + INTERVAL_NS;
        if (!links.equals(pending.get())) {
            onChange.run();
        }
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return links.isEmpty() ? Agent.super.nextDeadlineNs(nowNs) : nextNs - nowNs > INTERVAL_NS ? nowNs : nextNs;
    }
}
