package org.gatun.test.sim;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks that a ring's costs grow at most linearly with the number of nodes, like the token rotation time. */
@Tag("slow")
@ExtendWith(SilentEngines.class)
final class ScaleTest {
    private static final int FEW = 8;
    private static final int MORE = 8;
    /**
     * Rotations needed for service synchronization, which takes one message per node, with at most one window per
     * rotation.
     */
    private static final int ROTATIONS = Math.ceilDiv(FEW * MORE, SimEngine.WINDOW_SIZE);

    @Test
    void shouldTakeLongerWithMoreNodesAsTheTokenDoes() {
        final ScaleRun few = ScaleRun.of(FEW);
        final ScaleRun many = ScaleRun.of(FEW * MORE);
        assertAll(() -> assertTrue(many.formingMs() <= ROTATIONS * MORE * few.formingMs(), "time to form"),
            () -> assertTrue(many.toldMs() <= ROTATIONS * MORE * few.toldMs(), "time to go on without a node"),
            () -> assertTrue(many.messages() * MORE >= few.messages(), "messages a second"),
            () -> assertTrue(many.joins() <= few.joins() + 1, "joins of a node"));
    }
}
