package org.gatun.engine.transport.knet;

import java.util.function.LongSupplier;

/**
 * Minimum, maximum and mean duration of an operation. Only one call in {@value #SAMPLED} is timed, because reading the
 * clock twice per call would add noticeable overhead. Not thread-safe.
 */
final class Timing {
    private static final int SAMPLED = 16;

    private final LongSupplier stopwatch;
    private long count;
    private long samples;
    private long minNs;
    private long maxNs;
    private long meanNs;

    /** @param stopwatch returns nanoseconds */
    Timing(final LongSupplier stopwatch) {
        this.stopwatch = stopwatch;
    }

    /** Returns the start time in nanoseconds, or 0 if this call is not sampled. */
    long begin() {
        return count++ % SAMPLED == 0 ? stopwatch.getAsLong() : 0;
    }

    /** @param beginNs the value returned by {@link #begin} */
    void end(final long beginNs) {
        if (beginNs != 0) {
            final long tookNs = stopwatch.getAsLong() - beginNs;
            samples++;
            minNs = samples == 1 ? tookNs : Math.min(minNs, tookNs);
            maxNs = Math.max(maxNs, tookNs);
            meanNs += (tookNs - meanNs) / samples;
        }
    }

    /** Returns the statistic {@code min}, {@code max} or {@code ave}, in nanoseconds. */
    long figure(final String name) {
        return switch (name) {
            case "min" -> minNs;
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
