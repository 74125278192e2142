package org.gatun.bench.compare;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.DoubleStream;

/** The runs of a comparison, with their table and their CSV form. Not thread-safe. */
record Results(String conditions, List<Run> runs) {
    /** The number of samples at which ten are above p99. */
    private static final int MIN_SAMPLES = 1000;

    /** The number of CSV columns before the metrics. */
    private static final int KEY_COLUMNS = 3;

    /**
     * The values of one round.
     *
     * @param row the name of what was measured, without commas
     * @param values the measured values; NaN for one that this machine cannot measure
     */
    record Run(String row, Contender contender, int round, Map<Metric, Double> values) {}

    static Results parse(final List<String> csv) {
        final String[] header = csv.get(1).toUpperCase(Locale.ROOT).split(",");
        final List<Run> runs = new ArrayList<>();
        for (final String line : csv.subList(2, csv.size())) {
            final String[] fields = line.split(",");
            final Map<Metric, Double> values = new EnumMap<>(Metric.class);
            for (int i = KEY_COLUMNS; i < fields.length; i++) {
                if (!fields[i].isEmpty()) {
                    values.put(Metric.valueOf(header[i]), Double.valueOf(fields[i]));
                }
            }
            runs.add(new Run(fields[0], Contender.valueOf(fields[1]), Integer.parseInt(fields[2]), values));
        }
        return new Results(csv.getFirst().substring("# ".length()), runs);
    }

    String csv() {
        final List<Metric> metrics = metrics();
        final StringBuilder text = new StringBuilder("# " + conditions + "\nrow,engine,round");
        metrics.forEach(metric -> text.append(',').append(metric));
        for (final Run run : runs) {
            text.append('\n').append(run.row + "," + run.contender + "," + run.round);
            metrics.forEach(metric -> text.append(',').append(Objects.toString(run.values.get(metric), "")));
        }
        return text.append('\n').toString();
    }

    List<String> rows() {
        return runs.stream().map(Run::row).distinct().toList();
    }

    List<Contender> contenders() {
        return runs.stream().map(Run::contender).distinct().toList();
    }

    private List<Metric> metrics() {
        return runs.stream()
                .flatMap(run -> run.values.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the runs of one row. */
    Results of(final String row) {
        return new Results(
                conditions, runs.stream().filter(run -> run.row.equals(row)).toList());
    }

    /** Returns the runs of one contender. */
    Results of(final Contender contender) {
        return new Results(
                conditions,
                runs.stream().filter(run -> run.contender == contender).toList());
    }

    private DoubleStream values(final Metric metric) {
        return runs.stream().filter(run -> run.values.containsKey(metric)).mapToDouble(run -> run.values.get(metric));
    }

    long total(final Metric metric) {
        return (long) values(metric).sum();
    }

    /** Returns the median of all runs, or NaN if there is no value. */
    double median(final Metric metric) {
        final double[] sorted = values(metric).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private double ratioToCorosync(final Contender contender, final Metric metric) {
        return of(contender).median(metric) / of(Contender.COROSYNC).median(metric);
    }

    /** Describes what makes the values of these runs unreliable, or returns an empty string. */
    String warnings() {
        final StringJoiner warnings = new StringJoiner("; ");
        if (values(Metric.SAMPLES).anyMatch(samples -> samples < MIN_SAMPLES)) {
            warnings.add("too few samples for p99");
        }
        if (total(Metric.TIMEOUTS) > 0) {
            warnings.add(total(Metric.TIMEOUTS) + " messages timed out, so latencies are lower bounds");
        }
        if (total(Metric.FAILURES) > 0) {
            warnings.add(total(Metric.FAILURES) + " of " + runs.size() + " runs failed");
        }
        return warnings.toString();
    }

    /** Returns a table with one column for each contender. The function returns the heading of a row. */
    String table(final UnaryOperator<String> heading) {
        final StringJoiner text = new StringJoiner("\n", conditions + "\n", "\n");
        text.add("Medians of the rounds (minimum..maximum), and their ratios to C corosync. Counts are totals.");
        for (final String row : rows()) {
            final Results ofRow = of(row);
            text.add("").add(heading.apply(row)).add(line("", Contender::text));
            ofRow.metrics().forEach(metric -> text.add(line(metric, contender -> ofRow.cell(contender, metric))));
            for (final Contender contender : contenders()) {
                final String warnings = ofRow.of(contender).warnings();
                if (!warnings.isEmpty()) {
                    text.add("  " + contender.text() + ": " + warnings);
                }
            }
        }
        return text.toString();
    }

    private String line(final Object label, final Function<Contender, String> cell) {
        final StringBuilder line = new StringBuilder("  %-25s".formatted(label));
        contenders().forEach(contender -> line.append("  %-30s".formatted(cell.apply(contender))));
        return line.toString().stripTrailing();
    }

    private String cell(final Contender contender, final Metric metric) {
        final Results own = of(contender);
        final DoubleSummaryStatistics range = own.values(metric).summaryStatistics();
        if (metric.isCount() || range.getCount() == 0) {
            return range.getCount() == 0 ? "-" : Long.toString(own.total(metric));
        }
        if (Double.isNaN(own.median(metric))) {
            return "n/a";
        }
        final double ratio = ratioToCorosync(contender, metric);
        return number(own.median(metric)) + " (" + number(range.getMin()) + ".." + number(range.getMax()) + ")"
                + (contender != Contender.COROSYNC && Double.isFinite(ratio) ? " x" + number(ratio) : "");
    }

    /** Formats a number with at least three significant digits. */
    static String number(final double value) {
        return String.format(Locale.ROOT, value >= 999.5 ? "%.0f" : "%.3g", value);
    }
}
