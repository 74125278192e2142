package org.gatun.sim.cluster;

/**
 * A simulated node's monotonic clock. Relative to the cluster's clock, it has an arbitrary offset, drifts, and can jump
 * forward.
 */
final class SimClock {
    private static final double MILLION = 1e6;

    private long offsetNs;
    private final int ppm;

    /**
     * Creates a clock.
     *
     * @param ppm the drift in parts per million
     */
    SimClock(final long offsetNs, final int ppm) {
        this.offsetNs = offsetNs;
        this.ppm = ppm;
    }

    long local(final long clusterNs) {
        return offsetNs + clusterNs + (long) (clusterNs * (ppm / MILLION));
    }

    /** Converts a local time to cluster time, rounding up if the clock drifts. */
    long cluster(final long localNs) {
        return ppm == 0 ? localNs - offsetNs : (long) Math.ceil((localNs - offsetNs) / (1 + ppm / MILLION)) + 1;
    }

    void jump(final long aheadNs) {
        offsetNs += aheadNs;
    }
}
