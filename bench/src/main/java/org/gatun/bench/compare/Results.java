package org.gatun.bench.compare;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The samples of all rounds for each contender, with their medians and ratios. Not thread-safe. */
final class Results {
    private final List<Load> loads;
    private final Map<Contender, Map<String, Samples>> values = new EnumMap<>(Contender.class);

    Results(final List<Load> loads) {
        this.loads = loads;
    }

    void add(final Contender contender, final Load load, final Map<String, Double> numbers) {
        for (final Load.Metric metric : load.metrics()) {
            final Double number = numbers.get(metric.name());
            if (number == null) {
                throw new IllegalStateException("the load program reports no " + metric.name() + ": " + numbers);
            }
            values.computeIfAbsent(contender, k -> new HashMap<>())
                    .computeIfAbsent(key(load, metric), k -> new Samples())
                    .add(number);
        }
    }

    private static String key(final Load load, final Load.Metric metric) {
        return load + "/" + metric.name();
    }

    List<Load> loads() {
        return loads;
    }

    Set<Contender> contenders() {
        return values.keySet();
    }

    /** Returns the contenders that Gatun is compared with, or an empty list if Gatun was not measured. */
    List<Contender> others() {
        final Set<Contender> measured = values.keySet();
        return measured.contains(Contender.GATUN)
                ? measured.stream()
                        .filter(contender -> contender != Contender.GATUN)
                        .toList()
                : List.of();
    }

    /** Returns the median of all rounds, or NaN if there are no samples. */
    double median(final Contender contender, final Load load, final Load.Metric metric) {
        return samples(contender, load, metric).median();
    }

    private Samples samples(final Contender contender, final Load load, final Load.Metric metric) {
        return values.getOrDefault(contender, Map.of()).getOrDefault(key(load, metric), new Samples());
    }

    /** Returns Gatun's median divided by the other's, or NaN if either was not measured. */
    double ratio(final Contender other, final Load load, final Load.Metric metric) {
        return median(Contender.GATUN, load, metric) / median(other, load, metric);
    }

    /** Returns whether Gatun is at least as good as the other contender. */
    boolean isMet(final Contender other, final Load load, final Load.Metric metric) {
        final double ratio = ratio(other, load, metric);
        return metric.moreIsBetter() ? ratio >= 1.0 : ratio <= 1.0;
    }

    /** Returns a description of each required metric in which Gatun is worse than C corosync. */
    List<String> missed() {
        final List<String> missed = new ArrayList<>();
        for (final Load load : loads) {
            for (final Load.Metric metric : load.metrics()) {
                if (metric.required() && !isMet(Contender.COROSYNC, load, metric)) {
                    missed.add(String.format(
                            Locale.ROOT,
                            "%s of %d bytes, %s: ratio=%.3f",
                            load.description(),
                            load.bytes(),
                            metric.name(),
                            ratio(Contender.COROSYNC, load, metric)));
                }
            }
        }
        return missed;
    }

    /** Returns a table of medians, ranges and Gatun's ratios to the other contenders. */
    String table() {
        final StringBuilder text =
                new StringBuilder(String.format(Locale.ROOT, "%-64s %6s %-22s %-6s", "load", "bytes", "", "unit"));
        for (final Contender contender : values.keySet()) {
            text.append(String.format(Locale.ROOT, " %34s", contender.text() + " median (min..max)"));
        }
        for (final Contender other : others()) {
            text.append(String.format(Locale.ROOT, " %18s", "Gatun/" + other.text()));
        }
        text.append('\n');
        for (final Load load : loads) {
            for (final Load.Metric metric : load.metrics()) {
                text.append(String.format(
                        Locale.ROOT,
                        "%-64s %6d %-22s %-6s",
                        load.description(),
                        load.bytes(),
                        metric.name(),
                        metric.unit()));
                for (final Contender contender : values.keySet()) {
                    final Samples samples = samples(contender, load, metric);
                    text.append(String.format(
                            Locale.ROOT,
                            " %12.1f (%9.1f..%9.1f)",
                            metric.printed(samples.median()),
                            metric.printed(samples.min()),
                            metric.printed(samples.max())));
                }
                for (final Contender other : others()) {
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
