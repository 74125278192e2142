package org.gatun.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** Draws an SVG bar chart of Gatun's performance relative to the other contenders. Stateless. */
final class Plot {
    private static final int WIDTH = 1000;
    private static final int ROW = 20;
    private static final int TOP = 84;
    private static final int LABEL = 16;
    /** The x coordinate of ratio 1, followed by the bar length for a factor of two. */
    private static final int AXIS = 560;

    private static final int DOUBLE = 30;
    private static final int VALUES_X = 790;
    /** Longer bars are clipped. */
    private static final double DOUBLINGS_MAX = 5;

    private static final double WORSE_MAX = 2;
    private static final List<String> BETTER = List.of("#2a9d8f", "#8ecfc6");
    private static final List<String> WORSE = List.of("#d1495b", "#eaa3ad");

    private Plot() {}

    /**
     * Writes the chart to a file.
     *
     * @param conditions a description of the measurement and the machine
     */
    static void write(final Path file, final Results results, final String conditions) {
        final StringBuilder body = new StringBuilder();
        int y = TOP;
        Load.State state = null;
        for (final Load load : results.loads()) {
            if (load.state() != state) {
                state = load.state();
                y += ROW;
                text(body, LABEL, y, "bold", state.toString());
                y += ROW;
            }
            for (final Load.Metric metric : load.metrics()) {
                if (metric.required() || load == Load.STARTUP) {
                    row(body, y, results, load, metric);
                    y += ROW;
                }
            }
        }
        final StringBuilder svg = new StringBuilder(String.format(
                Locale.ROOT,
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' "
                        + "font-family='sans-serif' font-size='12'>%n<rect width='100%%' height='100%%' fill='white'/>%n",
                WIDTH,
                y + ROW));
        final List<String> others =
                results.others().stream().map(Contender::text).toList();
        text(
                svg,
                LABEL,
                24,
                "bold",
                "Gatun versus " + String.join(" and ", others) + ": how many times better (right) or worse (left)");
        text(svg, VALUES_X, TOP + ROW, "bold", "Gatun : " + String.join(" : ", others));
        final int half = conditions.indexOf(", ", conditions.length() / 2) + 1;
        text(svg, LABEL, 44, "normal", conditions.substring(0, half));
        text(svg, LABEL, 60, "normal", conditions.substring(half).strip());
        svg.append(String.format(
                Locale.ROOT, "<line x1='%d' y1='%d' x2='%d' y2='%d' stroke='black'/>%n", AXIS, TOP, AXIS, y));
        try {
            Files.writeString(file, svg.append(body).append("</svg>\n"));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void row(
            final StringBuilder body, final int y, final Results results, final Load load, final Load.Metric metric) {
        text(
                body,
                2 * LABEL,
                y + ROW - 7,
                "normal",
                load.mode() == Load.Mode.THROUGHPUT ? load.task() : load.task() + ", " + metric.name());
        final List<Contender> others = results.others();
        final StringBuilder values =
                new StringBuilder(formatValue(metric, results.median(Contender.GATUN, load, metric)));
        final StringJoiner factors = new StringJoiner(" : ");
        int right = AXIS;
        for (int i = 0; i < others.size(); i++) {
            final double ratio = results.ratio(others.get(i), load, metric);
            final double better = metric.moreIsBetter() ? ratio : 1 / ratio;
            final double doublings = Math.clamp(Math.log(better) / Math.log(2), -WORSE_MAX, DOUBLINGS_MAX);
            final int length = (int) Math.round(Math.abs(doublings) * DOUBLE);
            final int height = (ROW - 6) / others.size();
            body.append(String.format(
                    Locale.ROOT,
                    "<rect x='%d' y='%d' width='%d' height='%d' fill='%s'/>%n",
                    doublings < 0 ? AXIS - length : AXIS,
                    y + 3 + i * height,
                    length,
                    height,
                    (doublings < 0 ? WORSE : BETTER).get(i)));
            values.append(" : ").append(formatValue(metric, results.median(others.get(i), load, metric)));
            factors.add(String.format(Locale.ROOT, better < 10 ? "%.1f" : "%.0f", better));
            right = Math.max(right, doublings < 0 ? AXIS : AXIS + length);
        }
        text(body, right + 4, y + ROW - 7, "normal", factors.toString());
        text(body, VALUES_X, y + ROW - 7, "normal", values + " " + metric.unit());
    }

    private static String formatValue(final Load.Metric metric, final double value) {
        final double printed = metric.printed(value);
        return String.format(Locale.ROOT, printed < 10 ? "%.1f" : "%,.0f", printed);
    }

    private static void text(
            final StringBuilder body, final int x, final int y, final String weight, final String text) {
        body.append(String.format(
                Locale.ROOT,
                "<text x='%d' y='%d' font-weight='%s'>%s</text>%n",
                x,
                y,
                weight,
                text.replace("&", "&amp;").replace("<", "&lt;")));
    }
}
