package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.safety.SafetyHistory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node that is back after a pause or an outage. The token timeout is 3 s, so a member is excluded after 6.6 s. */
@ExtendWith(DisableLoggingExtension.class)
final class ReturningNodeTest {
    private static final int NODE = 3;

    private static SafetyHistory play(final int nodes, final int links, final List<Fault> faults) {
        final ClusterPlan plan = new ClusterPlan(1, nodes);
        plan.links = links;
        plan.encrypted = links > 0;
        plan.tokenMs = 3000;
        plan.tokenGrows = false;
        final SimResult result = new SafetyScenario(plan, List.of(faults)).run();
        assertNull(result.failure());
        return result.episodes().getFirst().history();
    }

    private static Fault fault(
            final FaultKind kind, final int node, final int nodes, final long startMs, final long endMs) {
        final List<Fault.Path> paths = Fault.paths(nodes, (from, to) -> from == node || to == node);
        return new Fault(kind, startMs, endMs, List.of(node), paths, Fault.ALL_LINKS, 0);
    }

    /** Pacemaker would elect itself in a ring of one, and plan to fence the others as soon as the quorum is back. */
    @ParameterizedTest
    @CsvSource({
        "3, 0, 6300",
        "3, 0, 6700",
        "3, 0, 7000",
        "3, 0, 7300",
        "5, 0, 6900",
        "5, 1, 6900",
        "3, 0, 8600",
        "3, 1, 6300",
        "3, 1, 6700",
        "3, 1, 7000",
        "3, 1, 7400",
        "3, 1, 7900",
        "3, 1, 12000",
        "3, 1, 8600",
        "3, 2, 60000",
        "5, 1, 8600"
    })
    void shouldMergeAfterAPauseWithoutARingOfItsOwn(final int nodes, final int links, final int pauseMs) {
        final SafetyHistory history = play(nodes, links, List.of(fault(FaultKind.PAUSE, NODE, nodes, 0, pauseMs)));
        assertEquals(List.of(nodes - 1, nodes), sizes(history, 1), history::toString);
        assertEquals(List.of(nodes), sizes(history, NODE), history::toString);
    }

    /** C corosync restarts its consensus timeout when a node leaves, and so keeps the paused one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldKeepAPausedNodeForLongerIfAnotherStops(final int links) {
        final SafetyHistory history = play(
                5,
                links,
                List.of(fault(FaultKind.PAUSE, NODE, 5, 0, 7800), fault(FaultKind.SHUTDOWN, 5, 5, 5700, 15_000)));
        assertTrue(
                history.views.stream()
                        .allMatch(view -> view.node() == 5 || view.members().contains(NODE)),
                history::toString);
    }

    @ParameterizedTest
    @CsvSource({"5500, 1000", "5500, 300", "4500, 500", "6000, 1500"})
    void shouldExcludeAFlappingNodeUntilItIsRepaired(final int downMs, final int upMs) {
        final int periodMs = downMs + upMs;
        final SafetyHistory history = play(
                3,
                1,
                IntStream.range(0, 8)
                        .mapToObj(i -> fault(FaultKind.CUT, NODE, 3, (long) i * periodMs, (long) i * periodMs + downMs))
                        .toList());
        for (long ms = history.startMs() + 3L * periodMs; ms < history.endMs(); ms += 100) {
            assertEquals(List.of(1, 2), history.quorumAt(1, ms).members(), history::toString);
        }
    }

    /** Node 1, which would win a tie, briefly reaches only node 3 just before it is due to be excluded. */
    @ParameterizedTest
    @CsvSource({"0, 3500, 2500", "0, 4500, 1700", "1, 3500, 2500", "1, 4500, 1700", "1, 4000, 4000"})
    void shouldNotLetAFlappingNodeDisplaceAHealthyOne(final int links, final int downMs, final int upMs) {
        final List<Fault.Path> toNode2 = Fault.paths(3, (from, to) -> from != 3 && to != 3);
        final SafetyHistory history = play(
                3,
                links,
                List.of(
                        fault(FaultKind.CUT, 1, 3, 0, downMs),
                        new Fault(FaultKind.CUT, 0, 20_000, List.of(1), toNode2, Fault.ALL_LINKS, 0),
                        fault(FaultKind.CUT, 1, 3, downMs + upMs, 20_000)));
        assertTrue(
                history.quorums.stream().allMatch(report -> report.node() == 1 || report.quorate()), history::toString);
    }

    /** The second outage comes when the link has worked for a while. */
    @ParameterizedTest
    @ValueSource(ints = {2000, 4000, 5500})
    void shouldExcludeNoNodeForAnOutageThatIsShorterThanTheTimeouts(final int downMs) {
        final SafetyHistory history = play(
                3,
                1,
                List.of(
                        fault(FaultKind.CUT, NODE, 3, 0, downMs),
                        fault(FaultKind.CUT, NODE, 3, downMs + 5000, 2L * downMs + 5000)));
        assertTrue(history.views.stream().allMatch(view -> view.members().size() == 3), history::toString);
    }

    /** The majority is back after 300 ms, and the cut begins before or while it meets the survivor. */
    @ParameterizedTest
    @ValueSource(ints = {100, 302, 500})
    void shouldEndTheQuorumOfACutOffSurvivorWithinTheTimeoutsOfARestartedMajority(final int cutMs) {
        final SafetyHistory history = play(
                3,
                1,
                List.of(
                        fault(FaultKind.CRASH, 1, 3, 0, 300),
                        fault(FaultKind.CRASH, 2, 3, 0, 300),
                        fault(FaultKind.CUT, NODE, 3, cutMs, 20_000)));
        assertFalse(history.quorumAt(NODE, history.startMs() + cutMs + 6700).quorate(), history::toString);
    }

    private static List<Integer> sizes(final SafetyHistory history, final int node) {
        return history.quorums.stream()
                .filter(report -> report.node() == node)
                .map(report -> report.members().size())
                .distinct()
                .toList();
    }
}
