package org.gatun.engine.service.stats;

/** A no-op {@link ConnectionCounters} for connections that are not instrumented. Immutable and thread-safe. */
public enum NoOpConnectionCounters implements ConnectionCounters {
    /** The singleton, whose counters are all 0. */
    INSTANCE;

    @Override
    public String processName() {
        return "";
    }

    @Override
    public boolean isQueueing() {
        return false;
    }

    @Override
    public int queued() {
        return 0;
    }

    @Override
    public int sent() {
        return 0;
    }

    @Override
    public long requests() {
        return 0;
    }

    @Override
    public long responses() {
        return 0;
    }

    @Override
    public long dispatched() {
        return 0;
    }

    @Override
    public long sendRetries() {
        return 0;
    }

    @Override
    public long receiveRetries() {
        return 0;
    }

    @Override
    public int flowControl() {
        return 0;
    }

    @Override
    public long flowControlChanges() {
        return 0;
    }

    @Override
    public void clear() {
        // The counters are always 0, so there is nothing to reset.
    }
}
