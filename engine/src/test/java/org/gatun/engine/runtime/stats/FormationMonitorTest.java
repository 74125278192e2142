package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.gatun.engine.LogCapture;
import org.gatun.engine.worker.Agent;
import org.junit.jupiter.api.Test;

class FormationMonitorTest {
    private static final long MS = 1_000_000;

    private int gathers;
    private int failedSends;
    private final Agent monitor = new FormationMonitor(() -> gathers, () -> failedSends).agent();

    @Test
    void shouldWarnWhileRingCannotForm() {
        try (LogCapture log = new LogCapture("MAIN")) {
            monitor.doWork(0);
            gathers = 4;
            monitor.doWork(1499 * MS);
            assertEquals(List.of(), log.take());
            monitor.doWork(1500 * MS);
            assertTrue(log.take().getFirst().startsWith("WARN Totem is unable to form a cluster"));
            gathers = 0;
            failedSends = 31;
            monitor.doWork(3000 * MS);
            assertTrue(log.take().getFirst().contains(": the kernel keeps rejecting multicasts."));
            failedSends = 0;
            monitor.doWork(4500 * MS);
            assertEquals(List.of(), log.take());
        }
    }
}
