package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.sim.DisableLoggingExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks that a ring's costs grow at most linearly with the number of nodes, like the token rotation time. */
@Tag("full")
@ExtendWith(DisableLoggingExtension.class)
final class ScaleTest {
    private static final int FEW = 8;
    private static final int SCALE_FACTOR = 8;
    /** The default of {@code window_size}. */
    private static final int WINDOW_SIZE = 50;
    /**
     * Rotations needed for service synchronization, which takes one message per node, with at most one window per
     * rotation.
     */
    private static final int ROTATIONS = Math.ceilDiv(FEW * SCALE_FACTOR, WINDOW_SIZE);

    @Test
    void shouldScaleLinearlyWithNodeCount() {
        final ScalabilitySimulation few = ScalabilitySimulation.of(FEW);
        final ScalabilitySimulation many = ScalabilitySimulation.of(FEW * SCALE_FACTOR);
        assertAll(
                () -> assertTrue(many.formingMs() <= ROTATIONS * SCALE_FACTOR * few.formingMs(), "time to form"),
                () -> assertTrue(
                        many.noticeFailoverMs() <= ROTATIONS * SCALE_FACTOR * few.noticeFailoverMs(),
                        "time to exclude a failed node"),
                () -> assertTrue(many.messages() * SCALE_FACTOR >= few.messages(), "messages a second"),
                () -> assertTrue(many.joins() <= few.joins() + 1, "joins of a node"));
    }
}
