package org.gatun.engine.worker;

/**
 * A unit of work that the event loop polls. The agent of the message path runs in every duty cycle. A housekeeping agent
 * is guaranteed to run only at its deadline and after a wake-up. Whatever else gives it work, even on the loop's own
 * thread, must wake the loop, or that work waits for up to {@link #MAX_SLEEP_NS}.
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
