package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the safety invariants on clusters with default settings, for fixed seeds. Use {@code bin/gatun sim --safety}
 * for other seeds.
 */
@ExtendWith(DisableLoggingExtension.class)
final class SafetyTest {
    private static final long FIXED_SEEDS = 10;
    private static final long COVERAGE_SEEDS = 30;

    /** Returns a plan of three Gatun nodes with one vote each and default timeouts, in passive link mode. */
    private static SafetyPlan threeNodes(
            final long seed, final int links, final boolean encrypted, final boolean busy) {
        return new SafetyPlan(
                seed,
                Collections.nCopies(3, SafetyPlan.Engine.GATUN),
                List.of(1, 1, 1),
                false,
                false,
                false,
                links,
                "passive",
                encrypted,
                0,
                busy);
    }

    /** Returns a fault on all links from the other two nodes to one node, or in the opposite direction. */
    private static InjectedFault faultAt(
            final int node,
            final boolean inbound,
            final SafetyFaultKind kind,
            final int level,
            final long startMs,
            final long endMs) {
        final List<InjectedFault.Path> paths = Stream.of(1, 2, 3)
                .filter(other -> other != node)
                .map(other -> inbound ? new InjectedFault.Path(other, node) : new InjectedFault.Path(node, other))
                .toList();
        return new InjectedFault(kind, startMs, endMs, List.of(node), paths, InjectedFault.ALL_LINKS, level);
    }

    /** Asserts that a run of one episode has kept all invariants, and returns its history. */
    private static SafetyHistory checkedHistory(final SafetyRun.Result result) {
        assertNull(result.failure());
        return result.episodes().getFirst().history();
    }

    private static SafetyRun.Result forge(final boolean encrypted) {
        return SafetyRun.run(
                threeNodes(1, 1, encrypted, false),
                startMs -> List.of(new InjectedFault(
                        SafetyFaultKind.FORGERY,
                        startMs,
                        startMs + 1000,
                        List.of(),
                        List.of(),
                        InjectedFault.ALL_LINKS,
                        0)));
    }

    private static SafetySummary runSeeds(final long seeds) {
        final SafetySummary summary = new SafetySummary(null, System.out);
        SimRunner.forEachSeed(1, seeds, System.nanoTime(), Runtime.getRuntime().availableProcessors(), summary::run);
        System.out.print(summary);
        return summary;
    }

    @Test
    void shouldKeepAllInvariantsForFixedSeeds() {
        assertEquals(List.of(), runSeeds(FIXED_SEEDS).failed());
    }

    @Test
    @Tag("full")
    void shouldExerciseAllInvariantsAndFaults() {
        final SafetySummary summary = runSeeds(COVERAGE_SEEDS);
        assertEquals(List.of(), summary.failed());
        for (final Invariant invariant : Invariant.values()) {
            assertTrue(summary.exercised(invariant) > 0, () -> "never exercised: " + invariant);
        }
        for (final SafetyFaultKind kind : SafetyFaultKind.values()) {
            assertTrue(summary.scheduled(kind) > 0, () -> "never injected: " + kind);
        }
    }

