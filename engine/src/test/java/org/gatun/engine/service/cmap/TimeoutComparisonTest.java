package org.gatun.engine.service.cmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.engine.service.stats.StatisticsMap;
import org.junit.jupiter.api.Test;

final class TimeoutComparisonTest {
    private final TestRing ring = new TestRing();
    private final CmapService first = new CmapService(new StatisticsMap());
    private final CmapService second = new CmapService(new StatisticsMap());
    private final TestNode one = new TestNode(ring, 1, first);
    private long nowNs;

    private static ConfigSummary summary(final int tokenMs) {
        return new ConfigSummary(
                Map.of("totem.token", "" + tokenMs, "totem.consensus", "" + tokenMs * 6 / 5), Map.of());
    }

    private List<String> logAfterSettling(final LogCapture log) {
        ring.run();
        nowNs += TimeUnit.SECONDS.toNanos(3);
        one.doWork(nowNs);
        return log.take().stream().filter(line -> line.contains("timeouts")).toList();
    }

    @Test
    void shouldWarnOnceOfTimeoutsThatStayDifferent() {
        new TestNode(ring, 2, second);
        ring.install(1, 2);
        ring.run();
        try (LogCapture log = new LogCapture("CMAP")) {
            first.setSummary(summary(3000));
            second.setSummary(summary(400));
            ring.run();
            first.setSummary(summary(400));
            assertEquals(List.of(), logAfterSettling(log));

            second.setSummary(summary(3000));
            final List<String> lines = logAfterSettling(log);
            assertEquals(1, lines.size());
            assertTrue(lines.getFirst()
                    .endsWith("it has token=400 consensus=480, but node 2 has token=3000 consensus=3600"));

            ring.install(1, 2);
            assertEquals(List.of(), logAfterSettling(log));
        }
    }
}
