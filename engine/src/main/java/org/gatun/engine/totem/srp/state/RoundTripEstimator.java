package org.gatun.engine.totem.srp.state;

import java.util.Arrays;

/**
 * Estimates the token's rotation time, its minimum and variation, and derives the probe timeout (RFC 9002, 5 and 6.2.1). All
 * times are nanoseconds. Does not allocate. Not thread-safe.
 */
public final class RoundTripEstimator {
    /**
     * {@link #minNs} covers the last one to two epochs of this many samples. A loaded ring leaves two rotations of each
     * epoch empty, which costs it at most 3 %, about as much as ProbeRTT costs BBR.
     */
    public static final int MIN_EPOCH = 64;

    /** The timer granularity of RFC 9002: the least margin by which a rotation may exceed the smoothed time. */
    private static final long GRANULARITY_NS = 1_000_000;
    /** The epoch of the minimum that filters ambiguous samples: the time constant of the smoothed time. */
    private static final int FILTER_EPOCH = 8;

    private final WindowedMin min = new WindowedMin(MIN_EPOCH);
    private final WindowedMin recentMin = new WindowedMin(FILTER_EPOCH);
    private final long[] lastNs = new long[5];
    private int lastIndex;
    private long visitNs;
    private boolean isRotationTimed;
    private boolean isRingEmpty;
    private boolean hasSample;
    private long smoothedNs;
    private long variationNs;

    /**
     * Adds the time of a rotation in which a member may have retransmitted the token, as C nodes do not report that.
     * Every such rotation exceeds the recent minimum by a probe timeout, so samples that long are discarded. A real
     * increase is learned when the minimum has expired.
     */
    void addAmbiguousSample(final long rotationNs) {
        recentMin.add(rotationNs);
        final long minNs = recentMin.get();
        if (rotationNs - minNs < Math.max(minNs, GRANULARITY_NS)) {
            addSample(rotationNs);
        }
    }

    /**
     * Records whether the rotation that has just ended carried no message. Its sample then measures the path alone, and
     * replaces the minimum. A parked token gives too few samples for the minimum of a shorter path to expire.
     *
     * @param holdNs the token hold time. An idle ring is not timed, so {@link #medianNs} subtracts that instead.
     */
    public void onRotation(final boolean wasEmpty, final long holdNs, final long nowNs) {
        if (wasEmpty && !isRotationTimed && nowNs - visitNs >= holdNs) {
            record(nowNs - visitNs - holdNs);
        }
        visitNs = nowNs;
        isRotationTimed = false;
        isRingEmpty = wasEmpty;
    }

    /** Adds the time of a rotation in which the token was neither held nor lost. */
    public void addSample(final long rotationNs) {
        record(rotationNs);
        isRotationTimed = true;
        if (isRingEmpty) {
            resetMin();
        }
        min.add(rotationNs);
        if (hasSample) {
            // A parked token gives few samples, so one pause of a member must not set the timeout for long. A lasting
            // increase about triples the timeout with each sample, and causes early retransmissions until then.
            final long sampleNs = Math.min(rotationNs, 2 * probeTimeoutNs());
            variationNs += (Math.abs(smoothedNs - sampleNs) - variationNs) / 4;
            smoothedNs += (sampleNs - smoothedNs) / 8;
        } else {
            hasSample = true;
            smoothedNs = rotationNs;
            variationNs = rotationNs / 2;
        }
    }

    /** Returns the time of a recent rotation without load, or 0 before the first sample. */
    public long minNs() {
        return min.get() == Long.MAX_VALUE ? 0 : min.get();
    }

    /** Returns the median of the last rotation times, for statistics. Allocates. */
    public long medianNs() {
        return Arrays.stream(lastNs).sorted().toArray()[lastNs.length / 2];
    }

    private void record(final long rotationNs) {
        lastIndex = (lastIndex + 1) % lastNs.length;
        lastNs[lastIndex] = rotationNs;
    }

    /** Forgets the minimum, because the token takes a new path. */
    public void resetMin() {
        min.current = Long.MAX_VALUE;
        min.previous = Long.MAX_VALUE;
    }

    boolean hasSample() {
        return hasSample;
    }

    /** Returns the time after which a token that has not returned is presumed lost. */
    long probeTimeoutNs() {
        return smoothedNs + Math.max(4 * variationNs, GRANULARITY_NS);
    }

    /** The minimum of the current and the previous epoch of samples. */
    private static final class WindowedMin {
        private final int epoch;
        private int samples;
        private long current = Long.MAX_VALUE;
        private long previous = Long.MAX_VALUE;

        WindowedMin(final int epoch) {
            this.epoch = epoch;
        }

        void add(final long sample) {
            if (samples++ == epoch) {
                samples = 1;
                previous = current;
                current = sample;
            }
            current = Math.min(current, sample);
        }

        long get() {
            return Math.min(current, previous);
        }
    }
}
