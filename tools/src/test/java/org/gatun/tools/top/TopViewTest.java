package org.gatun.tools.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgIterationEntry;
import org.gatun.engine.service.GroupRate;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.message.MailboxMessages;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.status.RecentChanges;
import org.gatun.tools.status.ScreenRow;
import org.junit.jupiter.api.Test;

class TopViewTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final int TERMINAL_WIDTH = 80;

    private final SortedMap<String, CmapValue> settings = new TreeMap<>();

    TopViewTest() {
        for (int id = 1; id <= 3; id++) {
            settings.put("nodelist.node." + (id - 1) + ".nodeid", CmapValue.ofU32(id));
            settings.put("nodelist.node." + (id - 1) + ".name", CmapValue.ofString("a-node-with-a-long-name-" + id));
        }
        settings.put("totem.cluster_name", CmapValue.ofString("web\u001b[2J"));
        settings.put("runtime.config.totem.token", CmapValue.ofU32(1000));
    }

    private EngineState state(
            final long seconds, final long sent, final long pings, final long pongs, final String rotations) {
        final SortedMap<String, CmapValue> statistics = new TreeMap<>(Map.of(
                "stats.srp.mcast_tx",
                CmapValue.ofU64(sent),
                "stats.engine.token_rotations",
                CmapValue.ofString(rotations),
                GroupRate.KEY,
                CmapValue.ofString("670a:150:12000"),
                "stats.schedmiss.0.delay",
                CmapValue.ofFloat(1234),
                "stats.schedmiss.0.timestamp",
                CmapValue.ofU64(0)));
        for (int id = 2; id <= 3; id++) {
            final String link = "stats.knet.node" + id + ".link0.";
            statistics.put(link + "enabled", CmapValue.ofU8(1));
            statistics.put(link + "connected", CmapValue.ofU8(id == 2 ? 1 : 0));
            statistics.put(link + "latency_ave", CmapValue.ofU32(250));
            statistics.put(link + "tx_ping_packets", CmapValue.ofU64(pings));
            statistics.put(link + "rx_pong_packets", CmapValue.ofU64(pongs));
        }
        return new EngineState(
                seconds * SECOND_NS,
                settings,
                statistics,
                Optional.of(new RingId(1, 0x2c)),
                /* isQuorate= */ true,
                new TreeSet<>(List.of(1, 2)),
                1,
                Map.of(),
                List.of(
                        new CpgIterationEntry("g\n".getBytes(), 1, 77),
                        new CpgIterationEntry("g\n".getBytes(), 2, 78),
                        new CpgIterationEntry("m".getBytes(), 2, MailboxMessages.pid(1))));
    }

    @Test
    void shouldNameADegradedLinkAndItsFigures() {
        final EngineState state = state(1, 0, 0, 0, "16:1 sum:10");
        Map.of(
                        "degraded",
                        1,
                        "in_use",
                        1,
                        "degraded_pings",
                        32,
                        "degraded_unanswered",
                        13,
                        "degraded_lost_outbound",
                        12,
                        "degraded_rtt_us",
                        300_000,
                        "degraded_min_rtt_us",
                        200)
                .forEach((name, value) ->
                        state.statistics().put("stats.engine.node2.link0." + name, CmapValue.ofU64(value)));
        final String screen = String.join(
                "\n",
                TopView.of(state(0, 0, 0, 0, "16:1 sum:10"), state, List.of(), Instant.EPOCH, TERMINAL_WIDTH).stream()
                        .map(ScreenRow::text)
                        .toList());
        assertTrue(screen.contains("Link 0 from node 1 to node 2 is DEGRADED: 300 ms, 41% loss"), screen);
        assertTrue(screen.contains("""
            Link 0 to node 2 is degraded:
              13 of 32 pings unanswered (12 lost outbound, 0 inbound),
              round trip 300.0 ms (minimum 0.2 ms). Sending on link 0."""), screen);
    }

    @Test
    void shouldShowRatesBetweenTwoSnapshots() {
        final List<ScreenRow> rows = TopView.of(
                state(0, 100, 0, 0, "16:1 sum:10"),
                state(2, 400, 101, 90, "16:1 1024:99 2048:1 sum:100010"),
                List.of(),
                Instant.EPOCH,
                TERMINAL_WIDTH);
        final String text = String.join("\n", rows.stream().map(ScreenRow::text).toList());
        assertTrue(text.contains("2 of 3 nodes, quorate"), text);
        assertTrue(text.contains("every 1.00 ms, 99 % within 1.02 ms, timeout 1000 ms"), text);
        assertTrue(text.contains("Messages  150/s sent"), text);
        assertTrue(text.contains("last 1.2 s on "), text);
        assertTrue(
                text.contains("\n   1  a-node-with-a-long-name-1  local       0        - 0.25 10%     DOWN\n"), text);
        assertTrue(
                text.contains("\n   3  a-node-with-a-long-name-3  MISSING     0        ?        ?        -\n"), text);
        assertTrue(text.contains("\ng?         150      12k        2  1:77 2:78"), text);
        assertTrue(text.endsWith("  2:mailbox"), text);
        assertTrue(text.contains(" web?[2J "), text);
        rows.forEach(row -> assertTrue(row.text().length() <= TERMINAL_WIDTH, row::text));
        assertEquals(
                List.of(ScreenRow.Style.BAD),
                rows.stream()
                        .filter(row -> row.text().contains("MISSING"))
                        .map(ScreenRow::style)
                        .toList());
    }

    @Test
    void shouldShowProblemsAndObservedChangesAboveTheNodes() {
        final EngineState whole = state(0, 0, 0, 0, "16:1 sum:10");
        whole.members().add(3);
        final EngineState degraded = state(1, 0, 0, 0, "16:1 sum:10");
        final RecentChanges changes = new RecentChanges();
        List.of(whole, degraded, degraded).forEach(state -> changes.observe(state, Instant.EPOCH));
        final List<ScreenRow> rows = TopView.of(whole, degraded, changes.upTo(degraded), Instant.EPOCH, TERMINAL_WIDTH);
        assertEquals(ScreenRow.Style.WARNING_HEADING, rows.getFirst().style());
        assertEquals(
                new ScreenRow("the ring is missing a-node-with-a-long-name-3 (3)", ScreenRow.Style.BAD), rows.get(2));
        assertTrue(rows.get(9).text().endsWith(" node 3 left; new ring of nodes 1 2."), rows::toString);
        assertTrue(rows.get(10).text().endsWith(" first observed, with nodes 1 2 3."), rows::toString);
    }

    @Test
    void shouldWrapAChangeAtTheTerminalWidth() {
        final EngineState state = state(0, 0, 0, 0, "");
        final List<RecentChanges.Change> changes = List.of(new RecentChanges.Change(
                "1.9", Instant.EPOCH, List.of(), /* isQuorate= */ true, "word ".repeat(17) + "end"));
        assertTrue(TopView.of(state, state, changes, Instant.EPOCH, 110)
                .get(9)
                .text()
                .endsWith(" word end"));
        final List<ScreenRow> rows = TopView.of(state, state, changes, Instant.EPOCH, 100);
        assertTrue(rows.get(9).text().endsWith(" word".repeat(16)), rows::toString);
        assertEquals("word end", rows.get(10).text());
    }

    @Test
    void shouldFitRowsToTerminalWidth() {
        assertEquals("12345", ScreenRow.plain("1234567").onTerminal(5));
        assertEquals("\u001b[7m12   \u001b[m", ScreenRow.heading("12").onTerminal(5));
    }
}
