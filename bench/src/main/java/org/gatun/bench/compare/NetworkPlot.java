package org.gatun.bench.compare;

import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Dimension;
import java.awt.Font;
import java.awt.Rectangle;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.apache.batik.svggen.SVGGraphics2D;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.axis.CategoryAxis;
import org.jfree.chart.axis.LogAxis;
import org.jfree.chart.axis.NumberAxis;
import org.jfree.chart.axis.NumberTickUnit;
import org.jfree.chart.axis.ValueAxis;
import org.jfree.chart.plot.CategoryPlot;
import org.jfree.chart.plot.CombinedRangeCategoryPlot;
import org.jfree.chart.renderer.category.LineAndShapeRenderer;
import org.jfree.chart.title.TextTitle;
import org.jfree.chart.ui.RectangleEdge;
import org.jfree.data.Range;
import org.jfree.data.category.DefaultCategoryDataset;
import org.w3c.dom.Element;

/**
 * Draws latency against the number of nodes and against loss, and write rates against the number of nodes, as SVG line
 * charts. Text layout needs fontconfig and an installed font, but no display. Stateless.
 */
final class NetworkPlot {
    private static final int WIDTH = 900;
    private static final int HEIGHT = 360;
    private static final Font FONT = new Font(Font.SANS_SERIF, Font.PLAIN, 12);
    private static final List<Color> COLORS = List.of(
            new Color(0xe69f00),
            new Color(0x0072b2),
            Color.GRAY,
            new Color(0xcc79a7),
            new Color(0x009e73),
            new Color(0x56b4e9),
            new Color(0xd55e00),
            new Color(0x999933));
    private static final List<Panel> PANELS = List.of(
            new Panel(Metric.TRIP_P50_MS, "", "round trip p50", /* hasLimit= */ true),
            new Panel(Metric.TRIP_P99_MS, "", "round trip p99", /* hasLimit= */ true),
            new Panel(Metric.OWN_P50_MS, "", "self-delivery p50", /* hasLimit= */ false),
            new Panel(Metric.OWN_P99_MS, "", "self-delivery p99", /* hasLimit= */ false));

    static {
        System.setProperty("java.awt.headless", "true");
    }

    /** A plot of one metric. The names of its rows are those of the scenarios, followed by the suffix. */
    private record Panel(Metric metric, String rowSuffix, String label, boolean hasLimit) {
        /** Returns the median in a scenario, however its row spells that, or null if it has no positive value. */
        Double median(final Results results, final NetworkScenario scenario) {
            return results.rows().stream()
                    .filter(row -> row.endsWith(rowSuffix) && scenarioOf(row).equals(scenario))
                    .map(row -> results.of(row).median(metric))
                    .filter(median -> median > 0)
                    .findFirst()
                    .orElse(null);
        }
    }

    private NetworkPlot() {}

    static void write(final Path file, final List<JFreeChart> charts) {
        try (Writer out = Files.newBufferedWriter(file)) {
            final SVGGraphics2D svg = new SVGGraphics2D(DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .newDocument());
            for (int i = 0; i < charts.size(); i++) {
                charts.get(i).draw(svg, new Rectangle(0, i * HEIGHT, WIDTH, HEIGHT));
            }
            svg.setSVGCanvasSize(new Dimension(WIDTH, charts.size() * HEIGHT));
            final Element root = svg.getRoot();
            root.setAttribute("viewBox", "0 0 " + WIDTH + " " + charts.size() * HEIGHT);
            svg.stream(root, out);
        } catch (final IOException | ParserConfigurationException e) {
            throw new IllegalStateException("cannot write " + file, e);
        }
    }

    /** Returns the charts from top to bottom: by node count and by loss, as far as the rows differ in them. */
    static List<JFreeChart> charts(final Results results) {
        final List<NetworkScenario> rows =
                results.rows().stream().map(NetworkScenario::parse).toList();
        final List<JFreeChart> charts = new ArrayList<>();
        final List<NetworkScenario> byNodes = series(rows, NetworkScenario.NODES);
        final List<NetworkScenario> byLoss = series(rows, NetworkScenario.LOSS);
        if (byNodes.size() > 1 || byLoss.size() == 1) {
            charts.add(latencyChart(results, byNodes, NetworkScenario.NODES, "nodes"));
        }
        if (byLoss.size() > 1) {
            charts.add(latencyChart(results, byLoss, NetworkScenario.LOSS, "loss (%)"));
        }
        charts.stream().skip(1).forEach(JFreeChart::removeLegend);
        addFooter(charts.getLast(), results);
        return charts;
    }

