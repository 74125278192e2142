package org.gatun.test.chaos;

import java.awt.Color;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jfree.chart.ChartUtils;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.axis.NumberAxis;
import org.jfree.chart.plot.CombinedDomainXYPlot;
import org.jfree.chart.plot.XYPlot;
import org.jfree.chart.renderer.xy.XYLineAndShapeRenderer;
import org.jfree.data.xy.XYSeries;
import org.jfree.data.xy.XYSeriesCollection;

/** The measurements of a soak, one sample for each round. Plots them, and decides if they are flat. Not thread-safe. */
final class SoakSamples {
    /** The first quarter of a run is its warm-up. A quarter needs three samples, so that its median ignores an outlier. */
    static final int MIN_SAMPLES = 12;

    private static final int WIDTH = 1000;
    private static final int PANEL_HEIGHT = 150;

    /**
     * What is measured. Resources are those of the engine and the replica that are never restarted, without the
     * replica's {@link org.gatun.test.replica.BoundedUsage}.
     */
    enum Gauge {
        ENGINE_HEAP("engine heap, KiB", 256, 0),
        /** Without compiled code and fragment buffers. The frame pool grows in steps, at the worst burst so far. */
        ENGINE_MALLOC("engine malloc, KiB", 2048, 0),
        /** Includes what is bounded but fills slowly: compiled code, freed memory, and the pages of client queues. */
        ENGINE_RESIDENT("engine RSS, KiB", 16_384, 0),
        ENGINE_MAPPINGS("engine mappings", 0, 0),
        ENGINE_DESCRIPTORS("engine descriptors", 1, 0),
        ENGINE_THREADS("engine threads", 1, 0),
        REPLICA_HEAP("replica heap, KiB", 1024, 0),
        REPLICA_MALLOC("replica malloc, KiB", 1024, 0),
        REPLICA_DESCRIPTORS("replica descriptors", 1, 0),
        REPLICA_THREADS("replica threads", 1, 0),
        DELIVERY_LATENCY("delivery p50, µs", 500, 1),
        COMMIT_LATENCY("commit p50, µs", 2000, 1);

        private final String label;
        private final long slack;
        private final double relativeSlack;

        /** A gauge is flat if it grows by no more than {@code slack}, plus {@code relativeSlack} times its value. */
        Gauge(final String label, final long slack, final double relativeSlack) {
            this.label = label;
            this.slack = slack;
            this.relativeSlack = relativeSlack;
        }
    }

    private record Sample(double minutes, Map<Gauge, Long> values) {}

    private final List<Sample> samples = new ArrayList<>();

    void add(final double minutes, final Map<Gauge, Long> values) {
        samples.add(new Sample(minutes, new EnumMap<>(values)));
    }

    int size() {
        return samples.size();
    }

    /** Returns the gauges whose median in the last quarter of the samples exceeds that in the second quarter. */
    List<Gauge> growing() {
        return Stream.of(Gauge.values())
                .filter(gauge -> median(gauge, 3) > limit(gauge))
                .toList();
    }

    private long limit(final Gauge gauge) {
        return Math.round(median(gauge, 1) * (1 + gauge.relativeSlack)) + gauge.slack;
    }

    private long median(final Gauge gauge, final int quarter) {
        return median(samples.subList(size() * quarter / 4, size() * (quarter + 1) / 4).stream()
                .map(sample -> sample.values().get(gauge))
                .toList());
    }

    /** Returns the middle value, or the lower of the two in the middle. */
    static long median(final List<Long> values) {
        return values.stream().sorted().toList().get((values.size() - 1) / 2);
    }

    /** Writes {@code samples.tsv} and {@code samples.png}. The plot needs an installed font, but no display. */
    void write(final Path directory, final String title) throws IOException {
        final List<String> lines = new ArrayList<>();
        lines.add(
                Stream.of(Gauge.values()).map(gauge -> gauge.label).collect(Collectors.joining("\t", "minutes\t", "")));
        for (final Sample sample : samples) {
            lines.add(String.format(Locale.ROOT, "%.1f", sample.minutes())
                    + sample.values().values().stream()
                            .map(value -> "\t" + value)
                            .collect(Collectors.joining()));
        }
        Files.write(directory.resolve("samples.tsv"), lines);

        System.setProperty("java.awt.headless", "true");
        final CombinedDomainXYPlot panels = new CombinedDomainXYPlot(new NumberAxis("minutes"));
        for (final Gauge gauge : Gauge.values()) {
            final XYSeries series = new XYSeries(gauge);
            samples.forEach(
                    sample -> series.add(sample.minutes(), sample.values().get(gauge)));
            final XYLineAndShapeRenderer line = new XYLineAndShapeRenderer(true, false);
            line.setSeriesPaint(0, new Color(0x0072b2));
            panels.add(new XYPlot(new XYSeriesCollection(series), null, new NumberAxis(gauge.label), line));
        }
        final JFreeChart chart = new JFreeChart(title, JFreeChart.DEFAULT_TITLE_FONT, panels, false);
        chart.setBackgroundPaint(Color.WHITE);
        ChartUtils.saveChartAsPNG(
                directory.resolve("samples.png").toFile(), chart, WIDTH, PANEL_HEIGHT * Gauge.values().length);
    }

    /** Returns a table of the medians that {@link #growing} compares. */
    @Override
    public String toString() {
        return "%-24s %14s %14s %10s%n".formatted("median", "second quarter", "last quarter", "limit")
                + Stream.of(Gauge.values())
                        .map(gauge -> "%-24s %14d %14d %10d%n"
                                .formatted(gauge.label, median(gauge, 1), median(gauge, 3), limit(gauge)))
                        .collect(Collectors.joining());
    }
}
