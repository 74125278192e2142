package org.gatun.engine.totem.srp;

/**
 * Whether joins that the ring reads now are out of date, as its thread did not run for more than half a token timeout:
 * a tick comes late then, or what is read before it. One thread.
 */
final class Standstill {
    /** Ticks in a token timeout. */
    private static final int TICKS = 5;

    private final Ring ring;
    private long tickNs;
    /** Length of a pause that the last tick has found, 0 if it was in time. */
    private long lateNs;

    Standstill(final Ring ring) {
        this.ring = ring;
    }

    void start(final long nowNs) {
        passOver(nowNs);
        ring.timers.arm(RingTimers.PAUSE, ring.parameters().token() / TICKS, nowNs);
    }

    /**
     * A tick that comes late would hide the pause from the joins that are read after it, so it is remembered for one
     * period.
     */
    void onTick(final long nowNs) {
        lateNs = ifLong(nowNs - tickNs);
        start(nowNs);
    }

    /** How long the process stood still just now; 0 if that does not matter. */
    long lengthNs(final long nowNs) {
        return ifLong(Math.max(nowNs - tickNs, lateNs));
    }

    private long ifLong(final long ns) {
        return ns > ring.halfTokenNs() ? ns : 0;
    }

    /** Time until now is no pause, unless a tick has found one. */
    void passOver(final long nowNs) {
        tickNs = nowNs;
    }

    /** Nor is any longer what a tick has found. */
    void forget(final long nowNs) {
        passOver(nowNs);
        lateNs = 0;
    }
}
