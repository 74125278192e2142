package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.gatun.sim.evs.EvsProperty;
import org.gatun.sim.evs.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks all protocol properties under random faults, for fixed seeds. Use {@code bin/gatun sim} for other seeds. */
@ExtendWith(DisableLoggingExtension.class)
final class SimulationTest {
    private static final long FIXED_SEEDS = 200;
    private static final long COVERAGE_SEEDS = 2000;
    /**
     * Minimum number of state table cells that {@link #COVERAGE_SEEDS} must reach: all but six. Exit notices are sent only in
     * safety runs, and the other two cells occur once in several thousand runs.
     */
    private static final int MIN_CELLS = 116;
    /**
     * Limit for the 99th percentile of the merge time: one token timeout and two consensus timeouts. A quarter of the
     * runs follow C corosync's rules, under which rings can fail each other once more before they merge.
     */
    private static final int CONVERGENCE_MS = 1000 + 2 * 1200;

    private static SimSummary run(final SimWorkload load, final long seeds) {
        final SimSummary summary = new SimSummary();
        final SimRunner runs = new SimRunner(summary, load, System.out, null, Path.of("target/diagrams"));
        runs.run(1, seeds, System.nanoTime(), Runtime.getRuntime().availableProcessors());
        System.out.print(summary);
        return summary;
    }

    @Test
    void shouldSatisfyAllPropertiesForFixedSeeds() {
        assertAllPropertiesHold(run(null, FIXED_SEEDS));
    }

    @Test
    @Tag("full")
    void shouldReachNearlyAllStateTableCells() {
        final SimSummary summary = run(null, COVERAGE_SEEDS);
        assertAllPropertiesHold(summary);
        assertTrue(
                summary.coverage().reached() >= MIN_CELLS,
                () -> summary.coverage().toString());
    }

    private static void assertAllPropertiesHold(final SimSummary summary) {
        assertTrue(summary.failed().isEmpty(), () -> "failed, see above: " + summary.failed());
        for (final EvsProperty property : EvsProperty.values()) {
            assertEquals(Verdict.HELD, summary.report().verdict(property), property::toString);
        }
        for (final SimFault fault : SimFault.values()) {
            assertTrue(summary.faults().of(fault) > 0, () -> "never injected: " + fault);
        }
        assertTrue(
                summary.coverage().unexpected().isEmpty(),
                () -> summary.coverage().toString());
        assertTrue(summary.convergenceMs(99) <= CONVERGENCE_MS, summary::toString);
    }

    /** Covers rings that break while messages are queued or partly sent. */
    @ParameterizedTest
    @CsvSource({"MANY, 12", "FULL, 1"})
    void shouldSatisfyAllPropertiesUnderLoad(final SimWorkload load, final long seeds) {
        final SimSummary summary = run(load, seeds);
        assertTrue(summary.failed().isEmpty(), () -> "failed, see above: " + summary.failed());
    }

    @ParameterizedTest
    @CsvSource({"MANY, 100", "FULL, 8"})
    @Tag("full")
    void shouldSatisfyAllPropertiesUnderLoadForMoreSeeds(final SimWorkload load, final long seeds) {
        shouldSatisfyAllPropertiesUnderLoad(load, seeds);
    }
}
