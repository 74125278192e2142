package org.gatun.engine.transport.knet.link;

/**
 * Checks whether a link has stopped passing datagrams of the size in use although it passes short ones (RFC 8899,
 * section 4.3). Each attempt is a probe of that size, followed by a ping. Not thread-safe.
 *
 * <p>Shorter datagrams help only if they pass. Otherwise they just multiply the packets that the other nodes receive. The
 * repeated attempts therefore also probe the minimum size, and a link that loses that too is only marked as blocked.
 *
 * <pre>
 *  state     event                                      next state
 *  IDLE      data was lost                              DUE
 *  DUE       the {@link RetransmitTimer} permits        SENT
 *  SENT      the pong                                   ANSWERED
 *  SENT      data was lost                              DUE
 *  ANSWERED  the timeout, since the probe may be late   DUE
 *  ANSWERED  the same for the tenth time in a row       IDLE; a black hole is reported if the minimum size passed
 *  any       the reply to any of the probes             IDLE
 * </pre>
 */
public final class BlackHoleDetector {
    /**
     * More than the three of RFC 8899, because checks run just when packets are being lost. Random loss of a third of
     * the round trips passes for a black hole once in 59,000 checks.
     */
    private static final int MAX_PROBES = 10;

    private enum State {
        IDLE,
        DUE,
        SENT,
        ANSWERED
    }

    private final RetransmitTimer timer;
    private State state = State.IDLE;
    private int length;
    private int losses;
    private long pingNs;
    private boolean passesMinimum;
    private boolean blocked;
    private int detections;

    BlackHoleDetector(final RetransmitTimer timer) {
        this.timer = timer;
    }

    /** Starts a check of the given datagram size, or continues it. */
    void check(final int datagram) {
        if (state == State.IDLE || datagram != length) {
            losses = 0;
            passesMinimum = false;
            length = datagram;
            state = State.DUE;
        } else if (state == State.SENT) {
            state = State.DUE;
        }
    }

    /** Returns the size of the last check, in bytes. */
    int length() {
        return length;
    }

    /** Returns when {@link #takeDetection} and {@link #poll} are due, or {@link Long#MAX_VALUE}. */
    long nextDeadlineNs() {
        return state == State.DUE || state == State.ANSWERED ? timer.deadlineNs() : Long.MAX_VALUE;
    }

    /** Counts an overdue probe as lost. Ends the check if enough were, and returns true for a black hole. */
    boolean takeDetection(final long nowNs) {
        if (state != State.ANSWERED || !timer.isExpired(nowNs)) {
            return false;
        }
        // The pong shows that the path is not congested.
        timer.reset();
        if (++losses < MAX_PROBES) {
            state = State.DUE;
            return false;
        }
        state = State.IDLE;
        blocked = !passesMinimum;
        detections += passesMinimum ? 1 : 0;
        return passesMinimum;
    }

    /** Returns whether the next attempt must also probe {@link PathMtuDiscovery#DATAGRAM_MIN}. */
    boolean probesMinimum() {
        return losses > 0 && !passesMinimum;
    }

    /** Returns whether the link has passed only pings since the last check began. */
    boolean isBlocked() {
        return blocked;
    }

    /** Returns true if the caller must make an attempt now. */
    boolean poll(final long nowNs) {
        return state == State.DUE && timer.poll(nowNs);
    }

    /** Records an attempt whose ping has the given timestamp. */
    void onAttempt(final long sentNs) {
        state = State.SENT;
        pingNs = sentNs;
    }

    void onProbeReply(final int datagram) {
        passesMinimum = true;
        blocked = false;
        if (state != State.IDLE && datagram >= length) {
            cancel();
        }
    }

    void cancel() {
        state = State.IDLE;
        blocked = false;
        timer.reset();
    }

    /** Handles the pong for the ping with the given timestamp. */
    void onPong(final long sentNs) {
        if (state != State.IDLE && sentNs == pingNs) {
            state = State.ANSWERED;
        }
    }

    public int detections() {
        return detections;
    }

    public void clearStatistics() {
        detections = 0;
    }
}
