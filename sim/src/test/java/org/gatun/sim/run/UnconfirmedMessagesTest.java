package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.safety.SafetyChecker;
import org.gatun.sim.safety.SafetyHistory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what follows a ring that ends with unconfirmed writes: after host resets, and on an evicted node. */
@ExtendWith(DisableLoggingExtension.class)
final class UnconfirmedMessagesTest {
    private static final long MS = 1_000_000;
    private static final int FAULT_MS = 2000;
    private static final int RESUME_MS = 30_000;

    /** Plays one episode, in which all nodes write one message after another around {@link #FAULT_MS}. */
    private static SimResult play(final ClusterPlan plan, final List<Fault> faults) {
        return new SafetyScenario(plan, List.of(faults))
                .runWith(cluster -> cluster.hosts()
                        .forEach(host -> cluster.at(
                                cluster.nowNs() + (FAULT_MS - 5) * MS, () -> host.clients.sendBulk(100, 50))));
    }

    private static SafetyHistory checkedHistory(final SimResult result) {
        assertNull(result.failure());
        return result.episodes().getFirst().history();
    }

    private static Fault fault(
            final ClusterPlan plan, final FaultKind kind, final int node, final long startMs, final long endMs) {
        final List<Fault.Path> paths = Fault.paths(plan.nodes(), (from, to) -> from == node || to == node);
        return new Fault(kind, startMs, endMs, List.of(node), paths, Fault.ALL_LINKS, 0);
    }

    /** Each letter is a node: healthy, reset, down for maintenance, dead, or starting when the others fail. */
    @ParameterizedTest
    @CsvSource({
        "hr, false",
        "hr, true",
        "rh, true",
        "hrm, false",
        "rhm, false",
        "hrr, false",
        "hhrm, false",
        "rhhm, true",
        "hhrr, false",
        "hrrm, false",
        "hhrmm, false",
        "hhrrr, false",
        "hhrrrrd, false",
        "hrrrd, false",
        "hds, false",
        "hhdsm, false"
    })
    void shouldKeepHealthyNodesTogetherAndQuorate(final String roles, final boolean hasTieBreaker) {
        final ClusterPlan plan = new ClusterPlan(1, roles.length());
        plan.autoTieBreaker = hasTieBreaker;
        final List<Fault> faults = new ArrayList<>();
        final List<Integer> healthy = new ArrayList<>();
        for (int node = 1; node <= plan.nodes(); node++) {
            final int startMs = FAULT_MS + 1000 + 100 * node;
            switch (roles.charAt(node - 1)) {
                case 'r' -> faults.add(fault(plan, FaultKind.CRASH, node, FAULT_MS, startMs));
                case 'd' -> faults.add(fault(plan, FaultKind.CRASH, node, FAULT_MS, RESUME_MS));
                case 'm' -> faults.add(fault(plan, FaultKind.SHUTDOWN, node, 0, RESUME_MS));
                case 's' -> faults.add(fault(plan, FaultKind.SHUTDOWN, node, 0, startMs));
                default -> healthy.add(node);
            }
        }
        final SafetyHistory history = checkedHistory(play(plan, faults));
        assertTrue(
                history.quorums.stream()
                        .filter(report -> healthy.contains(report.node()))
                        .allMatch(report -> report.quorate() && report.members().containsAll(healthy)),
                history::toString);
        assertTrue(healthy.stream().noneMatch(history.applicationLosses::containsKey), history::toString);
    }

    /**
     * Two hosts of a bare quorum are reset. The second returns long after the first, at any phase of the probes, which are
     * 210 ms apart. The token timeout is 5.6 s.
     */
    @ParameterizedTest
    @ValueSource(ints = {5300, 5330, 5360, 5390, 5420, 5450, 5480})
    void shouldGiveEachRestartedMemberTimeToMerge(final int downMs) {
        final ClusterPlan plan = new ClusterPlan(1, 6);
        plan.links = 1;
        plan.encrypted = true;

        checkedHistory(play(
                plan,
                List.of(
                        fault(plan, FaultKind.SHUTDOWN, 1, 0, 10_000),
                        fault(plan, FaultKind.SHUTDOWN, 2, 0, 10_000),
                        fault(plan, FaultKind.CRASH, 5, FAULT_MS, FAULT_MS + 100),
                        fault(plan, FaultKind.CRASH, 3, FAULT_MS, FAULT_MS + downMs))));
    }

