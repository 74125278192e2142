package org.gatun.ipc.client;

/**
 * Decides whether a client polls briefly before it sleeps, like an adaptive mutex. Each spin that finds nothing doubles
 * the number of waits without one, so a client whose messages cross a network hardly ever spins. Not thread-safe.
 */
final class AdaptiveSpin {
    /** The longest spin in nanoseconds: the order of a sleep and wake-up, as in the engine's {@code backoff} strategy. */
    static final long SPIN_NS = 50_000;

    private static final int MAX_SKIPS = 1024;

    /** The number of waits without a spin after the next miss. */
    private int backoff = 1;

    private int skips;

    /** Returns whether this wait should begin with a spin. If so, the caller reports its outcome. */
    boolean shouldSpin() {
        if (skips == 0) {
            return true;
        }
        skips--;
        return false;
    }

    void onOutcome(final boolean hit) {
        skips = hit ? 0 : backoff;
        backoff = hit ? Math.max(1, backoff / 2) : Math.min(MAX_SKIPS, 2 * backoff);
    }
}
