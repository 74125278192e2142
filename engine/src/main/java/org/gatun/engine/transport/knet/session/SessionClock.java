package org.gatun.engine.transport.knet.session;

import java.util.ArrayDeque;
import java.util.Queue;
import org.gatun.engine.transport.knet.link.RetransmitTimer;

/** The time and the next deadline that {@link SessionManager} and {@link Handshaker} share. Confined to the ring thread. */
final class SessionClock {
    /** Sessions and handshakes outlast the default token and consensus timeouts, which exclude a peer. */
    static final int EXPIRY_TIMEOUTS = 3;

    private final Queue<Runnable> deferred = new ArrayDeque<>();
    private long nowNs;
    private long deadlineNs;
    private long timeoutNs;

    long nowNs() {
        return nowNs;
    }

    void advanceTo(final long now) {
        nowNs = now;
    }

    /** Returns the token timeout, from which the session timeouts are derived. */
    long timeoutNs() {
        return timeoutNs;
    }

    void setTimeoutNs(final long tokenTimeoutNs) {
        timeoutNs = tokenTimeoutNs;
    }

    /** Returns whether a local timestamp is within one token timeout of now. */
    boolean isRecent(final long timeNs) {
        return timeNs >= nowNs - timeoutNs && timeNs <= nowNs + timeoutNs;
    }

    /** Returns the longest time in nanoseconds for which the response to an initiation is awaited. */
    long handshakeTimeoutNs() {
        return EXPIRY_TIMEOUTS * timeoutNs;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    /** Ensures that the deadline is no later than the given time, which may be in the past. */
    void schedule(final long atNs) {
        deadlineNs = Math.min(deadlineNs, Math.max(nowNs, atNs));
    }

    /** Returns true if the timer's request must be transmitted now, and schedules the next poll. */
    boolean poll(final RetransmitTimer timer) {
        final boolean transmits = timer.poll(nowNs);
        schedule(timer.deadlineNs());
        return transmits;
    }

    void scheduleNow() {
        schedule(nowNs);
    }

    /** Queues an action for the next {@link #expire}, when the time is current. An executor's callback has no time. */
    void defer(final Runnable action) {
        deferred.add(action);
        scheduleNow();
    }

    /** If the deadline has been reached, clears it, runs the deferred actions and returns true. */
    boolean expire() {
        if (nowNs < deadlineNs) {
            return false;
        }
        deadlineNs = Long.MAX_VALUE;
        while (!deferred.isEmpty()) {
            deferred.remove().run();
        }
        return true;
    }
}
