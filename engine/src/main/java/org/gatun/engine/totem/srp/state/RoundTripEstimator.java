package org.gatun.engine.totem.srp.state;

/**
 * Estimates the token's rotation time and its variation, and derives the probe timeout (RFC 9002, 5.3 and 6.2.1). All
 * times are nanoseconds. Does not allocate. Not thread-safe.
 */
final class RoundTripEstimator {
    /** The timer granularity of RFC 9002: the least margin by which a rotation may exceed the smoothed time. */
    private static final long GRANULARITY_NS = 1_000_000;
    /** The minimum is taken over the last one to two epochs of this many rotations. */
    private static final int EPOCH = 8;

    private boolean hasSample;
    private long smoothedNs;
    private long variationNs;
    private int samplesInEpoch;
    private long epochMinNs = Long.MAX_VALUE;
    private long previousMinNs = Long.MAX_VALUE;

    /**
     * Adds the time of a rotation in which a member may have retransmitted the token, as C nodes do not report that.
     * Every such rotation exceeds the recent minimum by a probe timeout, so samples that long are discarded. A real
     * increase is learned when the minimum has expired.
     */
    void addAmbiguousSample(final long rotationNs) {
        if (samplesInEpoch++ == EPOCH) {
            samplesInEpoch = 1;
            previousMinNs = epochMinNs;
            epochMinNs = Long.MAX_VALUE;
        }
        epochMinNs = Math.min(epochMinNs, rotationNs);
        final long minNs = Math.min(epochMinNs, previousMinNs);
        if (rotationNs - minNs < Math.max(minNs, GRANULARITY_NS)) {
            addSample(rotationNs);
        }
    }

    /** Adds the time of a rotation in which the token was neither held nor lost. */
    void addSample(final long rotationNs) {
        if (hasSample) {
            variationNs += (Math.abs(smoothedNs - rotationNs) - variationNs) / 4;
            smoothedNs += (rotationNs - smoothedNs) / 8;
        } else {
            hasSample = true;
            smoothedNs = rotationNs;
            variationNs = rotationNs / 2;
        }
    }

    long smoothedNs() {
        return smoothedNs;
    }

    /** Returns the mean deviation of the samples from the smoothed time. */
    long variationNs() {
        return variationNs;
    }

    boolean hasSample() {
        return hasSample;
    }

    /** Returns the time after which a token that has not returned is presumed lost. */
    long probeTimeoutNs() {
        return smoothedNs + Math.max(4 * variationNs, GRANULARITY_NS);
    }
}
