package org.gatun.engine.worker;

/**
 * A unit of work that the event loop polls in its duty cycle. It makes no assumptions about its thread or the
 * other agents on it.
 */
public interface Agent {
    /** The event loop's maximum sleep time in nanoseconds. */
    long MAX_SLEEP_NS = 1_000_000_000L;

    /**
     * Performs a bounded amount of pending work.
     *
     * @return the amount of work done, or 0 if idle
     */
    int doWork(long nowNs);

    /**
     * Returns the latest time at which {@link #doWork} must be called, on the same clock as {@code nowNs}. Returning
     * {@code nowNs} means immediately. The default suits an agent that has no timers.
     */
    default long nextDeadlineNs(final long nowNs) {
        return nowNs + MAX_SLEEP_NS;
    }
}
