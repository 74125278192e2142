package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.plan.ClusterPlan;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the median latency of whole engines under light load, in one-way delays. */
@ExtendWith(DisableLoggingExtension.class)
final class LatencySimulationTest {
    /** The share of a delay that the sending client may need to react. */
    private static final double REACTION = 0.05;

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 2", "5, 2", "6, 5", "8, 5", "16, 5"})
    void shouldReachAllNodesWithinFiveDelaysAndWithFewerDatagramsThanPlainTotem(final int nodes, final int delays) {
        final LatencySimulation gatun = LatencySimulation.of(nodes, ClusterPlan.Engine.GATUN);
        assertEquals(delays, gatun.median(), REACTION, gatun::toString);
        assertTrue(gatun.datagrams()
                < LatencySimulation.of(nodes, ClusterPlan.Engine.C_STAND_IN).datagrams());
    }

    @Test
    @Tag("full")
    void shouldReachAllNodesOfTheLargestRingWithinFiveDelays() {
        assertEquals(5, LatencySimulation.of(128, ClusterPlan.Engine.GATUN).median(), REACTION);
    }
}
