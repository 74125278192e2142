package org.gatun.engine.totem.srp.state;

import org.gatun.engine.totem.ProtocolExtension;

/**
 * The probe timeout (RFC 9002, 6.2), after which a token, token request, join or commit token is sent again. It starts
 * at about one rotation and doubles with each expiry, until it reaches the fixed period that C corosync uses. It only
 * adds retransmissions, which receivers discard as duplicates; no failure timeout depends on it.
 *
 * <pre>
 *  from     event                                          to
 *  any      {@link #stop}: a token arrives, a gather begins  STOPPED
 *  any      {@link #startRotation}: the token is passed      TIMING
 *  STOPPED  {@link #start}: any other reply is awaited       WAITING
 *  others   {@link #start}                                   unchanged
 *  any      expiry                                         unchanged; the timeout doubles
 * </pre>
 *
 * Confined to the ring thread; does not allocate.
 */
public final class LossRecoveryTimer {
    private enum State {
        STOPPED,
        /** The timer runs, and the arrival of the token completes a sample of the rotation time. */
        TIMING,
        /** The timer runs without taking a sample. */
        WAITING
    }

    /** The {@link RingCounters#rotationTime}. This timer takes its samples. */
    public final RoundTripEstimator estimator;

    private final RingContext ring;
    private State state = State.STOPPED;
    private long startNs;
    private int expiries;
    /** Whether the timer has expired since the last {@link #stop}. Unlike {@link #expiries}, a restart keeps it. */
    private boolean expired;

    /** The token's count of delays when the timed rotation began. */
    private int passedDelays;

    private int sampleUs;

    LossRecoveryTimer(final RingContext ring) {
        this.ring = ring;
        this.estimator = ring.counters.rotationTime;
    }

    /** Starts the timer for a token that will return without being held, given its count of delays. */
    public void startRotation(final int delays, final long nowNs) {
        passedDelays = delays;
        stop();
        start(nowNs);
        state = State.TIMING;
    }

    /** Starts the timer unless it has been started since the last {@link #stop}. */
    public void start(final long nowNs) {
        if (state == State.STOPPED) {
            state = State.WAITING;
            startNs = nowNs;
            arm(nowNs);
        }
    }

    /** Like {@link #start}, but also resets the backoff of a timer that has expired. */
    public void restart(final long nowNs) {
        if (expiries > 0) {
            expiries = 0;
            arm(nowNs);
        }
        start(nowNs);
    }

    /**
     * Starts the timer for a join. A node that has not been in a ring with others has no estimate, and many such nodes
     * that start together would only flood each other.
     */
    public void startGather(final long nowNs) {
        if (estimator.hasSample()) {
            start(nowNs);
        }
    }

    /**
     * Stops the timer because the token has arrived, and takes a sample if the rotation was timed. A rotation that
     * needed a retransmission must not count, or each timeout would lengthen the next. A slow one must count even if
     * the timer expired, or the retransmissions would congest a slow link. The token's count of delays tells them
     * apart, like the timestamp of RFC 3522.
     */
    public void onToken(final int delays, final long nowNs) {
        sampleUs = 0;
        if (state == State.TIMING && delays == 0) {
            estimator.addAmbiguousSample(nowNs - startNs);
        } else if (state == State.TIMING && delays == passedDelays) {
            estimator.addSample(nowNs - startNs);
            sampleUs = (int) ((nowNs - startNs) / 1000);
        }
        stop();
    }

    /** Returns the sample that this node took at its last token visit, in microseconds, or 0 if it took none. */
    public int sampleUs() {
        return sampleUs;
    }

    /** Returns the timeout before any backoff, in nanoseconds. */
    public long timeoutNs() {
        return estimator.probeTimeoutNs();
    }

    /** Stops the timer and resets the backoff. */
    public void stop() {
        state = State.STOPPED;
        expiries = 0;
        expired = false;
        ring.timers.cancel(RingTimers.LOSS_RECOVERY);
    }

    /** Returns whether the token that has just arrived, with this count of delays, was probably lost on its way. */
    public boolean wasTokenLost(final int delays) {
        return expired && (delays == 0 || delays != passedDelays);
    }

    /** Doubles the timeout and rearms the timer. Call it on each expiry. */
    public void backOff(final long nowNs) {
        expiries++;
        expired = true;
        arm(nowNs);
    }

    private void arm(final long nowNs) {
        final long timeoutNs = estimator.probeTimeoutNs() << expiries;
        final int fixedMs = ring.state() == RingState.GATHER
                ? ring.parameters().join()
                : ring.parameters().tokenRetransmit();
        if (timeoutNs < fixedMs * 1_000_000L && ring.offers(ProtocolExtension.FAST_RETRANSMIT)) {
            ring.timers.armNs(RingTimers.LOSS_RECOVERY, timeoutNs, nowNs);
        }
    }
}
