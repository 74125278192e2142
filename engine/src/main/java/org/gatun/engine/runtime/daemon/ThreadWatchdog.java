package org.gatun.engine.runtime.daemon;

import org.gatun.engine.worker.Agent;

/**
 * A watchdog that has the engine terminated when its thread hangs. It counts missed checks rather than elapsed time, so
 * a pause of the whole host does not trigger it, unlike the systemd watchdog.
 */
final class ThreadWatchdog implements Agent {
    /** The number of consecutive checks without progress that count as a hang: one minute. */
    static final int MAX_MISSED_CHECKS = 6;

    private static final int PERIOD_MS = 10_000;

    private final Runnable onHang;
    private volatile boolean hasWorked;
    private boolean isArmed;
    private int missedChecks;

    ThreadWatchdog(final Runnable onHang) {
        this.onHang = onHang;
    }

    /**
     * Starts the watchdog thread. It is armed only by the first duty cycle, because startup may block for a long time.
     */
    void start() {
        Thread.ofPlatform().name("thread-watchdog").daemon().start(() -> {
            try {
                while (true) {
                    Thread.sleep(PERIOD_MS);
                    check();
                }
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    void check() {
        if (hasWorked) {
            hasWorked = false;
            isArmed = true;
            missedChecks = 0;
        } else if (isArmed && ++missedChecks == MAX_MISSED_CHECKS) {
            onHang.run();
        }
    }

    @Override
    public int doWork(final long nowNs) {
        if (!hasWorked) {
            hasWorked = true;
        }
        return 0;
    }
}