    @Test
    void shouldRekeyOnTimeAfterAPeerHasReturnedToCCorosync() {
        assertNull(SafetyRun.run(SafetyPlan.of(47_000_243)).failure());
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                // Link-state probes filled a slow port, so that a restarted node stayed out.
                47_100_075,
                // An evicted node kept its quorum while it merged with the nodes that had evicted it.
                47_000_135,
                47_100_289,
                // The same with two_node, where the evicted node must report the split.
                47_500_074,
                47_501_655
            })
    void shouldKeepAllInvariantsWhenANewRingFormsSlowly(final long seed) {
        assertNull(SafetyRun.run(SafetyPlan.of(seed)).failure());
    }

    /** Shows that the forgeries are well-formed and are rejected only because the attacker has no key. */
    @Test
    void shouldLetForgerChangeMembershipOnlyWithoutEncryption() {
        assertNull(forge(true).failure());
        final SafetyRun.Result clear = forge(false);
        assertTrue(
                clear.episodes().stream()
                        .anyMatch(episode -> episode.violations().containsKey(Invariant.NO_FORGERY)),
                clear::failure);
    }

    /** Node 3's port on one of two links is impaired for 20 s. The plan decides which link is preferred. */
    @ParameterizedTest
    @CsvSource({"LOSS, 40", "DELAY, 300", "MTU_BLACK_HOLE, 600"})
    void shouldKeepRingAndLatencyWhenOneOfTwoLinksDegrades(final SafetyFaultKind kind, final int level) {
        final List<InjectedFault.Path> paths = List.of(
                new InjectedFault.Path(1, 3),
                new InjectedFault.Path(2, 3),
                new InjectedFault.Path(3, 1),
                new InjectedFault.Path(3, 2));
        for (final int link : new int[] {0, 1}) {
            final SafetyRun.Result result = SafetyRun.run(
                    threeNodes(3, 2, false, true),
                    startMs -> List.of(
                            new InjectedFault(kind, startMs, startMs + 20_000, List.of(3), paths, link, level)));
            assertNull(result.failure());
            for (final SafetyChecker episode : result.episodes()) {
                final SafetyHistory history = episode.history();
                assertEquals(List.of(), history.views, history::toString);
                assertEquals(
                        List.of(),
                        history.stalls.stream()
                                .filter(stall -> stall.endMs() > history.startMs() + 5000)
                                .filter(stall -> stall.endMs() - stall.startMs() > 100)
                                .toList());
            }
        }
    }

    /** With its links kept up by the timeout backoff, node 3 would receive joins and wait for a commit token. */
    @Test
    void shouldLoseQuorumOnTimeWhenOwnFirewallBlocksOutputInMixedRing() {
        final SafetyPlan plan = new SafetyPlan(
                1,
                List.of(SafetyPlan.Engine.C_STAND_IN, SafetyPlan.Engine.C_STAND_IN, SafetyPlan.Engine.GATUN),
                List.of(1, 1, 1),
                false,
                false,
                false,
                1,
                "passive",
                false,
                1000,
                true);
        final SafetyHistory history = checkedHistory(SafetyRun.run(
                plan,
                startMs -> List.of(faultAt(3, false, SafetyFaultKind.REJECT_OUTPUT, 0, startMs, startMs + 20_000))));
        final long excludedMs = history.quorums.stream()
                .filter(quorum -> quorum.quorate() && !quorum.members().contains(3))
                .findFirst()
                .orElseThrow()
                .timeMs();
        assertFalse(history.quorumAt(3, excludedMs + 100).quorate(), history::toString);
    }

    /** Nodes 1 and 2 are cut off, and agree again and again on a ring whose commit token returns too late. */
    @ParameterizedTest
    @EnumSource(names = {"GATUN", "C_STAND_IN"})
    void shouldLoseQuorumAtTheDeadlineWhenAMinorityCannotFormARing(final SafetyPlan.Engine third) {
        final SafetyPlan plan = new SafetyPlan(
                1,
                List.of(SafetyPlan.Engine.GATUN, SafetyPlan.Engine.GATUN, third),
                List.of(1, 1, 3),
                false,
                false,
                false,
                0,
                "passive",
                false,
                0,
                true);
        final List<InjectedFault.Path> slow = List.of(new InjectedFault.Path(1, 2), new InjectedFault.Path(2, 1));
        final List<InjectedFault.Path> cut = List.of(
                new InjectedFault.Path(1, 3),
                new InjectedFault.Path(2, 3),
                new InjectedFault.Path(3, 1),
                new InjectedFault.Path(3, 2));
        final SafetyRun.Result result = SafetyRun.run(
                plan,
                startMs -> List.of(
                        new InjectedFault(
                                SafetyFaultKind.CUT,
                                startMs,
                                startMs + 40_000,
                                List.of(3),
                                cut,
                                InjectedFault.ALL_LINKS,
                                0),
                        new InjectedFault(
                                SafetyFaultKind.DELAY,
                                startMs,
                                startMs + 40_000,
                                List.of(1, 2),
                                slow,
                                InjectedFault.ALL_LINKS,
                                2000)));
        assertNull(result.failure());
        assertTrue(result.episodes().getFirst().exercised().contains(Invariant.FENCING_DEADLINE));
    }

    /** Retransmit requests lengthen the token, so a token that carries many of them does not pass either. */
    @Test
    void shouldKeepRingWhenOneNodeReceivesOnlyShortPackets() {
        final SafetyHistory history = checkedHistory(SafetyRun.run(
                threeNodes(3, 1, false, true),
                startMs -> List.of(faultAt(1, true, SafetyFaultKind.MTU_BLACK_HOLE, 300, startMs, startMs + 10_000))));
        assertEquals(List.of(), history.views, history::toString);
    }

    /** The queue in front of node 3 becomes shorter than a frame while node 1 is sending whole frames. */
    @ParameterizedTest
    @ValueSource(ints = {30, 45, 60, 75})
    void shouldDeliverLongFramesThroughAQueueThatHasBecomeTooShort(final int afterMs) {
        final SafetyHistory history = checkedHistory(SafetyRun.runWithMessages(
                threeNodes(3, 1, false, false),
                1,
                900_000,
                startMs -> List.of(
                        faultAt(1, true, SafetyFaultKind.DELAY, 10, startMs, startMs + 200),
                        faultAt(3, true, SafetyFaultKind.LINE_RATE, 100_000, startMs + afterMs, startMs + 30_000))));
        assertEquals(List.of(), history.views, history::toString);
        assertTrue(
                history.stalls.stream().allMatch(stall -> stall.endMs() - stall.startMs() < 3000), history::toString);
    }

    /** Node 1 is the sole bulk sender behind short queues, so it paces its visits when the fault begins. */
    @ParameterizedTest
    @CsvSource({"KILL, 1", "KILL, 2", "PAUSE, 1", "PAUSE, 3", "SHUTDOWN, 1", "LOSS, 2"})
    void shouldKeepAllInvariantsWhenAFaultInterruptsPacing(final SafetyFaultKind kind, final int node) {
        checkedHistory(SafetyRun.runWithMessages(
                threeNodes(3, 1, false, false),
                20,
                900_000,
                startMs -> List.of(
                        faultAt(1, false, SafetyFaultKind.DELAY, 2, startMs - 1, startMs + 20_000),
                        faultAt(1, false, SafetyFaultKind.LINE_RATE, 100_000, startMs - 1, startMs + 20_000),
                        faultAt(node, true, kind, 20, startMs + 1800, startMs + 12_000))));
    }

    @Test
    void shouldRepeatRunOfSeed() {
        final SafetyPlan plan = new SafetyPlan(
                2,
                Collections.nCopies(3, SafetyPlan.Engine.GATUN),
                List.of(1, 1, 1),
                false,
                false,
                false,
                2,
                "passive",
                true,
                0,
                false);
        final SafetyRun.Result first = SafetyRun.run(plan);
        final SafetyRun.Result second = SafetyRun.run(plan);
        assertEquals(first.faults(), second.faults());
        assertArrayEquals(first.affected(), second.affected());
        assertEquals(first.trafficKeys(), second.trafficKeys());
    }
}
