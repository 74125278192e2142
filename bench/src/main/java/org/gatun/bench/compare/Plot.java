package org.gatun.bench.compare;

import java.awt.Color;
import java.awt.Dimension;
import java.awt.Font;
import java.awt.Graphics2D;
import java.awt.Rectangle;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.NumberFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.apache.batik.svggen.SVGGraphics2D;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.axis.AxisLocation;
import org.jfree.chart.axis.AxisSpace;
import org.jfree.chart.axis.CategoryAxis;
import org.jfree.chart.axis.NumberAxis;
import org.jfree.chart.labels.ItemLabelAnchor;
import org.jfree.chart.labels.ItemLabelPosition;
import org.jfree.chart.labels.StandardCategoryItemLabelGenerator;
import org.jfree.chart.plot.CategoryPlot;
import org.jfree.chart.plot.PlotOrientation;
import org.jfree.chart.renderer.category.BarRenderer;
import org.jfree.chart.renderer.category.StandardBarPainter;
import org.jfree.chart.title.TextTitle;
import org.jfree.chart.ui.RectangleEdge;
import org.jfree.chart.ui.RectangleInsets;
import org.jfree.chart.ui.TextAnchor;
import org.jfree.data.category.DefaultCategoryDataset;
import org.w3c.dom.Element;

/**
 * Draws the medians as SVG bar charts, one for each ring state and unit. All axes are linear and start at zero. Text
 * layout needs fontconfig and an installed font, but no display. Stateless.
 */
final class Plot {
    private static final int WIDTH = 900;
    private static final int LABEL_WIDTH = 270;
    private static final int HEADER_HEIGHT = 64;
    private static final int AXIS_HEIGHT = 64;
    private static final int BAR_HEIGHT = 17;
    static final Font FONT = new Font(Font.SANS_SERIF, Font.PLAIN, 12);
    static final List<Color> COLORS =
            List.of(new Color(0xe69f00), new Color(0x0072b2), Color.GRAY, new Color(0xcc79a7), new Color(0x009e73));

    private Plot() {}

    /**
     * Writes the charts to a file.
     *
     * @param conditions a description of the measurement and the machine
     */
    static void write(final Path file, final BenchmarkResults results, final String conditions) {
        writeSvg(file, svg -> {
            int y = 0;
            for (final Map.Entry<String, DefaultCategoryDataset> panel :
                    panels(results).entrySet()) {
                final DefaultCategoryDataset medians = panel.getValue();
                final boolean isFirst = y == 0;
                final JFreeChart chart = new JFreeChart(null, FONT, plot(panel.getKey(), medians), isFirst);
                chart.setBackgroundPaint(Color.WHITE);
                chart.setPadding(new RectangleInsets(4, 0, 0, 24));
                int height = AXIS_HEIGHT + BAR_HEIGHT * medians.getRowCount() * medians.getColumnCount();
                if (isFirst) {
                    chart.setTitle(new TextTitle(conditions, FONT));
                    chart.getLegend().setPosition(RectangleEdge.TOP);
                    height += HEADER_HEIGHT;
                }
                chart.draw(svg, new Rectangle(0, y, WIDTH, height));
                y += height;
            }
            return new Dimension(WIDTH, y);
        });
    }

    /** Writes what the painter draws to an SVG file. The painter returns the size of its drawing. */
    static void writeSvg(final Path file, final Function<Graphics2D, Dimension> painter) {
        System.setProperty("java.awt.headless", "true");
        try (Writer out = Files.newBufferedWriter(file)) {
            final SVGGraphics2D svg = new SVGGraphics2D(DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .newDocument());
            final Dimension size = painter.apply(svg);
            svg.setSVGCanvasSize(size);
            final Element root = svg.getRoot();
            root.setAttribute("viewBox", "0 0 " + size.width + " " + size.height);
            svg.stream(root, out);
        } catch (final IOException | ParserConfigurationException e) {
            throw new IllegalStateException("cannot write " + file, e);
        }
    }

    /** Groups the medians by axis label, with one series for each contender. */
    private static Map<String, DefaultCategoryDataset> panels(final BenchmarkResults results) {
        final Map<String, DefaultCategoryDataset> panels = new LinkedHashMap<>();
        for (final BenchmarkWorkload load : results.loads()) {
            for (final BenchmarkWorkload.Metric metric : load.metrics()) {
                if (!metric.required() && load != BenchmarkWorkload.STARTUP) {
                    continue;
                }
                final String axis = metric.unit().replace("us", "µs")
                        + (load == BenchmarkWorkload.STARTUP ? "" : ", ring " + load.state())
                        + (metric.moreIsBetter() ? " (higher is better)" : " (lower is better)");
                final String category = load.mode() == BenchmarkWorkload.Mode.THROUGHPUT
                        ? load.task()
                        : load.task() + ", " + metric.name();
                for (final ComparedImplementation contender : results.contenders()) {
                    panels.computeIfAbsent(axis, key -> new DefaultCategoryDataset())
                            .addValue(
                                    metric.printed(results.median(contender, load, metric)),
                                    contender.text(),
                                    category);
                }
            }
        }
        return panels;
    }

    private static CategoryPlot plot(final String axisLabel, final DefaultCategoryDataset medians) {
        final NumberFormat numbers = NumberFormat.getInstance(Locale.ROOT);
        numbers.setMaximumFractionDigits(1);
        final NumberAxis values = new NumberAxis(axisLabel);
        values.setTickLabelFont(FONT);
        // Leaves space for the label of the longest bar.
        values.setUpperMargin(0.15);
        final CategoryAxis categories = new CategoryAxis();
        categories.setTickLabelFont(FONT);
        categories.setMaximumCategoryLabelWidthRatio(1);

        final BarRenderer bars = new BarRenderer();
        bars.setBarPainter(new StandardBarPainter());
        bars.setShadowVisible(false);
        bars.setItemMargin(0);
        bars.setDefaultItemLabelGenerator(new StandardCategoryItemLabelGenerator("{2}", numbers));
        bars.setDefaultItemLabelsVisible(true);
        bars.setDefaultPositiveItemLabelPosition(
                new ItemLabelPosition(ItemLabelAnchor.OUTSIDE3, TextAnchor.CENTER_LEFT));
        for (int series = 0; series < medians.getRowCount(); series++) {
            bars.setSeriesPaint(series, COLORS.get(series));
        }

        final CategoryPlot plot = new CategoryPlot(medians, categories, values, bars);
        plot.setOrientation(PlotOrientation.HORIZONTAL);
        plot.setRangeAxisLocation(AxisLocation.BOTTOM_OR_RIGHT);
        final AxisSpace labels = new AxisSpace();
        labels.setLeft(LABEL_WIDTH);
        plot.setFixedDomainAxisSpace(labels);
        return plot;
    }
}
