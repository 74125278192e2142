package org.gatun.tools.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.gatun.client.CmapValue;
import org.gatun.engine.service.MemberReport;
import org.gatun.tools.observe.EngineState;
import org.junit.jupiter.api.Test;

class LatencyReportTest {
    private final EngineState engine = new EngineState(
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.empty(),
            /* isQuorate= */ true,
            new TreeSet<>(),
            1,
            Map.of(),
            List.of());

    LatencyReportTest() {
        for (final String name : List.of("alpha", "beta", "gamma", "delta")) {
            final int id = engine.members().size() + 1;
            engine.members().add(id);
            engine.settings().put("nodelist.node." + id + ".nodeid", CmapValue.ofU32(id));
            engine.settings().put("nodelist.node." + id + ".name", CmapValue.ofString(name));
        }
    }

    /** Returns samples of 1, 2, 3 and so on microseconds. */
    private static LatencySamples samples(final int count) {
        final LatencySamples samples = new LatencySamples();
        IntStream.rangeClosed(1, count).forEach(us -> samples.record(us * 1000L, /* isMissing= */ false));
        return samples;
    }

    private void link(final int node, final int link, final boolean isUp, final int roundTripUs) {
        final String prefix = "stats.knet.node" + node + ".link" + link + '.';
        engine.statistics().put(prefix + "enabled", CmapValue.ofU32(1));
        engine.statistics().put(prefix + "connected", CmapValue.ofU32(isUp ? 1 : 0));
        engine.statistics().put(prefix + "latency_ave", CmapValue.ofU32(roundTripUs));
    }

    @Test
    void shouldShowOnlyPercentilesWithEnoughSamples() {
        link(2, 0, /* isUp= */ true, 120);
        link(2, 1, /* isUp= */ false, 130);
        link(4, 0, /* isUp= */ true, 2500);
        final Map<Integer, LatencyResult.Peer> peers = Map.of(
                2, new LatencyResult.Peer(samples(499), /* isGatun= */ true, Optional.empty()),
                3, new LatencyResult.Peer(samples(1), /* isGatun= */ false, Optional.of(Duration.ofSeconds(3))));
        final LatencyReport report =
                new LatencyReport(new LatencyResult(samples(500), peers, 0, 0, /* isStalled= */ false), engine);
        assertEquals("""
            ms             ENGINE   SAMPLES     P50     P90     P99     MAX  LINK: PING
            Own delivery
              alpha (1)    corosync     500   0.250   0.450   0.495   0.500
            Round trip to
              beta (2)     Gatun        499   0.250   0.450       -   0.499  0: 0.120  1: down
              gamma (3)    corosync       1       -       -       -   0.001
              delta (4)    -              0       -       -       -       -  0: 2.500
              all of these              500   0.249   0.449   0.494   0.499""", String.join("\n", report.table()));
        assertEquals(
                List.of(
                        "gamma (3) left the measurement after 3 s.",
                        "No round trip to delta (4): run gatun latency there at the same time.",
                        "P50 needs 10 samples. A percentile with too few is not shown: raise --seconds."),
                report.notes());
        final String json = report.json().toString();
        assertTrue(json.contains("{\"samples\":1,\"missing\":0,\"max_ms\":0.001}"), json);
        assertTrue(json.contains("[{\"number\":0,\"rtt_ms\":0.12},{\"number\":1}]"), json);
    }

    @Test
    void shouldPreferRecentRoundTripOfLinkToAverageSinceStart() {
        link(2, 0, /* isUp= */ true, 8000);
        engine.statistics().put(MemberReport.LINKS.key(1), CmapValue.ofString("2:0:UP:250:0"));
        final List<String> table = new LatencyReport(
                        new LatencyResult(samples(1), Map.of(), 0, 0, /* isStalled= */ false), engine)
                .table();
        assertTrue(table.get(4).endsWith("  0: 0.250"), table::toString);
    }

    @Test
    void shouldReportDegradedLink() {
        link(2, 0, /* isUp= */ true, 8000);
        engine.statistics().put(MemberReport.LINKS.key(1), CmapValue.ofString("2:0:DEGRADED:680:13"));
        final List<String> notes = new LatencyReport(
                        new LatencyResult(samples(500), Map.of(), 0, 0, /* isStalled= */ false), engine)
                .notes();
        assertEquals(
                "Link 0 to beta (2) is degraded, with 13% loss. Its ping is from when that was detected; see gatun status.",
                notes.getFirst());
    }

    @Test
    void shouldReportStallRingChangeLateRequestsAndTransportWithoutPings() {
        engine.settings().put("totem.transport", CmapValue.ofString("udpu"));
        final String notes = String.join(
                "\n",
                new LatencyReport(new LatencyResult(samples(500), Map.of(), 1, 7, /* isStalled= */ true), engine)
                        .notes());
        for (final String note : List.of(
                "The ring had stalled",
                "The ring changed",
                "see corosync's log",
                "7 of 500 requests were sent late",
                "udpu does not measure")) {
            assertTrue(notes.contains(note), notes);
        }
    }
}
