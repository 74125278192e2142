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
    @CsvSource({"2, 1", "3, 2", "5, 2", "6, 3", "8, 3", "16, 3"})
    void shouldReachAllNodesWithinThreeDelaysAndWithFewerDatagramsThanPlainTotem(final int nodes, final int delays) {
        final LatencySimulation gatun = LatencySimulation.of(nodes, ClusterPlan.Engine.GATUN);
        assertEquals(delays, gatun.median(), REACTION, gatun::toString);
        assertTrue(gatun.datagrams()
                < LatencySimulation.of(nodes, ClusterPlan.Engine.C_STAND_IN).datagrams());
    }

    @ParameterizedTest
    @CsvSource({"5, 5, 200, 2", "8, 8, 200, 2.6", "5, 3, 8000, 3", "8, 8, 8000, 4", "3, 1, 70000, 2"})
    void shouldKeepTheLatencyForWritersThatWait(
            final int nodes, final int writers, final int bytes, final double delays) {
        final WriterSimulation result = WriterSimulation.of(nodes, ClusterPlan.Engine.GATUN, writers, bytes);
        assertEquals(delays, result.delays(), delays / 10.0, result::toString);
    }

    @ParameterizedTest
    @CsvSource({"32, 1, 8000, 2", "32, 32, 200, 3", "8, 1, 128000, 2.2"})
    @Tag("full")
    void shouldKeepThatLatencyInLargerRuns(final int nodes, final int writers, final int bytes, final double delays) {
        shouldKeepTheLatencyForWritersThatWait(nodes, writers, bytes, delays);
    }

    /** Either limit allows each of the eight writers about one message in a rotation of eight delays. */
    @ParameterizedTest
    @CsvSource({"1, 0", "0, 8"})
    void shouldApplyAConfiguredLimitToReservedNumbers(final int maxMessages, final int windowSize) {
        final ClusterPlan plan = new ClusterPlan(1, 8);
        plan.maxMessages = maxMessages;
        plan.windowSize = windowSize;
        final WriterSimulation result = WriterSimulation.of(plan, 8, 200);
        assertTrue(result.delays() > 7, result::toString);
    }

    @Test
    @Tag("full")
    void shouldReachAllNodesOfTheLargestRingWithinFiveDelays() {
        assertEquals(5, LatencySimulation.of(128, ClusterPlan.Engine.GATUN).median(), REACTION);
    }
}
