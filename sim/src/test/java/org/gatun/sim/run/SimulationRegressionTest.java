package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertNull;

import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.SimWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random runs on the plans that once exposed a bug, with C corosync's rules and agreed delivery. A seed fixes the
 * cluster and the kinds of fault, but the order of frames changes with the engine, so a run need not repeat the original
 * failure.
 */
@Tag("full")
@ExtendWith(DisableLoggingExtension.class)
final class SimulationRegressionTest {
    private static RandomScenario scenario(final long seed) {
        final RandomScenario drawn = RandomScenario.of(seed);
        drawn.plan().safe = false;
        return drawn.with(drawn.plan().with(ClusterPlan.Engine.C_RULES));
    }

    /**
     * Regression: two partially installed rings interrupted each other and kept marking each other's nodes as failed.
     */
    @Test
    void shouldMergeTwoRingsThatInterruptEachOther() {
        final ClusterPlan plan = RandomScenario.planOf(5, 26, SimWorkload.BIG).with(ClusterPlan.Engine.C_RULES);
        plan.waitForAll = true;
        plan.timerSlackNs = 0;
        assertNull(new RandomScenario(plan, 8, false, false, true).run().failure());
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                // The ring that was expected to be stable had lost its token before the faults ended.
                1795716518352L,
                1795724067888L,
                // A corrupted frame raised the ring sequence number by 2^40, and some nodes accepted it.
                1795716153296771L,
                // Corrupted frames filled the membership lists of 31 nodes, which then exchanged them forever.
                1795724075527L,
                // A corrupted commit token left a node out of its own transitional configuration.
                1795724917769L,
                1795724918042L,
                // A corrupted token made a recovery finish without waiting for any node.
                1795727018643L,
                1795727024706L,
                1795727675791L,
                // A flag that was cleared in each rotation ended a recovery early.
                1795727665125L,
                // Nodes that had lost their stored ring ids joined two rings with the same id.
                1795727667209L,
                1795727678124L,
                // A merging node dropped another node's packets, which held messages and process joins and leaves.
                1795724069059L,
                1795727018511L,
                1795727027115L
            })
    void shouldSatisfyAllInvariants(final long seed) {
        final RandomScenario scenario = scenario(seed);
        scenario.plan().timerSlackNs = 0;
        assertNull(scenario.run().failure());
    }

    /**
     * Regression: two nodes had a full window to recover and each lacked part of it, so the last messages got no
     * sequence numbers. With full send queues this takes seconds.
     */
    @Test
    void shouldRecoverFullWindow() {
        final RandomScenario scenario = scenario(42);
        scenario.plan().load = SimWorkload.FULL;
        assertNull(scenario.run().failure());
    }

    /**
     * Regression: a merging node dropped another node's packets, which held a process join, and then reported that
     * process's leave to its clients.
     */
    @Test
    void shouldReportAllProcessesToClientsOfMergingNode() {
        assertNull(scenario(760_020_140L).run().failure());
    }

    /**
     * Regression: a corrupted frame caused the loss of votes, client messages, and messages that service
     * synchronization was waiting for.
     */
    @ParameterizedTest
    @ValueSource(longs = {1795752958226L, 1795752962171L, 1795756512422L})
    void shouldSurviveCorruptedFrames(final long seed) {
        assertNull(scenario(seed).run().failure());
    }

    /**
     * Regression: a corrupted frame filled the membership lists of two nodes, which then kept leaving the others' ring.
     */
    @Test
    void shouldSurviveFullListsOfTwoNodes() {
        assertNull(scenario(800_057_626L).run().failure());
    }
}
