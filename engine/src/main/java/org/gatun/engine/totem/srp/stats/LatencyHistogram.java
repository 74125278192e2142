package org.gatun.engine.totem.srp.stats;

import java.util.Arrays;

/**
 * A latency histogram with power-of-two buckets from 16 us to 16 s. Not thread-safe.
 */
public final class LatencyHistogram {
    /** The first bucket counts all durations below 2 to this power, in microseconds. */
    public static final int SHORTEST_BITS = 4;
    /** The overflow bucket counts all durations of at least 2 to this power, in microseconds. */
    public static final int LONGEST_BITS = 24;

    private static final int NANOS_PER_US = 1000;
    private static final int PADDING_MULTIPLE = 64;

    /** Bucket counts, indexed by the bit length of the duration in microseconds, clamped at both ends. */
    private final long[] counts = new long[LONGEST_BITS + 2];

    private long sumNs;

    /** Records a duration in nanoseconds. Does not allocate. */
    public void add(final long ns) {
        final int bits = Long.SIZE - Long.numberOfLeadingZeros(ns / NANOS_PER_US);
        counts[Math.clamp(bits, SHORTEST_BITS, LONGEST_BITS + 1)]++;
        sumNs += ns;
    }

    /** Resets the histogram. */
    public void clear() {
        Arrays.fill(counts, 0);
        sumNs = 0;
    }

    /**
     * Formats the histogram as a cmap value, such as {@code 16:52 32:7 longer:1 sum:17000412}. Each entry is an
     * exclusive upper bound in microseconds and its count, and {@code sum} is the total in microseconds. Empty buckets
     * are omitted. The text is padded with spaces to a multiple of 64 characters, because libcmap queries a value's
     * length first and fails if the value has grown since.
     */
    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder();
        for (int bits = SHORTEST_BITS; bits < counts.length; bits++) {
            if (counts[bits] != 0) {
                text.append(bits > LONGEST_BITS ? "longer" : Long.toString(1L << bits))
                        .append(':')
                        .append(counts[bits])
                        .append(' ');
            }
        }
        text.append("sum:").append(sumNs / NANOS_PER_US);
        return text.repeat(' ', -text.length() & (PADDING_MULTIPLE - 1)).toString();
    }
}
