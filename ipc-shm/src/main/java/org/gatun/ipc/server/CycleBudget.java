package org.gatun.ipc.server;

/**
 * Limits the time that the engine thread spends on clients in one duty cycle. Remaining work is deferred to the next
 * cycle, so that the ring runs in between. The budget is elapsed time, because the cost of a request, page or file
 * depends on the machine. A cycle with one task does not read the clock, so the first task is not counted.
 * Not thread-safe.
 */
final class CycleBudget {
    /** Bounds how long local clients can delay other nodes on each token visit. */
    private static final long BUDGET_NS = 1_000_000;

    private long lastNs;
    private long spentNs;
    private boolean isRunning;

    /** Starts a new duty cycle with a full budget. */
    void reset() {
        spentNs = 0;
        pause();
    }

    /** Stops the measurement until the next {@link #isSpent}, so that other work in between does not count. */
    void pause() {
        isRunning = false;
    }

    /** Reads the clock and returns whether the budget is used up. Time counts from the first call. */
    boolean isSpent() {
        final long nowNs = System.nanoTime();
        spentNs += isRunning ? nowNs - lastNs : 0;
        lastNs = nowNs;
        isRunning = true;
        return spentNs > BUDGET_NS;
    }
}
