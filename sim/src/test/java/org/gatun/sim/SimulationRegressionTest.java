package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Regression tests that replay simulations which once failed. Any change to how a seed is expanded turns them into
 * different scenarios.
 */
@ExtendWith(DisableLoggingExtension.class)
final class SimulationRegressionTest {
    /**
     * Regression: two partially installed rings interrupted each other and kept marking each other's nodes as failed.
     */
    @Test
    void shouldMergeTwoRingsThatInterruptEachOther() {
        assertNull(Simulation.run(new SimPlan(
                        5, 26, 8, 0, false, false, SimWorkload.BIG, true, false, 2500, true, 0, false, false))
                .failure());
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
        assertNull(Simulation.run(SimPlan.of(seed)
                        .withCorosyncRules()
                        .withAgreedDelivery()
                        .withoutTimerSlack())
                .failure());
    }

    /**
     * Regression: two nodes had a full window to recover and each lacked part of it, so the last messages got no
     * sequence numbers. With full send queues this takes seconds.
     */
    @Test
    void shouldRecoverFullWindow() {
        assertNull(Simulation.run(SimPlan.of(42)
                        .withLoad(SimWorkload.FULL)
                        .withCorosyncRules()
                        .withAgreedDelivery())
                .failure());
    }

    /**
     * Regression: a merging node dropped another node's packets, which held a process join, and then reported that
     * process's leave to its clients.
     */
    @Test
    void shouldReportAllProcessesToClientsOfMergingNode() {
        assertNull(Simulation.run(SimPlan.of(760_020_140L).withCorosyncRules().withAgreedDelivery())
                .failure());
    }

    /**
     * Regression: a corrupted frame caused the loss of votes, client messages, and messages that service
     * synchronization was waiting for.
     */
    @ParameterizedTest
    @ValueSource(longs = {1795752958226L, 1795752962171L, 1795756512422L})
    void shouldSurviveCorruptedFrames(final long seed) {
        assertNull(Simulation.run(SimPlan.of(seed).withCorosyncRules().withAgreedDelivery())
                .failure());
    }

    /**
     * Regression: a corrupted frame filled the membership lists of two nodes, which then kept leaving the others' ring.
     */
    @Test
    void shouldSurviveFullListsOfTwoNodes() {
        assertNull(Simulation.run(SimPlan.of(800_057_626L).withCorosyncRules().withAgreedDelivery())
                .failure());
    }
}
