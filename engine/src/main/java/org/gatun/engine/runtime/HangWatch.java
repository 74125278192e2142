package org.gatun.engine.runtime;

/**
 * A watchdog that has the engine terminated when its thread hangs. It counts missed checks rather than elapsed time, so
 * a pause of the whole host does not trigger it, unlike the systemd watchdog ({@link AliveNotice}).
 */
final class HangWatch implements Agent {
    /** The number of consecutive checks without progress that count as a hang: one minute. */
    static final int LOOKS = 6;
    private static final int PERIOD_MS = 10_000;

    private final Runnable end;
    private volatile boolean hasWorked;
    private boolean isWatched;
    private int looksInVain;

    HangWatch(final Runnable end) {
        this.end = end;
    }

    /**
     * Starts the watchdog thread. It is armed only by the first duty cycle, because startup may block for a long time.
     */
    void start() {
        Thread.ofPlatform().name("hang-watch").daemon().start(() -> {
            try {
                while (true) {
                    Thread.sleep(PERIOD_MS);
                    look();
                }
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    void look() {
        if (hasWorked) {
            hasWorked = false;
            isWatched = true;
            looksInVain = 0;
        } else if (isWatched && ++looksInVain == LOOKS) {
            end.run();
        }
    }

    @Override
    public int doWork(final long nowNs) {
        if (!hasWorked) {
            hasWorked = true;
        }
        return 0;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return nowNs + AgentLoop.LONGEST_SLEEP_NS;
    }
}
