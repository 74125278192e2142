package org.gatun.tools.observe;

import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.client.CmapValue;
import org.gatun.engine.totem.srp.stats.LatencyHistogram;

/**
 * A snapshot of one of the engine's latency histograms. Immutable.
 *
 * @param counts the number of samples in each bucket of {@link #BOUNDS_S}
 */
public record DurationHistogram(List<Long> counts, double sumSeconds) {
    private static final double MICROS_PER_S = 1e6;
    /** The engine's names for the buckets, which are their upper bounds in microseconds. */
    private static final List<String> BUCKET_NAMES = Stream.concat(
                    IntStream.rangeClosed(LatencyHistogram.SHORTEST_BITS, LatencyHistogram.LONGEST_BITS)
                            .mapToObj(bits -> Long.toString(1L << bits)),
                    Stream.of("longer"))
            .toList();

    private static final Pattern PART = Pattern.compile("(\\w+):(\\d{1,18})");

    /** The upper bounds of the buckets, in seconds. */
    public static final List<Double> BOUNDS_S = BUCKET_NAMES.stream()
            .map(name -> "longer".equals(name) ? Double.POSITIVE_INFINITY : Long.parseLong(name) / MICROS_PER_S)
            .toList();

    /** Parses the text form of a {@link LatencyHistogram}. Returns an empty histogram for {@code null}. */
    public static DurationHistogram parse(final CmapValue text) {
        final Long[] counts = new Long[BUCKET_NAMES.size()];
        Arrays.fill(counts, 0L);
        double sum = 0;
        for (final MatchResult part :
                PART.matcher(String.valueOf(text)).results().toList()) {
            final long value = Long.parseLong(part.group(2));
            final int range = BUCKET_NAMES.indexOf(part.group(1));
            if (range >= 0) {
                counts[range] = value;
            } else if ("sum".equals(part.group(1))) {
                sum = value / MICROS_PER_S;
            }
        }
        return new DurationHistogram(List.of(counts), sum);
    }

    /** Returns the samples added since an earlier snapshot, or all samples if the histogram was reset in between. */
    public DurationHistogram since(final DurationHistogram before) {
        if (count() < before.count()) {
            return this;
        }
        return new DurationHistogram(
                IntStream.range(0, counts.size())
                        .mapToObj(i -> Math.max(0, counts.get(i) - before.counts.get(i)))
                        .toList(),
                Math.max(0, sumSeconds - before.sumSeconds));
    }

    public long count() {
        return counts.stream().mapToLong(Long::longValue).sum();
    }

    public double meanSeconds() {
        return count() == 0 ? 0 : sumSeconds / count();
    }

    /** Returns the upper bound, in seconds, of the bucket that contains a quantile between 0 and 1. */
    public double quantileSeconds(final double part) {
        final double rank = part * count();
        long sum = 0;
        for (int i = 0; i < counts.size(); i++) {
            sum += counts.get(i);
            if (sum >= rank) {
                return BOUNDS_S.get(i);
            }
        }
        return 0;
    }
}
