package org.gatun.bench.compare;

import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Dimension;
import java.awt.Graphics2D;
import java.awt.Rectangle;
import java.nio.file.Path;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.gatun.bench.compare.NetworkResults.Metric;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.axis.CategoryAxis;
import org.jfree.chart.axis.LogAxis;
import org.jfree.chart.axis.NumberTickUnit;
import org.jfree.chart.plot.CategoryPlot;
import org.jfree.chart.plot.CombinedRangeCategoryPlot;
import org.jfree.chart.renderer.category.LineAndShapeRenderer;
import org.jfree.chart.title.TextTitle;
import org.jfree.chart.ui.RectangleEdge;
import org.jfree.data.category.DefaultCategoryDataset;

/** Draws latency against loss and against the number of nodes, as SVG line charts with a logarithmic axis. Stateless. */
final class NetworkPlot {
    private static final int WIDTH = 900;
    private static final int HEIGHT = 360;
    private static final List<Panel> PANELS = List.of(
            new Panel(Metric.OWN_P50_MS, "self-delivery p50", false),
            new Panel(Metric.OWN_P99_MS, "self-delivery p99", false),
            new Panel(Metric.TRIP_P50_MS, "round trip p50", true),
            new Panel(Metric.TRIP_P99_MS, "round trip p99", true));

    private record Panel(Metric metric, String label, boolean hasLimit) {}

    private NetworkPlot() {}

    static void write(final Path file, final NetworkResults results) {
        Plot.writeSvg(file, svg -> draw(svg, results));
    }

    private static Dimension draw(final Graphics2D svg, final NetworkResults results) {
        chart(results, NetworkScenario.LOSS, "loss (%)").draw(svg, new Rectangle(0, 0, WIDTH, HEIGHT));
        final JFreeChart byNodes = chart(results, NetworkScenario.NODES, "nodes");
        final String warnings = NetworkResults.warnings(results.runs());
        final TextTitle footer = new TextTitle(
                results.conditions() + (warnings.isEmpty() ? "" : ". In some rows: " + warnings), Plot.FONT);
        footer.setPosition(RectangleEdge.BOTTOM);
        byNodes.removeLegend();
        byNodes.addSubtitle(footer);
        byNodes.draw(svg, new Rectangle(0, HEIGHT, WIDTH, HEIGHT));
        return new Dimension(WIDTH, 2 * HEIGHT);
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

    private static JFreeChart chart(final NetworkResults results, final String parameter, final String label) {
        final List<NetworkScenario> scenarios = series(results.scenarios(), parameter);
        final LogAxis latency = new LogAxis("latency (ms), logarithmic");
        latency.setLabelFont(Plot.FONT);
        latency.setTickUnit(new NumberTickUnit(1));
        latency.setMinorTickCount(9);
        latency.setMinorTickMarksVisible(true);
        latency.setNumberFormatOverride(new DecimalFormat("0.###", DecimalFormatSymbols.getInstance(Locale.ROOT)));
        final CombinedRangeCategoryPlot panels = new CombinedRangeCategoryPlot(latency);
        final DoubleSummaryStatistics range = new DoubleSummaryStatistics();
        range.accept(1);
        for (final Panel panel : PANELS) {
            final DefaultCategoryDataset medians = new DefaultCategoryDataset();
            final LineAndShapeRenderer lines = new LineAndShapeRenderer();
            for (final ComparedImplementation contender : results.contenders()) {
                lines.setSeriesPaint(
                        medians.getRowCount(),
                        Plot.COLORS.get(List.of(ComparedImplementation.values()).indexOf(contender)));
                lines.setSeriesStroke(medians.getRowCount(), new BasicStroke(2));
                lines.setSeriesShape(medians.getRowCount(), lines.getDefaultShape());
                for (final NetworkScenario scenario : scenarios) {
                    final double median = results.median(scenario, contender, panel.metric);
                    medians.addValue(median > 0 ? median : null, contender.text(), scenario.text(parameter));
                    range.accept(median > 0 ? median : 1);
                }
            }
            final double limit = scenarios.getFirst().minRoundTripMs();
            if (panel.hasLimit && limit > 0) {
                lines.setSeriesPaint(medians.getRowCount(), Color.BLACK);
                lines.setSeriesShapesVisible(medians.getRowCount(), scenarios.size() == 1);
                scenarios.forEach(scenario -> medians.addValue(limit, "physical limit", scenario.text(parameter)));
                range.accept(limit);
            }
            final CategoryAxis categories = new CategoryAxis(panel.label + " by " + label);
            categories.setLabelFont(Plot.FONT);
            final CategoryPlot plot = new CategoryPlot(medians, categories, null, lines);
            panels.add(plot);
            panels.setFixedLegendItems(plot.getLegendItems());
        }
        latency.setRange(
                0.9 * Math.pow(10, Math.floor(Math.log10(range.getMin()))),
                1.1 * Math.pow(10, Math.ceil(Math.log10(range.getMax()))));
        final JFreeChart chart = new JFreeChart(scenarios.getFirst().description(parameter), Plot.FONT, panels, true);
        chart.setBackgroundPaint(Color.WHITE);
        return chart;
    }
}
