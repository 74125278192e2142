package org.gatun.bench.compare;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** The runs of the network benchmark, with their table and their CSV form. Not thread-safe. */
record NetworkResults(String conditions, List<Run> runs) {
    /** The number of samples at which ten are above p99. */
    static final int MIN_SAMPLES = 1000;

    /** The values of a run, in CSV column order. */
    enum Metric {
        OWN_P50_MS,
        OWN_P99_MS,
        TRIP_P50_MS,
        TRIP_P99_MS,
        MB_PER_S,
        MEMBERSHIP_CHANGES,
        SAMPLES,
        /** The number of samples that are lower bounds, because the reply never arrived. */
        TIMEOUTS
    }

    /** One ring's values. Those that a failure prevented are absent. */
    record Run(NetworkScenario scenario, ComparedImplementation contender, int round, Map<Metric, Double> values) {
        String csv() {
            return scenario + "," + contender + "," + round + ","
                    + Arrays.stream(Metric.values())
                            .map(metric -> values.containsKey(metric)
                                    ? values.get(metric).toString()
                                    : "")
                            .collect(Collectors.joining(","))
                    + "\n";
        }

        static Run parse(final String line) {
            final String[] fields = line.split(",", -1);
            final Map<Metric, Double> values = new EnumMap<>(Metric.class);
            int column = 3;
            for (final Metric metric : Metric.values()) {
                final String field = fields[column++];
                if (!field.isEmpty()) {
                    values.put(metric, Double.valueOf(field));
                }
            }
            return new Run(
                    NetworkScenario.parse(fields[0]),
                    ComparedImplementation.valueOf(fields[1]),
                    Integer.parseInt(fields[2]),
                    values);
        }
    }

    private static final List<Metric> COMPARED =
            List.of(Metric.OWN_P50_MS, Metric.OWN_P99_MS, Metric.TRIP_P50_MS, Metric.TRIP_P99_MS, Metric.MB_PER_S);
    private static final String LINE = "  %-18s %16s %16s %16s %16s %16s %8s %8s  %s";

    static NetworkResults parse(final List<String> csv) {
        return new NetworkResults(
                csv.getFirst().substring("# ".length()),
                csv.stream().skip(2).map(Run::parse).toList());
    }

    String csv() {
        return "# " + conditions + "\nrow,engine,round,"
                + Arrays.stream(Metric.values())
                        .map(metric -> metric.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(","))
                + "\n" + runs.stream().map(Run::csv).collect(Collectors.joining());
    }

    List<NetworkScenario> scenarios() {
        return runs.stream().map(Run::scenario).distinct().toList();
    }

    List<ComparedImplementation> contenders() {
        return runs.stream().map(Run::contender).distinct().toList();
    }

    private List<Run> runs(final NetworkScenario scenario, final ComparedImplementation contender) {
        return runs.stream()
                .filter(run -> run.scenario.equals(scenario) && run.contender == contender)
                .toList();
    }

    private static DoubleStream values(final List<Run> runs, final Metric metric) {
        return runs.stream().filter(run -> run.values.containsKey(metric)).mapToDouble(run -> run.values.get(metric));
    }

    /** Returns the median of all rounds, or NaN if there is no value. */
    double median(final NetworkScenario scenario, final ComparedImplementation contender, final Metric metric) {
        final MetricSamples samples = new MetricSamples();
        values(runs(scenario, contender), metric).forEach(samples::add);
        return samples.median();
    }

    /** Describes what makes the values of these runs unreliable, or returns an empty string. */
    static String warnings(final List<Run> runs) {
        final List<String> warnings = new ArrayList<>();
        if (values(runs, Metric.SAMPLES).anyMatch(samples -> samples < MIN_SAMPLES)) {
            warnings.add("too few samples for p99");
        }
        final long timeouts = (long) values(runs, Metric.TIMEOUTS).sum();
        if (timeouts > 0) {
            warnings.add(timeouts + " messages timed out, so latencies are lower bounds");
        }
        final long failures = runs.size() - values(runs, Metric.MB_PER_S).count();
        if (failures > 0) {
            warnings.add(failures + " of " + runs.size() + " runs failed");
        }
        return String.join("; ", warnings);
    }

    String table() {
        final StringBuilder text = new StringBuilder(conditions)
                .append("\nMedians of the rounds, with the ratio to C corosync in parentheses. Membership changes are")
                .append(" totals; samples are the fewest of a round.\n\n")
                .append(line(
                        "",
                        "own p50, ms",
                        "own p99, ms",
                        "trip p50, ms",
                        "trip p99, ms",
                        "MB/s",
                        "changes",
                        "samples",
                        ""));
        for (final NetworkScenario scenario : scenarios()) {
            final String trip = number(scenario.minRoundTripMs());
            text.append(scenario + ": " + scenario.description("") + "\n")
                    .append(line(
                            "physical limit", 0, 0, trip, trip, number(scenario.maxMegabytesPerSecond()), "", "", ""));
            for (final ComparedImplementation contender : contenders()) {
                final List<Object> cells = new ArrayList<>(List.of(contender.text()));
                for (final Metric metric : COMPARED) {
                    final double median = median(scenario, contender, metric);
                    final double ratio = median / median(scenario, ComparedImplementation.COROSYNC, metric);
                    final boolean hasRatio = contender != ComparedImplementation.COROSYNC && Double.isFinite(ratio);
                    cells.add(number(median) + (hasRatio ? " (" + number(ratio) + ")" : ""));
                }
                final List<Run> rounds = runs(scenario, contender);
                cells.add((long) values(rounds, Metric.MEMBERSHIP_CHANGES).sum());
                cells.add((long) values(rounds, Metric.SAMPLES).min().orElse(0));
                cells.add(warnings(rounds));
                text.append(line(cells.toArray()));
            }
        }
        return text.toString();
    }

    private static String line(final Object... cells) {
        return String.format(Locale.ROOT, LINE, cells).stripTrailing() + "\n";
    }

    private static String number(final double value) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, value >= 999.5 ? "%.0f" : "%.3g", value);
    }
}
