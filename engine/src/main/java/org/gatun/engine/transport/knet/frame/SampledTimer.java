package org.gatun.engine.transport.knet.frame;

import java.util.function.LongSupplier;

/**
 * Minimum, maximum and mean duration of an operation. Only one call in {@value #SAMPLE_INTERVAL} is timed, because
 * reading the clock twice per call would add noticeable overhead. Not thread-safe.
 */
public final class SampledTimer {
    private static final int SAMPLE_INTERVAL = 16;

    private final LongSupplier stopwatch;
    private long count;
    private long samples;
    private long minNs;
    private long maxNs;
    private long meanNs;

    SampledTimer(final LongSupplier stopwatch) {
        this.stopwatch = stopwatch;
    }

    /** Returns the start time in nanoseconds, or 0 if this call is not sampled. */
    public long begin() {
        return count++ % SAMPLE_INTERVAL == 0 ? stopwatch.getAsLong() : 0;
    }

    /**
     * Records the duration of the operation, if this call is sampled.
     *
     * @param beginNs the value returned by {@link #begin}
     */
    public void end(final long beginNs) {
        if (beginNs != 0) {
            final long elapsedNs = stopwatch.getAsLong() - beginNs;
            samples++;
            minNs = samples == 1 ? elapsedNs : Math.min(minNs, elapsedNs);
            maxNs = Math.max(maxNs, elapsedNs);
            meanNs += (elapsedNs - meanNs) / samples;
        }
    }

    /** Returns the statistic {@code min}, {@code max} or {@code ave}, in unsigned nanoseconds. */
    long statistic(final String name) {
        return switch (name) {
            case "min" -> samples == 0 ? -1 : minNs;
            case "max" -> maxNs;
            case "ave" -> meanNs;
            default -> 0;
        };
    }

    void clear() {
        count = 0;
        samples = 0;
        minNs = 0;
        maxNs = 0;
        meanNs = 0;
    }
}
