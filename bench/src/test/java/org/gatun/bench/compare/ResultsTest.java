package org.gatun.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.plot.CategoryPlot;
import org.jfree.chart.plot.CombinedRangeCategoryPlot;
import org.jfree.data.category.CategoryDataset;
import org.junit.jupiter.api.Test;

/** Checks how the comparisons evaluate, store and report their values. */
class ResultsTest {
    private static final String CSV = """
            # conditions
            row,engine,round,own_p50_ms,own_p99_ms,trip_p50_ms,trip_p99_ms,mb_per_s,membership_changes,samples,timeouts,failures
            loss=1,COROSYNC,1,2.0,4.0,6.0,8.0,10.0,0.0,1200.0,0.0,
            loss=1,GATUN,1,1.0,2.0,3.0,4.0,30.0,1.0,999.0,2.0,
            loss=1,GATUN,2,,,,,,,,,1.0
            """;

    @Test
    void shouldWriteTheCsvThatItRead() {
        assertEquals(CSV, Results.parse(CSV.lines().toList()).csv());
    }

    @Test
    void shouldReportLimitsRatiosAndWarnings() {
        final String table = Results.parse(CSV.lines().toList())
                .table(row -> NetworkScenario.parse(row).heading())
                .replaceAll(" +", " ");
        assertTrue(table.contains("physical limits: round trip 0.200 ms, 118 MB/s\n C corosync Gatun\n"), table);
        assertTrue(table.contains("trip_p99_ms 8.00 (8.00..8.00) 4.00 (4.00..4.00) x0.500\n"), table);
        assertTrue(
                table.contains("mb_per_s 10.0 (10.0..10.0) 30.0 (30.0..30.0) x3.00\n membership_changes 0 1\n"), table);
        assertTrue(
                table.contains("Gatun: too few samples for p99; 2 messages timed out, so latencies are lower bounds; "
                        + "1 of 2 runs failed\n"),
                table);
        assertFalse(table.contains("C corosync:"), table);
    }

    @Test
    void shouldPoolNodesAndCountTimeoutsAsSamples() {
        final Map<Metric, Double> values = NetworkBenchmark.latencies(List.of("100 200 300 400 ", "", "500 -900"));
        assertEquals(3, values.get(Metric.SAMPLES));
        assertEquals(1, values.get(Metric.TIMEOUTS));
        assertEquals(300e-6, values.get(Metric.OWN_P50_MS), 1e-9);
        assertEquals(900e-6, values.get(Metric.TRIP_P99_MS), 1e-9);
    }

    @Test
    void shouldPlotOnlyRowsThatDifferInOneParameter() {
        final List<NetworkScenario> rows = Stream.of("loss=5", "clean", "nodes=8:delay=0.5", "delay=0.5")
                .map(NetworkScenario::parse)
                .toList();
        assertEquals(
                "[clean, loss=5]",
                NetworkPlot.series(rows, NetworkScenario.LOSS).toString());
        assertEquals(
                "[delay=0.5, delay=0.5:nodes=8]",
                NetworkPlot.series(rows, NetworkScenario.NODES).toString());
    }

    @Test
    void shouldPlotRoundTripByNodeCountFirstAndLossOnlyIfItVaries() {
        final String byNodes = """
                # conditions
                row,engine,round,trip_p50_ms
                nodes=8,COROSYNC,1,3.0
                nodes=8,JGROUPS,1,4.0
                nodes=8,GATUN,1,2.0
                clean,GATUN,1,1.0
                """;
        assertEquals(
                1, NetworkPlot.charts(Results.parse(byNodes.lines().toList())).size());
        final List<JFreeChart> charts = NetworkPlot.charts(
                Results.parse((byNodes + "loss=1,GATUN,1,5.0").lines().toList()));
        assertEquals(2, charts.size());
        final CombinedRangeCategoryPlot panels =
                (CombinedRangeCategoryPlot) charts.getFirst().getPlot();
        final CategoryDataset first = ((CategoryPlot) panels.getSubplots().getFirst()).getDataset();
        assertEquals(List.of("3", "8"), first.getColumnKeys());
        assertEquals(List.of("C corosync", "JGroups", "Gatun", "physical limit"), first.getRowKeys());
        assertEquals(4, panels.getLegendItems().getItemCount());
        assertEquals(4.0, first.getValue("JGroups", "8"));
        assertEquals(0.2, first.getValue("physical limit", "8"));
        assertEquals(0.09, panels.getRangeAxis().getLowerBound(), 1e-9);
        assertEquals(5.2, panels.getRangeAxis().getUpperBound(), 1e-9);
    }

    @Test
    void shouldPlotEachLoadOfWritersByNodeCount() {
        final Results results = Results.parse("""
                # conditions
                row,engine,round,writes_per_s
                nodes=8:delay=5 one writes 200 B,GATUN,1,90
                nodes=8:delay=5 all write 200 B,GATUN,1,360
                nodes=3:delay=5 all write 200 B,LARGE_WINDOW,1,180
                """.lines().toList());
        final CombinedRangeCategoryPlot panels =
                (CombinedRangeCategoryPlot) NetworkPlot.writersChart(results).getPlot();
        assertEquals(2, panels.getSubplots().size());
        final CategoryDataset all = ((CategoryPlot) panels.getSubplots().getLast()).getDataset();
        assertEquals(List.of("3", "8"), all.getColumnKeys());
        assertEquals(360.0, all.getValue("Gatun", "8"));
        assertEquals(180.0, all.getValue("C corosync, large window", "3"));
        assertEquals(360.0, panels.getRangeAxis().getUpperBound(), 40);
    }

    @Test
    void shouldParseBridgeWithNodeCount() {
        assertEquals(
                "bridge:nodes=3: 3 nodes, kernel bridge",
                NetworkScenario.parse("bridge").heading());
        assertEquals("bridge:nodes=2", NetworkScenario.parse("bridge:nodes=2").toString());
    }

    @Test
    void shouldRejectInvalidRows() {
        for (final String row : List.of(
                "", "los=1", "loss", "loss=100", "nodes=1", "nodes=2.5", "rate=0", "bridge:loss=1", "bridge=1")) {
            assertThrows(IllegalArgumentException.class, () -> NetworkScenario.parse(row), row);
        }
    }
}