    /** Returns the chart of a {@link WritersBenchmark}, with a panel for each load. */
    static JFreeChart writersChart(final Results results) {
        final List<NetworkScenario> scenarios =
                results.rows().stream().map(NetworkPlot::scenarioOf).distinct().toList();
        final List<Panel> loads = results.rows().stream()
                .map(row -> row.substring(row.indexOf(' ')))
                .distinct()
                .map(suffix -> new Panel(Metric.WRITES_PER_S, suffix, suffix.strip() + ",", /* hasLimit= */ false))
                .toList();
        final JFreeChart chart = chart(
                results,
                series(scenarios, NetworkScenario.NODES),
                NetworkScenario.NODES,
                "nodes",
                new NumberAxis("writes per second"),
                loads);
        addFooter(chart, results);
        return chart;
    }

    private static NetworkScenario scenarioOf(final String row) {
        return NetworkScenario.parse(row.split(" ", 2)[0]);
    }

    private static void addFooter(final JFreeChart chart, final Results results) {
        final String warnings = results.warnings();
        final TextTitle footer =
                new TextTitle(results.conditions() + (warnings.isEmpty() ? "" : ". In some rows: " + warnings), FONT);
        footer.setPosition(RectangleEdge.BOTTOM);
        chart.addSubtitle(0, footer);
    }

    /** Returns the largest set of scenarios that differ only in this parameter, in ascending order. */
    static List<NetworkScenario> series(final List<NetworkScenario> scenarios, final String parameter) {
        return scenarios.stream()
                .sorted(Comparator.comparingDouble(
                        scenario -> scenario.parameters().get(parameter)))
                .collect(Collectors.groupingBy(
                        scenario -> scenario.without(parameter), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
    }

    private static JFreeChart latencyChart(
            final Results results, final List<NetworkScenario> scenarios, final String parameter, final String label) {
        final LogAxis latency = new LogAxis("latency (ms), logarithmic");
        latency.setTickUnit(new NumberTickUnit(1));
        latency.setMinorTickCount(9);
        latency.setMinorTickMarksVisible(true);
        latency.setNumberFormatOverride(new DecimalFormat("0.###", DecimalFormatSymbols.getInstance(Locale.ROOT)));
        final JFreeChart chart = chart(results, scenarios, parameter, label, latency, PANELS);
        final Range range = Range.expandToInclude(chart.getCategoryPlot().getDataRange(latency), 1);
        latency.setRange(
                0.9 * Math.pow(10, Math.floor(Math.log10(range.getLowerBound()))), 1.3 * range.getUpperBound());
        return chart;
    }

    private static JFreeChart chart(
            final Results results,
            final List<NetworkScenario> scenarios,
            final String parameter,
            final String label,
            final ValueAxis axis,
            final List<Panel> contents) {
        axis.setLabelFont(FONT);
        final CombinedRangeCategoryPlot panels = new CombinedRangeCategoryPlot(axis);
        for (final Panel panel : contents) {
            final DefaultCategoryDataset medians = new DefaultCategoryDataset();
            final LineAndShapeRenderer lines = new LineAndShapeRenderer();
            for (final Contender contender : results.contenders()) {
                lines.setSeriesPaint(medians.getRowCount(), COLORS.get(contender.ordinal()));
                lines.setSeriesStroke(medians.getRowCount(), new BasicStroke(2));
                lines.setSeriesShape(medians.getRowCount(), lines.getDefaultShape());
                for (final NetworkScenario scenario : scenarios) {
                    medians.addValue(
                            panel.median(results.of(contender), scenario), contender.text(), scenario.text(parameter));
                }
            }
            final double limit = scenarios.getFirst().minRoundTripMs();
            if (panel.hasLimit && limit > 0) {
                lines.setSeriesPaint(medians.getRowCount(), Color.BLACK);
                lines.setSeriesShapesVisible(medians.getRowCount(), scenarios.size() == 1);
                scenarios.forEach(scenario -> medians.addValue(limit, "physical limit", scenario.text(parameter)));
            }
            final CategoryAxis categories = new CategoryAxis(panel.label + " by " + label);
            categories.setLabelFont(FONT);
            final CategoryPlot plot = new CategoryPlot(medians, categories, null, lines);
            panels.add(plot);
        }
        panels.setFixedLegendItems(((CategoryPlot) panels.getSubplots().getFirst()).getLegendItems());
        final JFreeChart chart = new JFreeChart(scenarios.getFirst().description(parameter), FONT, panels, true);
        chart.setBackgroundPaint(Color.WHITE);
        return chart;
    }
}
