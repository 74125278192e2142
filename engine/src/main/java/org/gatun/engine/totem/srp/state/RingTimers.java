package org.gatun.engine.totem.srp.state;

/** The ring's one-shot protocol timers, driven by timestamps that the caller passes in. Not thread-safe. */
public final class RingTimers {
    public static final int TOKEN = 0;
    public static final int TOKEN_WARNING = 1;
    public static final int TOKEN_RETRANSMIT = 2;
    public static final int HOLD_RETRANSMIT = 3;
    public static final int MERGE_DETECT = 4;
    public static final int JOIN = 5;
    public static final int CONSENSUS = 6;
    public static final int PAUSE = 7;
    public static final int HEARTBEAT = 8;
    public static final int SEND_JOIN = 9;
    public static final int PROBE = 10;
    public static final int CONFIRMATION = 11;
    public static final int LOSS_RECOVERY = 12;
    public static final int PACING = 13;
    public static final int ROTATION_CHECK = 14;
    public static final int FENCING = 15;
    public static final int TOKEN_DEFERRAL = 16;
    public static final int ACKNOWLEDGEMENT = 17;
    public static final int CREDIT = 18;
    static final int COUNT = 19;

    private final long[] deadlines = new long[COUNT];
    private int armed;

    public void arm(final int timer, final int periodMs, final long nowNs) {
        armNs(timer, periodMs * 1_000_000L, nowNs);
    }

    public void armNs(final int timer, final long periodNs, final long nowNs) {
        deadlines[timer] = nowNs + periodNs;
        armed |= 1 << timer;
    }

    /** Arms a timer, unless it is armed to expire sooner. */
    public void armNoLaterThan(final int timer, final long periodNs, final long nowNs) {
        if (!isArmed(timer) || deadlines[timer] - nowNs > periodNs) {
            armNs(timer, periodNs, nowNs);
        }
    }

    public void cancel(final int timer) {
        armed &= ~(1 << timer);
    }

    public void cancelAll() {
        armed = 0;
    }

    public boolean isArmed(final int timer) {
        return (armed & 1 << timer) != 0;
    }

    /** Returns whether a timer is due, and has not been returned by {@link #pollExpired} yet. */
    public boolean isDue(final int timer, final long nowNs) {
        return isArmed(timer) && nowNs - deadlines[timer] >= 0;
    }

    /** Disarms and returns the timer that expired first, or returns -1 if none has expired. */
    public int pollExpired(final long nowNs) {
        final int timer = earliest();
        if (timer < 0 || !isDue(timer, nowNs)) {
            return -1;
        }
        cancel(timer);
        return timer;
    }

    /** Returns the earliest deadline, or {@code otherwise} if no timer is armed. */
    public long next(final long otherwise) {
        final int timer = earliest();
        return timer < 0 ? otherwise : deadlines[timer];
    }

    private int earliest() {
        int timer = -1;
        for (int bits = armed; bits != 0; bits &= bits - 1) {
            final int candidate = Integer.numberOfTrailingZeros(bits);
            if (timer < 0 || deadlines[candidate] - deadlines[timer] < 0) {
                timer = candidate;
            }
        }
        return timer;
    }
}
