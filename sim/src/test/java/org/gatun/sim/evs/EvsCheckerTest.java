package org.gatun.sim.evs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the checker accepts traces that satisfy every property. */
final class EvsCheckerTest {
    private static final int SEEDS = 300;

    @Test
    void shouldAcceptTracesOfRingModel() {
        final Map<EvsProperty, Long> exercised = new EnumMap<>(EvsProperty.class);
        for (long seed = 1; seed <= SEEDS; seed++) {
            final CheckReport report = EvsChecker.check(ModelCluster.settled(seed, 8, 40));
            assertEquals("[]", report.violated().toString(), () -> report.toString());
            report.compareStart(EvsChecker.check(ModelCluster.settled(seed, 8, 40, -20, 0x7fffffe0)));
            assertEquals("[]", report.violated().toString(), () -> report.toString());
            for (final EvsProperty property : EvsProperty.values()) {
                exercised.merge(property, report.exercisedCount(property), Long::sum);
            }
        }
        EnumSet.range(EvsProperty.PARTIAL_ORDER, EvsProperty.ANY_START)
                .forEach(property -> assertTrue(exercised.get(property) > 0, property.toString()));
    }

    @Test
    void shouldAcceptTracesOfGroupModel() {
        final CheckReport total = new CheckReport();
        for (long seed = 1; seed <= SEEDS; seed++) {
            final CheckReport report = EvsChecker.check(ModelGroup.settled(seed, 6, 60));
            report.requireHeld();
            total.add(report);
        }
        EnumSet.range(EvsProperty.C1, EvsProperty.C9)
                .forEach(property -> assertEquals(Verdict.HELD, total.verdict(property), property.toString()));
    }

    /**
     * The simulator checks thousands of traces, so checking must be cheap. CPU time does not depend on other load, and
     * the fastest of several runs excludes the warm-up.
     */
    @Test
    void shouldCheckTenThousandEventsQuickly() {
        final Trace trace = ModelCluster.settled(4, 12, 160);
        final int events =
                trace.processes().stream().mapToInt(ProcessTrace::size).sum();
        assertTrue(events > 10_000, "events=" + events);
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long best = Long.MAX_VALUE;
        for (int i = 0; i < 40; i++) {
            final long startNs = threads.getCurrentThreadCpuTime();
            EvsChecker.check(trace).requireHeld();
            best = Math.min(best, threads.getCurrentThreadCpuTime() - startNs);
        }
        final double ms = best / 1e6;
        assertTrue(ms < 50, events + " events in " + ms + " ms");
    }
}
