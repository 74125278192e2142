package org.gatun.engine.service;

import java.util.ArrayList;
import java.util.List;

/**
 * A small set of one-shot timers for the services. Starting and cancelling a timer does not allocate. Time moves only
 * through {@link #advance}. Not thread-safe.
 */
public final class ServiceTimers {
    private final List<Timer> timers = new ArrayList<>();
    private long nowNs;

    /** A reusable one-shot timer. */
    public final class Timer {
        private final Runnable action;
        private boolean running;
        private long deadlineNs;

        private Timer(final Runnable action) {
            this.action = action;
        }

        /** Starts the timer, or restarts it if it is already running. */
        public void start(final long delayNs) {
            deadlineNs = nowNs + delayNs;
            running = true;
        }

        public void cancel() {
            running = false;
        }

        /** Cancels and unregisters the timer. It must not be used afterwards. */
        public void remove() {
            cancel();
            timers.remove(this);
        }

        private boolean isDue() {
            return running && deadlineNs - nowNs <= 0;
        }
    }

    /** Creates a stopped timer, which stays registered until it is removed. */
    public Timer create(final Runnable action) {
        final Timer timer = new Timer(action);
        timers.add(timer);
        return timer;
    }

    /** Returns the time passed to the last call of {@link #advance}. */
    public long nowNs() {
        return nowNs;
    }

    /**
     * Advances the clock and fires expired timers.
     *
     * @return the number of timers fired
     */
    public int advance(final long toNs) {
        nowNs = toNs;
        int fired = 0;
        // An action may create or remove timers. A timer skipped as a result fires on the next call.
        for (int i = 0; i < timers.size(); i++) {
            final Timer timer = timers.get(i);
            if (timer.isDue()) {
                timer.running = false;
                timer.action.run();
                fired++;
            }
        }
        return fired;
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no timer is running. */
    public long nextDeadlineNs() {
        long next = Long.MAX_VALUE;
        boolean any = false;
        for (int i = 0; i < timers.size(); i++) {
            final Timer timer = timers.get(i);
            if (timer.running && (!any || timer.deadlineNs - next < 0)) {
                next = timer.deadlineNs;
                any = true;
            }
        }
        return next;
    }
}
