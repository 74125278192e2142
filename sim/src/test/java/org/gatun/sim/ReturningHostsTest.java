package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.run.SafetyScenario;
import org.gatun.sim.run.SimResult;
import org.gatun.sim.safety.SafetyChecker;
import org.gatun.sim.safety.SafetyHistory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Hosts return at the worst moment of a long gather. All nodes run Gatun over one knet link, with a token timeout of 3 s. A silent
 * member is therefore excluded after 6.6 s, and the fencing deadline passes after 10.2 s.
 */
@ExtendWith(DisableLoggingExtension.class)
final class ReturningHostsTest {
    private static SafetyHistory play(final int nodes, final Fault... faults) {
        return play(new ClusterPlan(1, nodes), faults);
    }

    private static SafetyHistory play(final ClusterPlan plan, final Fault... faults) {
        plan.links = 1;
        plan.tokenGrows = false;
        plan.steadyWriters = true;
        final SimResult result = new SafetyScenario(plan, List.of(List.of(faults))).run();
        assertNull(result.failure());
        return result.episodes().getFirst().history();
    }

    private static Fault crash(final int node, final long startMs, final long endMs) {
        return Fault.ofNode(FaultKind.CRASH, node, 0).during(startMs, endMs);
    }

    private static Fault cut(final int nodes, final int node, final int peer, final long startMs, final long endMs) {
        final List<Fault.Path> paths =
                Fault.paths(nodes, (from, to) -> List.of(from, to).containsAll(List.of(node, peer)));
        return Fault.ofPaths(FaultKind.CUT, paths, 0, 0).during(startMs, endMs);
    }

    /** Asserts that each view of the first node has the others. */
    private static void assertKeeps(final SafetyHistory history, final int node, final Integer... others) {
        assertTrue(
                history.views.stream()
                        .allMatch(view -> view.node() != node || view.members().containsAll(List.of(others))),
                history::toString);
    }

    /** Node 2 restarts, and reaches node 4 but not yet node 3 when the timeouts of node 1 expire. */
    @Test
    void shouldKeepAMemberWhileTheLinksOfARestartedNodeComeUp() {
        for (int restartMs = 8300; restartMs <= 9300; restartMs += 200) {
            final SafetyHistory history =
                    play(4, crash(2, 0, restartMs), crash(1, 3200, 15_000), cut(4, 2, 3, restartMs, restartMs + 500));
            assertKeeps(history, 3, 4);
            assertKeeps(history, 4, 3);
        }
    }

    /** With {@code wait_for_all}, a needed host dies, and the one that was down for maintenance starts before its exclusion. */
    @ParameterizedTest
    @CsvSource({"1, 2", "1, 4", "2, 1", "2, 3", "3, 4", "4, 1", "4, 3"})
    void shouldKeepAllMembersQuorateWhenANodeReplacesANeededOne(final int absent, final int dead) {
        for (final String option : List.of("none", "auto_tie_breaker")) {
            final ClusterPlan plan = new ClusterPlan(1, 4);
            plan.waitForAll = true;
            plan.autoTieBreaker = option.equals("auto_tie_breaker");
            final SafetyHistory history = play(plan, crash(absent, 0, 14_000), crash(dead, 10_000, 30_000));
            IntStream.rangeClosed(1, 4)
                    .filter(node -> node != dead)
                    .forEach(node -> assertTrue(
                            history.quorumAt(node, history.startMs() + 25_000).quorate(), history::toString));
        }
    }

    /** Node 5 reaches node 6 again just before the timeouts. Waiting for that to settle would prolong the minority's quorum. */
    @Test
    void shouldNotWaitForAReturningLinkInAMinority() {
        final Fault partition = Fault.ofPaths(FaultKind.CUT, Fault.paths(7, (from, to) -> from > 4 != to > 4), 0, 0);
        for (int repairMs = 5200; repairMs <= 6400; repairMs += 400) {
            final SafetyHistory history =
                    play(7, partition.during(0, 16_000), cut(7, 6, 7, 0, 16_000), cut(7, 5, 6, 0, repairMs));
            final long excludedMs = history.quorums.stream()
                    .filter(SafetyHistory.Quorum::quorate)
                    .findFirst()
                    .orElseThrow()
                    .timeMs();
            assertTrue(
                    IntStream.of(5, 6, 7)
                            .noneMatch(node -> history.quorumAt(node, excludedMs + SafetyChecker.SLACK_MS)
                                    .quorate()),
                    history::toString);
        }
    }

    /**
     * Nodes 1 and 3 wait beyond their deadline, in a majority with the restarted nodes 2 and 5. When node 4 returns, the restarted
     * nodes are a majority themselves, and no longer count.
     */
    @Test
    void shouldKeepTheSurvivorsTogetherWhenAMajorityHasRestartedAfterTheDeadline() {
        for (int restartMs = 10_400; restartMs <= 12_000; restartMs += 400) {
            assertKeeps(play(5, crash(2, 0, 9000), crash(5, 6200, 8000), crash(4, 6200, restartMs)), 1, 3);
        }
    }

    /** A third of 24 hosts restart behind the slowest supported ports, whose queues hold twelve of the longest probes. */
    @Test
    void shouldNotCongestThePortsWithProbesWhenARackReturns() {
        final List<Integer> rack =
                IntStream.rangeClosed(1, 8).map(i -> 3 * i).boxed().toList();
        final SafetyHistory history = play(
                24,
                new Fault(FaultKind.CRASH, 0, 9400, rack, List.of(), Fault.ALL_LINKS, 0),
                Fault.ofPaths(FaultKind.PORT_BYTE_RATE, Fault.paths(24, (_, _) -> true), 10_000, 15_000)
                        .during(0, 14_000));
        assertTrue(history.quorumAt(3, history.startMs() + 12_400).quorate(), history::toString);
    }
}
