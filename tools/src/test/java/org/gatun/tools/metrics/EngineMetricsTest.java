package org.gatun.tools.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.client.CmapValue;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.observe.EngineState;
import org.junit.jupiter.api.Test;

class EngineMetricsTest {
    private final EngineMetrics metrics = new EngineMetrics();
    private final SortedMap<String, CmapValue> settings = new TreeMap<>(Map.of(
            "nodelist.node.0.nodeid",
            CmapValue.ofU32(-2),
            "nodelist.node.0.name",
            CmapValue.ofString("a\"b\\\n<c>"),
            "internal_configuration.service.2.name",
            CmapValue.ofString("corosync_cpg")));
    private final SortedMap<String, CmapValue> statistics = new TreeMap<>();

    private static String text(final MetricSnapshots snapshots) {
        return OpenMetricsTextFormatWriter.builder().build().toDebugString(snapshots);
    }

    private String read() {
        return text(metrics.of(new EngineState(
                0,
                settings,
                statistics,
                Optional.of(new RingId(1, 2)),
                /* isQuorate= */ true,
                new TreeSet<>(List.of(-2)),
                -2,
                Map.of(),
                List.of())));
    }

    private static void assertLine(final String text, final String line) {
        assertTrue(text.lines().anyMatch(line::equals), () -> line + "\nis not in\n" + text);
    }

    @Test
    void shouldReportDownWhenEngineIsUnreachable() {
        assertLine(text(EngineMetrics.none()), "corosync_up 0.0");
    }

    @Test
    void shouldWriteValuesInBaseUnits() {
        statistics.put("stats.srp.mcast_tx", CmapValue.ofU64(7));
        statistics.put("stats.srp.mtt_rx_token", CmapValue.ofU32(1500));
        statistics.put("stats.knet.node4294967294.link1.latency_ave", CmapValue.ofU32(250));
        statistics.put("stats.knet.node4294967294.link1.latency_min", CmapValue.ofU32(-1));
        statistics.put("stats.engine.cycle_time", CmapValue.ofString("16:5 64:2 longer:1 sum:2500000"));
        statistics.put("stats.other", CmapValue.ofString("nobody knows"));
        final String text = read();
        assertLine(text, "corosync_srp_mcast_tx_total 7.0");
        assertLine(text, "corosync_srp_mtt_rx_token_seconds 1.5");
        assertLine(text, "corosync_knet_link_latency_ave_seconds{link=\"1\",node_id=\"4294967294\"} 2.5E-4");
        assertTrue(!text.contains("latency_min"), text);
        assertLine(text, "corosync_engine_cycle_time_seconds_bucket{le=\"3.2E-5\"} 5");
        assertLine(text, "corosync_engine_cycle_time_seconds_bucket{le=\"6.4E-5\"} 7");
        assertLine(text, "corosync_engine_cycle_time_seconds_bucket{le=\"+Inf\"} 8");
        assertLine(text, "corosync_engine_cycle_time_seconds_sum 2.5");
    }

    @Test
    void shouldEscapeNames() {
        assertLine(read(), "corosync_member{node=\"a\\\"b\\\\\\n<c>\",node_id=\"4294967294\"} 1.0");
    }

    @Test
    void shouldRetainCountsOfClosedConnections() {
        statistics.put("stats.ipcs.service2.100.0x1.requests", CmapValue.ofU64(10));
        statistics.put("stats.ipcs.service2.100.0x1.queued", CmapValue.ofU32(2));
        statistics.put("stats.ipcs.service2.101.0x2.requests", CmapValue.ofU64(5));
        statistics.put("stats.ipcs.service2.101.0x2.queued", CmapValue.ofU32(3));
        final String first = read();
        assertLine(first, "corosync_ipcs_requests_total{service=\"cpg\"} 15.0");
        assertLine(first, "corosync_ipcs_queued{service=\"cpg\"} 5.0");
        statistics.keySet().removeIf(key -> key.contains(".100."));
        statistics.put("stats.ipcs.service2.101.0x2.requests", CmapValue.ofU64(8));
        assertLine(read(), "corosync_ipcs_requests_total{service=\"cpg\"} 18.0");
        statistics.put("stats.ipcs.service2.101.0x2.requests", CmapValue.ofU64(1));
        final String cleared = read();
        assertLine(cleared, "corosync_ipcs_requests_total{service=\"cpg\"} 19.0");
        assertLine(cleared, "corosync_ipcs_queued{service=\"cpg\"} 3.0");
    }

    @Test
    void shouldDescribeEachKeyOnce() {
        assertEquals(
                MetricDefinition.ALL.size(),
                MetricDefinition.ALL.stream()
                        .map(MetricDefinition::key)
                        .distinct()
                        .count());
    }
}
