package org.gatun.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.gatun.bench.compare.NetworkResults.Metric;
import org.junit.jupiter.api.Test;

/** Checks how the network benchmark evaluates, stores and reports its values. */
class NetworkResultsTest {
    private static final String CSV = """
            # conditions
            row,engine,round,own_p50_ms,own_p99_ms,trip_p50_ms,trip_p99_ms,mb_per_s,membership_changes,samples,timeouts
            loss=1,COROSYNC,1,2.0,4.0,6.0,8.0,10.0,0.0,1200.0,0.0
            loss=1,GATUN,1,1.0,2.0,3.0,4.0,30.0,1.0,999.0,2.0
            loss=1,GATUN,2,,,,,,,,
            """;

    @Test
    void shouldWriteTheCsvThatItRead() {
        assertEquals(CSV, NetworkResults.parse(CSV.lines().toList()).csv());
    }

    @Test
    void shouldReportLimitsRatiosAndWarnings() {
        final String table = NetworkResults.parse(CSV.lines().toList()).table().replaceAll(" +", " ");
        assertTrue(table.contains("physical limit 0 0 0.200 0.200 118\n"), table);
        assertTrue(table.contains("C corosync 2.00 4.00 6.00 8.00 10.0 0 1200\n"), table);
        assertTrue(
                table.contains("4.00 (0.500) 30.0 (3.00) 1 999 too few samples for p99; 2 messages timed out, so "
                        + "latencies are lower bounds; 1 of 2 runs failed\n"),
                table);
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
    void shouldRejectInvalidRows() {
        for (final String row : List.of("", "los=1", "loss", "loss=100", "nodes=1", "nodes=2.5", "rate=0")) {
            assertThrows(IllegalArgumentException.class, () -> NetworkScenario.parse(row), row);
        }
    }
}
