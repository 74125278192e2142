package org.gatun.test.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated clusters that failed once. A change of what is drawn from a seed makes others of them. */
@ExtendWith(SilentEngines.class)
@Tag("slow")
final class FormerFailuresTest {
    /**
     * Two rings interrupted each other while some of their nodes had installed them, and failed each other's nodes
     * again and again.
     */
    @Test
    void shouldMergeTwoRingsThatInterruptEachOther() {
        assertNull(Simulation.run(new SimPlan(5, 26, 8, 0, false, false, Load.BIG, true, false, 2500, true,
            0, false, false)).failure());
    }

    @ParameterizedTest
    @ValueSource(longs = {
        // The ring that was to last had lost its token before the faults ended.
        1795716518352L, 1795724067888L,
        // A changed frame raised the ring sequence by 2^40, which some believed.
        1795716153296771L,
        // Changed frames filled the lists of 31 nodes, who told each other of that for ever.
        1795724075527L,
        // A commit token was changed: a node did not come along with itself.
        1795724917769L, 1795724918042L,
        // A token was changed: a recovery waited for nobody.
        1795727018643L, 1795727024706L, 1795727675791L,
        // A flag that was cleared in each rotation ended a recovery early.
        1795727665125L,
        // Nodes without their ring ids were in two rings of one id.
        1795727667209L, 1795727678124L,
        // A node dropped packets of another that it came to, with messages in them, and with the news of processes that
        // left and joined.
        1795724069059L, 1795727018511L, 1795727027115L})
    void shouldKeepAllPromises(final long seed) {
        assertNull(Simulation.run(SimPlan.of(seed).unwatched().agreed().inTime()).failure());
    }

    /**
     * Two nodes had a whole window to recover, of which each lacked something: the last messages got no numbers. Full
     * send queues take seconds.
     */
    @Test
    void shouldRecoverAWholeWindow() {
        assertNull(Simulation.run(SimPlan.of(42).sending(Load.FULL).unwatched().agreed()).failure());
    }

    /**
     * A node dropped packets of another that it came to, with the news of a process that joined, and told its clients
     * of the departure.
     */
    @Test
    void shouldTellClientsOfANodeThatComesOfAllProcesses() {
        assertNull(Simulation.run(SimPlan.of(760_020_140L).unwatched().agreed()).failure());
    }

    /** A changed frame took votes, messages of clients, and messages that a synchronisation waited for. */
    @ParameterizedTest
    @ValueSource(longs = {1795752958226L, 1795752962171L, 1795756512422L})
    void shouldSurviveChangedFrames(final long seed) {
        assertNull(Simulation.run(SimPlan.of(seed).unwatched().agreed()).failure());
    }

    /** A changed frame filled the lists of two nodes, who withdrew from the ring of the others again and again. */
    @Test
    void shouldSurviveFullListsOfTwoNodes() {
        assertNull(Simulation.run(SimPlan.of(800_057_626L).unwatched().agreed()).failure());
    }
}
