package org.gatun.bench.compare;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The samples of all rounds for each contender, with their medians and ratios. Not thread-safe. */
final class BenchmarkResults {
    private final List<BenchmarkWorkload> loads;
    private final Map<ComparedImplementation, Map<String, MetricSamples>> values =
            new EnumMap<>(ComparedImplementation.class);

    BenchmarkResults(final List<BenchmarkWorkload> loads) {
        this.loads = loads;
    }

    void add(final ComparedImplementation contender, final BenchmarkWorkload load, final Map<String, Double> numbers) {
        for (final BenchmarkWorkload.Metric metric : load.metrics()) {
            final Double number = numbers.get(metric.name());
            if (number == null) {
                throw new IllegalStateException("the load program reports no " + metric.name() + ": " + numbers);
            }
            values.computeIfAbsent(contender, k -> new HashMap<>())
                    .computeIfAbsent(key(load, metric), k -> new MetricSamples())
                    .add(number);
        }
    }

    private static String key(final BenchmarkWorkload load, final BenchmarkWorkload.Metric metric) {
        return load + "/" + metric.name();
    }

    List<BenchmarkWorkload> loads() {
        return loads;
    }

    Set<ComparedImplementation> contenders() {
        return values.keySet();
    }

    /** Returns the contenders that Gatun is compared with, or an empty list if Gatun was not measured. */
    List<ComparedImplementation> others() {
        final Set<ComparedImplementation> measured = values.keySet();
        return measured.contains(ComparedImplementation.GATUN)
                ? measured.stream()
                        .filter(contender -> contender != ComparedImplementation.GATUN)
                        .toList()
                : List.of();
    }

    /** Returns the median of all rounds, or NaN if there are no samples. */
    double median(
            final ComparedImplementation contender,
            final BenchmarkWorkload load,
            final BenchmarkWorkload.Metric metric) {
        return samples(contender, load, metric).median();
    }

    private MetricSamples samples(
            final ComparedImplementation contender,
            final BenchmarkWorkload load,
            final BenchmarkWorkload.Metric metric) {
        return values.getOrDefault(contender, Map.of()).getOrDefault(key(load, metric), new MetricSamples());
    }

    /** Returns Gatun's median divided by the other's, or NaN if either was not measured. */
    double ratio(
            final ComparedImplementation other, final BenchmarkWorkload load, final BenchmarkWorkload.Metric metric) {
        return median(ComparedImplementation.GATUN, load, metric) / median(other, load, metric);
    }

    /** Returns whether Gatun is at least as good as the other contender. */
    boolean isMet(
            final ComparedImplementation other, final BenchmarkWorkload load, final BenchmarkWorkload.Metric metric) {
        final double ratio = ratio(other, load, metric);
        return metric.moreIsBetter() ? ratio >= 1.0 : ratio <= 1.0;
    }

    /** Returns a description of each required metric in which Gatun is worse than C corosync. */
    List<String> missed() {
        final List<String> missed = new ArrayList<>();
        for (final BenchmarkWorkload load : loads) {
            for (final BenchmarkWorkload.Metric metric : load.metrics()) {
                if (metric.required() && !isMet(ComparedImplementation.COROSYNC, load, metric)) {
                    missed.add(String.format(
                            Locale.ROOT,
                            "%s of %d bytes, %s: ratio=%.3f",
                            load.description(),
                            load.bytes(),
                            metric.name(),
                            ratio(ComparedImplementation.COROSYNC, load, metric)));
                }
            }
        }
        return missed;
    }

    /** Returns a table of medians, ranges and Gatun's ratios to the other contenders. */
    String table() {
        final StringBuilder text =
                new StringBuilder(String.format(Locale.ROOT, "%-64s %6s %-22s %-6s", "load", "bytes", "", "unit"));
        for (final ComparedImplementation contender : values.keySet()) {
            text.append(String.format(Locale.ROOT, " %34s", contender.text() + " median (min..max)"));
        }
        for (final ComparedImplementation other : others()) {
            text.append(String.format(Locale.ROOT, " %18s", "Gatun/" + other.text()));
        }
        text.append('\n');
        for (final BenchmarkWorkload load : loads) {
            for (final BenchmarkWorkload.Metric metric : load.metrics()) {
                text.append(String.format(
                        Locale.ROOT,
                        "%-64s %6d %-22s %-6s",
                        load.description(),
                        load.bytes(),
                        metric.name(),
                        metric.unit()));
                for (final ComparedImplementation contender : values.keySet()) {
                    final MetricSamples samples = samples(contender, load, metric);
                    text.append(String.format(
                            Locale.ROOT,
                            " %12.1f (%9.1f..%9.1f)",
                            metric.printed(samples.median()),
                            metric.printed(samples.min()),
                            metric.printed(samples.max())));
                }
                for (final ComparedImplementation other : others()) {
                    text.append(String.format(
                            Locale.ROOT,
                            " %10.3f %-7s",
                            ratio(other, load, metric),
                            isMet(other, load, metric) ? "" : "worse"));
                }
                text.append('\n');
            }
        }
        return text.toString();
    }
}
