package org.gatun.ipc.server;

/**
 * Limits the time that the engine thread spends on clients in one duty cycle. Remaining work is deferred to the next
 * cycle, so that the ring runs in between. The budget is elapsed time, because the cost of a request, page or file
 * depends on the machine. Not thread-safe.
 */
final class CycleBudget {
    /** Bounds how long local clients can delay other nodes on each token visit. */
    private static final long BUDGET_NS = 1_000_000;

    private long startNs;
    private long beforeNs;
    private long spentNs;

    /** Starts a new duty cycle with a full budget. */
    void reset(final long nowNs) {
        startNs = nowNs;
        beforeNs = 0;
        spentNs = 0;
    }

    /** Resumes the measurement after other work within the same cycle. */
    void resume(final long nowNs) {
        if (nowNs != startNs) {
            startNs = nowNs;
            beforeNs = spentNs;
        }
    }

    /** Reads the clock and returns whether the budget is used up. */
    boolean isSpent() {
        spentNs = beforeNs + System.nanoTime() - startNs;
        return spentNs > BUDGET_NS;
    }
}