    /** A bare quorum loses a second host so late that its timeout would end after the fencing deadline. */
    @ParameterizedTest
    @ValueSource(ints = {7500, 11_000})
    void shouldKeepAMinorityTogetherAtItsFencingDeadline(final int laterMs) {
        final ClusterPlan plan = new ClusterPlan(1, 6);

        checkedHistory(play(
                plan,
                List.of(
                        fault(plan, FaultKind.SHUTDOWN, 4, 0, RESUME_MS + 2000),
                        fault(plan, FaultKind.SHUTDOWN, 6, 0, RESUME_MS + 2000),
                        fault(plan, FaultKind.CRASH, 1, FAULT_MS, RESUME_MS),
                        fault(plan, FaultKind.CRASH, 3, FAULT_MS + laterMs, RESUME_MS))));
    }

    /** Node 3 is quorate as soon as it starts. The writers must learn of that, but no membership need change for it. */
    @Test
    void shouldKeepHealthyNodesTogetherIfARestartedNodeIsQuorateFirst() {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        plan.votes = List.of(1, 1, 3);
        final SafetyHistory history = checkedHistory(play(
                plan,
                List.of(
                        fault(plan, FaultKind.CRASH, 3, FAULT_MS, FAULT_MS + 500),
                        fault(plan, FaultKind.CUT, 3, FAULT_MS, FAULT_MS + 1000))));
        assertTrue(
                history.views.stream()
                        .allMatch(view -> view.node() == 3 || view.members().size() == 3),
                history::toString);
        assertEquals(Set.of(1, 2), history.applicationLosses.keySet());
    }

    /** Node 3 returns with a quorum of its own when the others have begun to probe, so they learn of their eviction. */
    @ParameterizedTest
    @ValueSource(ints = {4000, 5000, 6000, 7000})
    void shouldKeepEvictedNodesTogether(final int cutMs) {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        plan.votes = List.of(1, 1, 3);
        final SafetyHistory history = checkedHistory(play(
                plan,
                List.of(
                        fault(plan, FaultKind.CRASH, 3, FAULT_MS, FAULT_MS + 3000),
                        fault(plan, FaultKind.CUT, 3, FAULT_MS, FAULT_MS + cutMs))));
        assertTrue(
                history.views.stream()
                        .allMatch(view -> view.node() == 3 || view.members().containsAll(List.of(1, 2))),
                history::toString);
    }

    /** Returns the faults of a node that is cut off, paused and evicted, and whose clients resume after its engine. */
    private static List<Fault> lateClient(final ClusterPlan plan, final int lateMs, final boolean readsQuorumFirst) {
        // The node's packets are lost first, so that its last write reaches no other node.
        final List<Fault.Path> outbound = Fault.paths(plan.nodes(), (from, _) -> from == 2);
        return List.of(
                new Fault(FaultKind.CUT, FAULT_MS - 1, FAULT_MS + 1, List.of(2), outbound, Fault.ALL_LINKS, 0),
                fault(plan, FaultKind.CUT, 2, FAULT_MS, RESUME_MS - 1),
                fault(plan, FaultKind.PAUSE, 2, FAULT_MS + 300, RESUME_MS),
                Fault.ofNode(FaultKind.LATE_CLIENT, 2, readsQuorumFirst ? 0 : 1)
                        .during(FAULT_MS + 300, RESUME_MS + lateMs));
    }

    @ParameterizedTest
    @CsvSource({"3, 0, true", "3, 2000, true", "3, 2000, false", "3, 15000, true", "5, 2000, true", "5, 9000, false"})
    void shouldMergeAtOnceAndLoseNoWriteOfALateClient(
            final int nodes, final int lateMs, final boolean readsQuorumFirst) {
        final ClusterPlan plan = new ClusterPlan(1, nodes);
        final SafetyChecker.Settings settings = SafetyRun.describe(plan);
        final SafetyHistory history = checkedHistory(play(plan, lateClient(plan, lateMs, readsQuorumFirst)));
        assertEquals(Set.of(2), history.applicationLosses.keySet(), history::toString);
        assertTrue(
                history.quorumAt(2, history.endMs() - lateMs + settings.tokenMs())
                        .quorate(),
                history::toString);
    }

    /** The engine waits for each of the two connections only so long, and then closes them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNoWriteOfAHungClient(final boolean readsQuorumFirst) {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        final int lateMs = 3 * SafetyRun.describe(plan).exclusionMs();
        assertNull(play(plan, lateClient(plan, lateMs, readsQuorumFirst)).failure());
    }
}
