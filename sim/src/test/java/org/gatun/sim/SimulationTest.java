package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.Set;
import org.gatun.sim.evs.EvsProperty;
import org.gatun.sim.evs.Verdict;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.plan.SimWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks all protocol properties under random faults, for fixed seeds. Use {@code bin/gatun sim} for other seeds.
 *
 * <p>A run has 1 to 32 nodes and a token timeout of one second. After its faults, one stable, quorate ring must deliver
 * all messages within a minute. After corrupted frames, only that recovery is checked, and it may take 15 minutes.
 * After the loss of a ring id file, only the clients' events are checked.
 */
@ExtendWith(DisableLoggingExtension.class)
final class SimulationTest {
    /** The faults of random runs. {@link SafetyTest} requires all others. */
    static final Set<FaultKind> KINDS = EnumSet.of(
            FaultKind.CUT,
            FaultKind.LOSS,
            FaultKind.DELAY,
            FaultKind.JITTER,
            FaultKind.REORDERING,
            FaultKind.DUPLICATION,
            FaultKind.CORRUPTION,
            FaultKind.MULTICAST_CUT,
            FaultKind.PAUSE,
            FaultKind.SLOW_CPU,
            FaultKind.CLOCK_JUMP,
            FaultKind.DISK_FULL,
            FaultKind.INTERFACE_CHANGE,
            FaultKind.CLIENT_LEAVE,
            FaultKind.CLIENT_CRASH,
            FaultKind.CRASH,
            FaultKind.DISK_LOSS,
            FaultKind.KILL,
            FaultKind.SHUTDOWN);

    private static final long FIXED_SEEDS = 100;
    private static final long COVERAGE_SEEDS = 2000;
    /**
     * Minimum number of state table cells that {@link #COVERAGE_SEEDS} must reach: all but six, some of which occur
     * once in several thousand runs.
     */
    private static final int MIN_CELLS = 116;
    /**
     * Limit for the 99th percentile of the merge time: one token timeout and two consensus timeouts. A quarter of the
     * runs follow C corosync's rules, under which rings can fail each other once more before they merge.
     */
    private static final int CONVERGENCE_MS = 1000 + 2 * 1200;

    private static SimSummary run(final SimWorkload load, final long seeds) {
        final SimRunner runner = SimRunner.random(load, System.out);
        return runner.run(1, seeds, System.nanoTime(), Runtime.getRuntime().availableProcessors());
    }

    @Test
    void shouldSatisfyAllPropertiesForFixedSeeds() {
        assertAllPropertiesHold(run(null, FIXED_SEEDS));
    }

    /** A client of node 3 starts in the minority 2, 3, 5. Later, nodes 1, 3 and 6 are quorate by the tie breaker. */
    @Test
    void shouldKnowTheTieBreakerOfAClientThatStartsInAMinority() {
        final SimSummary summary = SimRunner.random(null, System.out).run(1799414132481L, 1, System.nanoTime(), 1);
        assertTrue(summary.failed.isEmpty(), "failed, see above");
    }

    @Test
    @Tag("full")
    void shouldReachNearlyAllStateTableCells() {
        final SimSummary summary = run(null, COVERAGE_SEEDS);
        assertAllPropertiesHold(summary);
        assertTrue(summary.coverage.reached() >= MIN_CELLS, () -> summary.coverage.toString());
    }

    private static void assertAllPropertiesHold(final SimSummary summary) {
        assertTrue(summary.failed.isEmpty(), () -> "failed, see above: " + summary.failed);
        for (final EvsProperty property : EvsProperty.values()) {
            assertEquals(Verdict.HELD, summary.report.verdict(property), property::toString);
        }
        for (final FaultKind kind : KINDS) {
            assertTrue(summary.injected(kind) > 0, () -> "never injected: " + kind);
        }
        assertTrue(summary.reservedFrames() > 0, "no message was sent with a reserved number");
        assertTrue(summary.coverage.unexpected().isEmpty(), () -> summary.coverage.toString());
        assertTrue(summary.convergenceMs.getValueAtPercentile(99) <= CONVERGENCE_MS, summary::toString);
        // Gatun nodes need one token timeout and one consensus timeout.
        assertTrue(summary.gatunConvergenceMs.getValueAtPercentile(99) <= 1000 + 1200, summary::toString);
    }

    /** Covers rings that break while messages are queued or partly sent. */
    @ParameterizedTest
    @CsvSource({"MANY, 12", "FULL, 1"})
    void shouldSatisfyAllPropertiesUnderLoad(final SimWorkload load, final long seeds) {
        final SimSummary summary = run(load, seeds);
        assertTrue(summary.failed.isEmpty(), () -> "failed, see above: " + summary.failed);
    }

    @ParameterizedTest
    @CsvSource({"MANY, 100", "FULL, 8"})
    @Tag("full")
    void shouldSatisfyAllPropertiesUnderLoadForMoreSeeds(final SimWorkload load, final long seeds) {
        shouldSatisfyAllPropertiesUnderLoad(load, seeds);
    }
}
