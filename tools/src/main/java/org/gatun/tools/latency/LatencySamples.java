package org.gatun.tools.latency;

import org.HdrHistogram.Histogram;

/** The latencies of one kind of message, to three significant digits. Not thread-safe. */
public final class LatencySamples {
    /** With fewer samples above it, a percentile is mostly chance. */
    private static final int MIN_SAMPLES_ABOVE = 5;

    private static final double NANOS_PER_MS = 1e6;

    private final Histogram histogram = new Histogram(3);
    private long missing;

    /** Returns the number of samples that a percentile, from 1 to 99, needs to be meaningful. */
    static int needed(final int percentile) {
        return Math.ceilDiv(100 * MIN_SAMPLES_ABOVE, 100 - percentile);
    }

    /** Records a latency, or for a message that is still missing, the time that it has taken so far. */
    void record(final long latencyNs, final boolean isMissing) {
        histogram.recordValue(Math.max(0, latencyNs));
        missing += isMissing ? 1 : 0;
    }

    void add(final LatencySamples other) {
        histogram.add(other.histogram);
        missing += other.missing;
    }

    /** Returns the number of samples, including the {@link #missing} ones. */
    public long count() {
        return histogram.getTotalCount();
    }

    /** Returns the number of messages that never arrived. */
    long missing() {
        return missing;
    }

    /** Returns a percentile in milliseconds, or 0 without samples. The 100th is the maximum. */
    public double percentileMs(final int percentile) {
        return histogram.getValueAtPercentile(percentile) / NANOS_PER_MS;
    }
}
