package org.gatun.engine.totem.srp.state;

/**
 * Detects that the ring thread was paused for more than half the token timeout, in which case join messages read now
 * are stale. A pause shows as an overdue periodic tick. Confined to the ring thread.
 */
public final class PauseDetector {
    /** Number of ticks per token timeout, as in C corosync. */
    private static final int TICKS = 5;

    private static final long NEVER = Long.MIN_VALUE;

    private final RingContext ring;
    private long tickNs;
    /** Length of the pause detected by the last tick, or 0 if that tick was on time. */
    private long detectedPauseNs;
    /** When the last pause of at least a consensus timeout ended. */
    private long resumedNs = NEVER;

    PauseDetector(final RingContext ring) {
        this.ring = ring;
    }

    /** Starts the periodic tick. */
    public void start(final long nowNs) {
        restart(nowNs);
        ring.timers.arm(RingTimers.PAUSE, ring.parameters().token() / TICKS, nowNs);
    }

    /**
     * Handles the periodic tick. A detected pause is remembered for one period, so that joins read after the tick still
     * see it.
     */
    public void onTick(final long nowNs) {
        detectedPauseNs = ifAboveThreshold(nowNs - tickNs);
        if (detectedPauseNs > 0) {
            ring.trace.pauseEnded(detectedPauseNs / 1_000_000);
        }
        start(nowNs);
    }

    /** Returns the length of the pause that has just ended, or 0 if there was none above the threshold. */
    public long pauseNs(final long nowNs) {
        return ifAboveThreshold(Math.max(nowNs - tickNs, detectedPauseNs));
    }

    /** Returns whether a pause of at least a consensus timeout has ended within the given time. */
    public boolean hasResumedWithin(final long durationNs, final long nowNs) {
        return endsLongPause(nowNs) || (resumedNs != NEVER && nowNs - resumedNs < durationNs);
    }

    /** A very short consensus timeout must not turn the period of the tick into a pause. */
    private boolean endsLongPause(final long nowNs) {
        return ifAboveThreshold(nowNs - tickNs) >= ring.detector.consensusNs();
    }

    private long ifAboveThreshold(final long ns) {
        return ns > ring.halfTokenNs() ? ns : 0;
    }

    /** Restarts the measurement from now. A pause that a tick has already detected is kept. */
    public void restart(final long nowNs) {
        resumedNs = endsLongPause(nowNs) ? nowNs : resumedNs;
        tickNs = nowNs;
    }

    /** Clears the detected pause, so that later join messages are no longer treated as stale. */
    public void clear(final long nowNs) {
        restart(nowNs);
        detectedPauseNs = 0;
    }
}
