package org.gatun.engine.service;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A small set of one-shot timers for the services. Starting and cancelling a timer does not allocate. Timers fire only
 * in {@link #advance}. Not thread-safe.
 */
public final class ServiceTimers {
    private final List<Timer> timers = new ArrayList<>();
    private final LongSupplier clock;
    /** The result of {@link #nextDeadlineNs}, so that a duty cycle need not look at any timer. */
    private long earliestNs = Long.MAX_VALUE;

    private long cycleNs;

    /** Creates the timers for a monotonic clock in nanoseconds. */
    public ServiceTimers(final LongSupplier clock) {
        this.clock = clock;
        cycleNs = clock.getAsLong();
    }

    /** A reusable one-shot timer. */
    public final class Timer {
        private final Runnable action;
        private boolean running;
        private long deadlineNs;

        private Timer(final Runnable action) {
            this.action = action;
        }

        /**
         * Starts the timer, or restarts it if it is already running. The delay counts from now: the last {@link
         * #advance} may precede a sleep or a pause of the process.
         */
        public void start(final long delayNs) {
            deadlineNs = clock.getAsLong() + delayNs;
            running = true;
            findEarliest();
        }

        public void cancel() {
            if (running) {
                running = false;
                findEarliest();
            }
        }

        /** Cancels and unregisters the timer. It must not be used afterwards. */
        public void remove() {
            cancel();
            timers.remove(this);
        }

        private boolean isDue(final long nowNs) {
            return running && deadlineNs - nowNs <= 0;
        }
    }

    /** Creates a stopped timer, which stays registered until it is removed. */
    public Timer create(final Runnable action) {
        final Timer timer = new Timer(action);
        timers.add(timer);
        return timer;
    }

    /** Returns the time passed to the last {@link #advance}, which identifies the duty cycle. */
    public long nowNs() {
        return cycleNs;
    }

    /**
     * Fires the timers that have expired by the given time.
     *
     * @return the number of timers fired
     */
    public int advance(final long nowNs) {
        cycleNs = nowNs;
        return earliestNs == Long.MAX_VALUE ? 0 : fire(nowNs);
    }

    private int fire(final long nowNs) {
        int fired = 0;
        // An action may create or remove timers. A timer skipped as a result fires on the next call.
        for (int i = 0; earliestNs - nowNs <= 0 && i < timers.size(); i++) {
            final Timer timer = timers.get(i);
            if (timer.isDue(nowNs)) {
                timer.cancel();
                timer.action.run();
                fired++;
            }
        }
        return fired;
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no timer is running. */
    public long nextDeadlineNs() {
        return earliestNs;
    }

    private void findEarliest() {
        earliestNs = Long.MAX_VALUE;
        for (int i = 0; i < timers.size(); i++) {
            final Timer timer = timers.get(i);
            if (timer.running && (earliestNs == Long.MAX_VALUE || timer.deadlineNs - earliestNs < 0)) {
                earliestNs = timer.deadlineNs;
            }
        }
    }
}
