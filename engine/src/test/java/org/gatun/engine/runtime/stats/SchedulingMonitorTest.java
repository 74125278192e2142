package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.stats.SchedulingMisses;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SchedulingMonitorTest {
    private static final long MS = 1_000_000;

    private final StatisticsMap statistics = new StatisticsMap();
    private int tokenMs = 3000;
    private final SchedulingMonitor monitor =
            new SchedulingMonitor(() -> tokenMs, new SchedulingMisses(statistics), Runnable::run);

    @BeforeEach
    void begin() {
        monitor.doWork(0);
    }

    private void assertDelay(final int n, final Float expected) {
        assertEquals(
                expected == null ? null : ConfigValue.ofFloat(expected),
                statistics.get("stats.schedmiss." + n + ".delay"));
    }

    @Test
    void shouldReportPausesCloseToTokenTimeout() {
        assertEquals(1000 * MS, monitor.nextDeadlineNs(0));
        monitor.doWork(999 * MS);
        monitor.doWork(2400 * MS);
        assertDelay(0, null);
        monitor.doWork(4801 * MS);
        assertDelay(0, 2401f);
        assertNotNull(statistics.get("stats.schedmiss.0.timestamp"));
        monitor.doWork(8000 * MS);
        assertDelay(0, 3199f);
        assertDelay(1, 2401f);
    }

    @Test
    void shouldFollowTheTokenTimeout() {
        tokenMs = 300;
        monitor.doWork(1000 * MS);
        assertEquals(1100 * MS, monitor.nextDeadlineNs(0));
        monitor.doWork(1241 * MS);
        assertDelay(0, 241f);
    }

    @Test
    void shouldKeepTenMissesUntilClearedWithoutNotifyingTrackers() {
        final List<String> events = new ArrayList<>();
        statistics.track(
                "stats.",
                ConfigMap.TRACK_ADD | ConfigMap.TRACK_DELETE | ConfigMap.TRACK_PREFIX,
                (key, event, now, before) -> events.add(key));
        for (int i = 1; i <= 12; i++) {
            monitor.doWork(i * 4000 * MS);
        }
        assertDelay(9, 4000f);
        assertDelay(10, null);
        assertEquals(CsError.OK, statistics.set("stats.clear.schedmiss"));
        assertNull(statistics.iterate("stats.schedmiss.").get());
        monitor.doWork(60_000 * MS);
        assertDelay(0, 12_000f);
        assertDelay(1, null);
        assertEquals(List.of(), events);
    }
}
