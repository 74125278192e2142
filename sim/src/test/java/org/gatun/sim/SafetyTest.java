package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.run.SafetyScenario;
import org.gatun.sim.run.SimResult;
import org.gatun.sim.safety.Invariant;
import org.gatun.sim.safety.SafetyChecker;
import org.gatun.sim.safety.SafetyHistory;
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
 *
 * <p>A seed selects 2 to 7 nodes and their configuration. Some nodes are stand-ins for C corosync: Gatun without
 * extensions and with libknet's pings. They share Gatun's code, so only {@code bin/chaos compare} shows what C corosync
 * does. Each episode starts from a stable ring, injects a few overlapping faults, and waits for a ring of all nodes.
 * Later episodes add attackers, engine changes, host resets, late clients, and restarts or reloads under lasting
 * conditions such as a slow port.
 *
 * <p>Order, uniform delivery and the fencing deadline are always checked. The other rules apply on the networks that
 * {@link org.gatun.sim.safety.Envelope} supports. {@link org.gatun.sim.network.WireMonitor} checks the encryption, and
 * {@link org.gatun.sim.run.ReloadScenario} lists the rules of {@code --reloads}.
 *
 * <p>{@link SafetyChecker} applies the following rules. {@code token}, {@code consensus}, {@code token_retransmit} and
 * {@code hold} are the timers of these names, and bounds with {@code hold} have 250 ms of slack. In all rings:
 *
 * <ul>
 *   <li><b>Fencing order:</b> after a clean split, an excluded node gives up quorum within
 *       {@code hold + token_retransmit} of the survivors' view.
 *   <li><b>Fencing deadline:</b> a Gatun node that a partition leaves in a minority has no quorum
 *       {@code token + 2 * consensus} after its last token, under any other faults.
 *   <li><b>Short outage:</b> faults that end within {@code token - token_retransmit}, a cut of one of several links,
 *       and reloads evict no node. With a C member, libknet's links must also have time to return.
 *   <li><b>No forgery:</b> forged datagrams cause no view in an encrypted ring.
 *   <li><b>No replay:</b> datagrams that are replayed between Gatun nodes cause no view.
 *   <li><b>Sessions persist:</b> the loss of all handshake frames causes no view in a running ring.
 *   <li><b>Bounded join:</b> under lasting conditions, each partition has one ring within
 *       {@code 2 * (token + consensus)} of the last restart. With a C member and many restarted nodes, the bound is one
 *       {@code consensus} for each.
 *   <li><b>Harmless reload:</b> under lasting conditions, reloads cause no view and delay no message by more than
 *       {@code token}. With a C member, this is not checked under loss.
 *   <li><b>No false duplicate:</b> no node is excluded as a duplicate, or reported as one except under replay.
 * </ul>
 *
 * <p>In rings of Gatun nodes only:
 *
 * <ul>
 *   <li><b>Fencing order:</b> after a fault other than a clean split, the bound is
 *       {@code hold + token_retransmit + 2 * consensus}.
 *   <li><b>No bystanders:</b> while a majority reach each other, the nodes that reach all others stay together. They
 *       stay quorate, unless a member that their ring needs stops, or a quorum device chooses it after its restart.
 *   <li><b>Most votes:</b> under a lasting cut, the possible ring with the most votes forms and is quorate.
 *   <li><b>Bounded stall:</b> one faulty node or link delays the others' messages by at most
 *       {@code token + consensus + hold}.
 *   <li><b>Views settle:</b> such a fault causes at most two views for each outage, or eight if it is partial. A total
 *       fault causes none after {@code 2 * (token + consensus)}.
 *   <li><b>Fast failover:</b> with default settings, survivors with a quorum of their own report the new ring within
 *       100 ms of a kill.
 *   <li><b>Harmless exit:</b> other survivors keep their quorum for {@code token}, or until a restart.
 *   <li><b>Harmless reset:</b> if nodes only stop and restart, the others stay together. They keep their quorum if a
 *       majority runs, or is back within {@code token}.
 * </ul>
 *
 * <p>Joins are not timed while a thread runs less than four times in {@code token}, or with a C member under delay.
 * Stalls are not bounded while a member loses more than 3 %. Once it is excluded, the others may wait for a quorum
 * device until it has left the ring itself, up to {@code sync_timeout}. With a C member, neither joins nor stalls are
 * bounded behind a queue that cannot hold one multicast.
 */
@ExtendWith(DisableLoggingExtension.class)
final class SafetyTest {
    private static final long FIXED_SEEDS = 5;
    private static final long COVERAGE_SEEDS = 30;

    private static final boolean ENCRYPTED = true;
    private static final boolean PLAINTEXT = false;
    private static final boolean BUSY = true;
    private static final boolean NOT_BUSY = false;

    /** Returns a plan of three Gatun nodes with one vote each and default timeouts, in passive link mode. */
    private static ClusterPlan threeNodes(
            final long seed, final int links, final boolean encrypted, final boolean busy) {
        final ClusterPlan plan = new ClusterPlan(seed, 3);
        plan.links = links;
        plan.encrypted = encrypted;
        plan.busy = busy;
        return plan;
    }

    /** Plays one episode. */
    private static SimResult play(final ClusterPlan plan, final List<Fault> faults) {
        return new SafetyScenario(plan, List.of(faults)).run();
    }

    /** Plays one episode on three nodes, at whose beginning node 1 sends long messages. */
    private static SimResult playInBulk(final int messages, final List<Fault> faults) {
        return new SafetyScenario(threeNodes(3, 1, PLAINTEXT, NOT_BUSY), List.of(faults))
                .runWith(cluster -> cluster.host(1).clients.sendBulk(messages, 900_000));
    }

    /** Returns a fault on all links from the other two nodes to one node. */
    private static Fault inboundFault(
            final int node, final FaultKind kind, final int level, final long startMs, final long endMs) {
        final List<Fault.Path> paths =
                otherNodes(node).map(other -> new Fault.Path(other, node)).toList();
        return new Fault(kind, startMs, endMs, List.of(node), paths, Fault.ALL_LINKS, level);
    }

    /** Returns a fault on all links from one node to the other two. */
    private static Fault outboundFault(
            final int node, final FaultKind kind, final int level, final long startMs, final long endMs) {
        final List<Fault.Path> paths =
                otherNodes(node).map(other -> new Fault.Path(node, other)).toList();
        return new Fault(kind, startMs, endMs, List.of(node), paths, Fault.ALL_LINKS, level);
    }

    private static Stream<Integer> otherNodes(final int node) {
        return Stream.of(1, 2, 3).filter(other -> other != node);
    }

    /** Asserts that a run of one episode has kept all invariants, and returns its history. */
    private static SafetyHistory checkedHistory(final SimResult result) {
        assertNull(result.failure());
        return result.episodes().getFirst().history();
    }

    private static SimResult forge(final boolean encrypted) {
        return play(
                threeNodes(1, 1, encrypted, NOT_BUSY),
                List.of(new Fault(FaultKind.FORGERY, 0, 1000, List.of(), List.of(), Fault.ALL_LINKS, 0)));
    }

    private static SimSummary runSeeds(final long seeds) {
        return SimRunner.safety(null, System.out)
                .run(1, seeds, System.nanoTime(), Runtime.getRuntime().availableProcessors());
    }

    @Test
    void shouldKeepAllInvariantsForFixedSeeds() {
        assertEquals(List.of(), runSeeds(FIXED_SEEDS).failed);
    }

    @Test
    @Tag("full")
    void shouldExerciseAllInvariantsAndFaults() {
        final SimSummary summary = runSeeds(COVERAGE_SEEDS);
        assertEquals(List.of(), summary.failed);
        assertTrue(summary.partialDeliveries > 0, "no partition separated the receivers of a message");
        for (final Invariant invariant : Invariant.values()) {
            assertTrue(summary.exercised(invariant) > 0, () -> "never exercised: " + invariant);
        }
        for (final FaultKind kind : EnumSet.complementOf(EnumSet.copyOf(SimulationTest.KINDS))) {
            assertTrue(summary.injected(kind) > 0, () -> "never injected: " + kind);
        }
    }

    /** All nodes rekey every second, so node 3 has just been sent a key when C corosync replaces it. */
    @Test
    void shouldRekeyOnTimeAfterAPeerHasReturnedToCCorosync() {
        final ClusterPlan plan = IntStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> threeNodes(seed, 1, ENCRYPTED, NOT_BUSY))
                .filter(any -> !any.requiresSessions()
                        && IntStream.rangeClosed(1, 3).allMatch(node -> any.rekeyIntervalS(node) == 1))
                .findFirst()
                .orElseThrow();
        checkedHistory(
                play(plan, List.of(Fault.ofNode(FaultKind.ENGINE_CHANGE, 3, 0).during(0, 10))));
    }

    /**
     * The short last fragment of each message overtakes the others, and the token too, so that hundreds of retransmissions
     * begin before the first message can be complete. The stand-in does not split its messages.
     */
    @Test
    void shouldNotStallWhileShortFragmentsOvertakeLongOnes() {
        final ClusterPlan plan = threeNodes(1, 1, ENCRYPTED, NOT_BUSY);
        plan.engines = List.of(ClusterPlan.Engine.GATUN, ClusterPlan.Engine.C_STAND_IN, ClusterPlan.Engine.GATUN);
        final Fault delay = Fault.ofPaths(FaultKind.LONG_PACKET_DELAY, Fault.paths(3, (from, _) -> from == 2), 433, 229)
                .during(0, 12_000);
        final SafetyHistory history = checkedHistory(new SafetyScenario(plan, List.of(List.of(delay)))
                .runWith(cluster -> cluster.at(cluster.nowNs() + 1, () -> {
                    cluster.host(2).clients.sendBulk(12, 4050);
                    cluster.at(cluster.nowNs() + 20_000_000, cluster.host(1).clients::submitNow);
                })));
        assertTrue(history.longestStallMs() < 4 * delay.level(), history.longestStallMs() + " ms");
    }

    /** The episode of a safety run in which overtaking fragments stalled the ring for longer than the token timeout. */
    @Test
    void shouldNotStallAtReloadsWhileLongPacketsOfACMemberAreLate() {
        final ClusterPlan plan = new ClusterPlan(1_798_881_654, 7);
        plan.engines = IntStream.rangeClosed(1, 7)
                .mapToObj(id -> id <= 3 || id == 6 ? ClusterPlan.Engine.GATUN : ClusterPlan.Engine.C_STAND_IN)
                .toList();
        plan.links = 1;
        plan.encrypted = true;
        plan.steadyWriters = true;
        final List<Fault> faults = new ArrayList<>();
        faults.add(Fault.ofPaths(FaultKind.LONG_PACKET_DELAY, Fault.paths(7, (from, _) -> from == 5), 433, 229)
                .during(0, 42_760));
        for (final int ms : List.of(1510, 15_260, 29_010)) {
            faults.add(Fault.ofPaths(FaultKind.RELOAD, List.of(), 0, 0).during(ms, ms + 6250));
        }
        final long stallMs = checkedHistory(play(plan, faults)).longestStallMs();
        assertTrue(stallMs < 4 * 433, stallMs + " ms");
    }

    /** The first reload adds a second link, and the second one would remove it while the first link is down. */
    @Test
    void shouldRepeatAReloadThatWasRefusedWhileTheRemainingLinkWasDown() {
        final ClusterPlan plan = new ClusterPlan(1, 2);
        plan.links = 1;
        final List<Fault> faults = List.of(
                Fault.ofPaths(FaultKind.RELOAD, List.of(), 0, 0).during(0, 3000),
                new Fault(FaultKind.CUT, 6000, 18_000, List.of(), Fault.paths(2, (_, _) -> true), 0, 0),
                Fault.ofPaths(FaultKind.RELOAD, List.of(), 0, 0).during(15_000, 18_000));
        assertEquals(List.of(), checkedHistory(play(plan, faults)).views);
    }

    /** The token is not held when the outage begins, so the timeouts end 22 s later. */
    @ParameterizedTest
    @CsvSource({"2, 1, false, 17500", "2, 1, true, 21000", "2, 2, true, 20000", "3, 1, true, 19000"})
    void shouldKeepAMemberWhoseNetworkIsBackBeforeTheTimeouts(
            final int nodes, final int links, final boolean encrypted, final int outageMs) {
        final ClusterPlan plan = new ClusterPlan(1, nodes);
        plan.twoNode = nodes == 2;
        plan.links = links;
        plan.encrypted = encrypted;
        plan.tokenMs = 10_000;
        plan.tokenGrows = false;
        final Fault cut = Fault.ofPaths(FaultKind.CUT, Fault.paths(nodes, (from, to) -> from == 2 || to == 2), 0, 0)
                .during(5, 5 + outageMs);
        final SafetyHistory history = checkedHistory(new SafetyScenario(plan, List.of(List.of(cut)))
                .runWith(cluster -> cluster.host(1).clients.submitNow()));
        assertTrue(history.views.stream().allMatch(view -> view.members().size() == nodes), history::toString);
        assertTrue(history.views.getLast().timeMs() - history.endMs() < plan.tokenMs / 10, history::toString);
    }

    /** Each synchronisation takes longer than the interval between two reloads. */
    @Test
    void shouldRetryAReloadDuringASynchronisation() {
        final List<Fault> faults =
                List.of(inboundFault(1, FaultKind.DELAY, 100, 0, 5000), inboundFault(3, FaultKind.KILL, 0, 0, 5000));
        checkedHistory(new SafetyScenario(threeNodes(1, 1, PLAINTEXT, NOT_BUSY), List.of(faults)).runWith(cluster -> {
            for (long ms = 0; ms < 3000; ms += 200) {
                cluster.at(cluster.nowNs() + ms * 1_000_000, cluster.host(1).clients::requestReload);
            }
        }));
    }

    /**
     * The resumed node reports timeouts for both others, from the probes that have waited for it. Those two have stopped
     * probing, and so rate each other as silent for one round trip.
     */
    @Test
    void shouldKeepTheSurvivorsQuorateWhenAnEvictedNodeResumes() {
        final List<Fault> faults = List.of(
                Fault.ofNode(FaultKind.PAUSE, 3, 0).during(8000, 28_000),
                Fault.ofPaths(FaultKind.DELAY, Fault.paths(3, (_, _) -> true), 2, 0)
                        .during(0, 32_000));
        for (int seed = 1; seed <= 30; seed++) {
            final SafetyHistory history = checkedHistory(play(new ClusterPlan(seed, 3), faults));
            assertTrue(
                    history.quorums.stream().allMatch(quorum -> quorum.quorate() || quorum.node() == 3),
                    history::toString);
        }
    }

    /**
     * Node 1 resumes while link 2-3 is dead, so a ring of all cannot form. If that has lasted, node 3 is outside, and the
     * majority interrupts the ring that node 1 forms with it.
     */
    @ParameterizedTest
    @ValueSource(ints = {4000, 7500})
    void shouldGiveUpTheQuorumSoonAfterAPauseIfTheMergeFails(final int cutMs) {
        final List<Fault> faults = List.of(
                Fault.ofPaths(FaultKind.DELAY, Fault.paths(5, (_, _) -> true), 2, 0)
                        .during(0, 12_000),
                Fault.ofNode(FaultKind.PAUSE, 1, 0).during(1000, 8000),
                Fault.ofPaths(FaultKind.CUT, Fault.paths(5, (from, to) -> from * to == 6), 0, 0)
                        .during(cutMs, 12_000));
        for (int seed = 1; seed <= 20; seed++) {
            final ClusterPlan plan = new ClusterPlan(seed, 5);
            plan.tokenMs = 1000;
            plan.tokenGrows = false;
            final SafetyHistory history = checkedHistory(play(plan, faults));
            // The consensus timeout, and the time to form a ring.
            final long limitMs = history.startMs() + 8000 + 1200 + 50;
            final SafetyHistory.Quorum last = history.quorumAt(1, limitMs);
            final boolean hasMerged =
                    last.ringSeq() > history.initial.getFirst().ringSeq();
            assertTrue(!last.quorate() || hasMerged, history::toString);
        }
    }

    /** Node 1 resumes and cannot merge with the majority. It proposes a ring with node 3, which is outside too, and then fails. */
    @ParameterizedTest
    @ValueSource(ints = {8100, 8300, 8500})
    void shouldNotKeepTheQuorumOfAnEvictedNodeWhileItFormsAMinority(final int failureMs) {
        final List<Fault> faults = List.of(
                Fault.ofNode(FaultKind.PAUSE, 1, 0).during(1000, 8000),
                Fault.ofPaths(FaultKind.CUT, Fault.paths(5, (from, to) -> from * to == 6 || from * to == 2), 0, 0)
                        .during(4000, 12_000),
                Fault.ofNode(FaultKind.PAUSE, 3, 0).during(failureMs, 12_000));
        final ClusterPlan plan = new ClusterPlan(1, 5);
        plan.tokenMs = 1000;
        plan.tokenGrows = false;
        final SafetyHistory history = checkedHistory(play(plan, faults));
        // Half of the consensus timeout, which the fencing deadline would allow.
        assertFalse(history.quorumAt(1, history.startMs() + 7000 + 600).quorate(), history::toString);
    }

    /** If the links were still being rated at the timeout, the choice could change, and both ends would yield. */
    @Test
    void shouldExcludeOnlyOneEndOfADeadLinkOnASlowNetwork() {
        final List<Fault> faults = List.of(
                Fault.ofPaths(FaultKind.DELAY, Fault.paths(3, (_, _) -> true), 220, 0)
                        .during(0, 40_000),
                Fault.ofPaths(FaultKind.CUT, Fault.paths(3, (from, to) -> from + to == 3), 0, 0)
                        .during(4000, 40_000));
        for (int seed = 1; seed <= 10; seed++) {
            final SafetyHistory history = checkedHistory(play(new ClusterPlan(seed, 3), faults));
            assertTrue(
                    history.quorums.stream().allMatch(quorum -> quorum.quorate() || quorum.node() != 3),
                    history::toString);
        }
    }

    /** Node 1 receives nothing from node 3, which has more votes and is killed 50 ms before node 1 would yield. */
    @Test
    void shouldAdvertiseAnExitToANodeThatIsAboutToYieldToTheExitedOne() {
        final Fault cut = Fault.ofPaths(FaultKind.CUT, List.of(new Fault.Path(3, 1)), 0, 0)
                .during(0, 12_000);
        for (int seed = 1; seed <= 10; seed++) {
            final ClusterPlan plan = new ClusterPlan(seed, 3);
            plan.votes = List.of(1, 3, 3);
            final SafetyHistory reference = checkedHistory(play(plan, List.of(cut)));
            final long yieldMs = reference.views.getFirst().timeMs() - reference.startMs();
            final Fault kill = Fault.ofNode(FaultKind.KILL, 3, 0).during(yieldMs - 50, 12_000);
            final SafetyHistory history = checkedHistory(play(plan, List.of(cut, kill)));
            assertEquals(List.of(1, 2), history.views.getFirst().members(), history::toString);
        }
    }

    /** Long packets are lost, so the merged ring cannot synchronise, and may seem to wait for the device. */
    @Test
    void shouldGiveUpTheQuorumAfterAnEvictionByTheDeviceIfTheMergeStalls() {
        final ClusterPlan plan = new ClusterPlan(1, 2);
        plan.device = true;
        plan.tokenMs = 1000;
        checkedHistory(play(
                plan,
                List.of(
                        Fault.ofNode(FaultKind.PAUSE, 2, 0).during(0, 7000),
                        Fault.ofPaths(FaultKind.MTU_BLACK_HOLE, Fault.paths(2, (_, _) -> true), 740, 0)
                                .during(3000, 20_000))));
    }

    /** The merge is cut, and the device decides only when node 1 has reported a ring too, token + consensus later. */
    @Test
    void shouldNotWaitForTheDeviceToReportAnEviction() {
        final ClusterPlan plan = new ClusterPlan(1085, 2);
        plan.device = true;
        final List<Fault.Path> paths = Fault.paths(2, (_, _) -> true);
        final SafetyHistory history = checkedHistory(play(
                plan,
                List.of(
                        Fault.ofNode(FaultKind.PAUSE, 2, 0).during(0, 10_700),
                        Fault.ofPaths(FaultKind.DELAY, paths, 150, 0).during(0, 28_000),
                        Fault.ofPaths(FaultKind.CUT, paths, 0, 0).during(13_250, 15_600))));
        // One consensus timeout after the commit token.
        assertFalse(history.quorumAt(2, history.startMs() + 16_000).quorate(), history::toString);
    }

    /**
     * Nodes 3 and 4 withdraw during a merge, and the others miss that. The device decides only after the others have
     * formed a ring without them.
     */
    @Test
    void shouldNotMakeTheOthersWaitForANodeThatWaitsForTheDevice() {
        final ClusterPlan plan = new ClusterPlan(1, 4);
        plan.device = true;
        final List<Fault> faults = List.of(
                Fault.ofNode(FaultKind.PAUSE, 3, 0).during(0, 20_000),
                Fault.ofNode(FaultKind.PAUSE, 4, 0).during(0, 20_000),
                Fault.ofPaths(FaultKind.DELAY, Fault.paths(4, (_, _) -> true), 2, 0)
                        .during(0, 40_000));
        final SafetyHistory reference = checkedHistory(play(plan, faults));
        final long mergeMs = reference.views.getLast().timeMs() - reference.startMs();
        for (long cutMs = mergeMs + 10; cutMs < mergeMs + 100; cutMs += 10) {
            final Fault cut = Fault.ofPaths(FaultKind.CUT, Fault.paths(4, (from, to) -> from > 2 != to > 2), 0, 0)
                    .during(cutMs, cutMs + 7000);
            checkedHistory(
                    play(plan, Stream.concat(faults.stream(), Stream.of(cut)).toList()));
        }
    }

    /** Node 2 reads the first new key, and node 1 only the second. */
    @Test
    void shouldKeepTheRingWhenMembersLoadDifferentKeys() {
        final ClusterPlan plan = new ClusterPlan(1, 2);
        plan.links = 1;
        plan.encrypted = true;
        final SafetyHistory history = checkedHistory(play(
                plan,
                List.of(
                        Fault.ofNode(FaultKind.SLOW_THREADS, 1, 4000).during(0, 20_000),
                        Fault.ofNode(FaultKind.SLOW_THREADS, 2, 2000).during(0, 2000),
                        Fault.ofNode(FaultKind.SLOW_THREADS, 2, 16_000).during(2500, 20_000),
                        Fault.ofPaths(FaultKind.KEY_CHANGE, List.of(), 0, 0).during(1000, 1500),
                        Fault.ofPaths(FaultKind.KEY_CHANGE, List.of(), 0, 0).during(3000, 3500))));
        assertEquals(List.of(), history.views, history::toString);
    }

    /**
     * Path 3-1 is cut while node 1 returns, so the ring of all never reports its quorum. The deadline of the ring of nodes 2
     * and 3 then passes while nodes 1 and 2 form a majority.
     */
    @ParameterizedTest
    @ValueSource(ints = {1800, 1900, 2000, 2100, 2200})
    void shouldCountAReturningNodeTowardsTheMajorityAtTheDeadline(final int cutMs) {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        plan.tokenMs = 1000;
        plan.tokenGrows = false;
        final SafetyHistory history = checkedHistory(play(
                plan,
                List.of(
                        Fault.ofPaths(FaultKind.DELAY, Fault.paths(3, (_, _) -> true), 30, 0)
                                .during(0, 10_000),
                        Fault.ofNode(FaultKind.KILL, 1, 0).during(500, 1400),
                        Fault.ofPaths(FaultKind.CUT, List.of(new Fault.Path(3, 1)), 0, 0)
                                .during(cutMs, 7000))));
        assertTrue(
                history.quorums.stream().allMatch(quorum -> quorum.quorate() || quorum.node() != 2), history::toString);
    }

    /** Node 3 leaves, and a rotation of the other four takes 40 ms. */
    @ParameterizedTest
    @CsvSource({"GATUN, 10", "C_STAND_IN, 18"})
    void shouldReportANewRingAfterFewerRotationsThanCCorosync(final ClusterPlan.Engine engine, final int rotations) {
        final Fault delay = Fault.ofPaths(FaultKind.DELAY, Fault.paths(5, (_, _) -> true), 10, 0);
        final Fault shutdown = Fault.ofNode(FaultKind.SHUTDOWN, 3, 0);
        final SafetyHistory history = checkedHistory(
                play(new ClusterPlan(1, 5).with(engine), List.of(delay.during(0, 9000), shutdown.during(3000, 9000))));
        final long reportedMs = history.quorums.stream()
                .filter(quorum -> quorum.members().size() == 4)
                .mapToLong(SafetyHistory.Quorum::timeMs)
                .max()
                .orElseThrow();
        assertEquals(rotations, (reportedMs - history.startMs() - 3000) / 40.0, 0.5, history::toString);
    }

    /**
     * The socket of node 1 is full when libknet's pings announce the restart, and the new sequence numbers are lower.
     * The ring must form before the next periodic ping, which would reveal the restart too.
     */
    @Test
    void shouldAcceptTheFramesOfACNodeThatRestartedDuringAPause() {
        // The seeds vary the phase of the pings.
        for (long seed = 1; seed <= 5; seed++) {
            final ClusterPlan plan = new ClusterPlan(seed, 2);
            plan.engines = List.of(ClusterPlan.Engine.GATUN, ClusterPlan.Engine.C_STAND_IN);
            plan.links = 1;
            plan.tokenMs = 1000;
            final SafetyHistory history = checkedHistory(play(
                    plan,
                    List.of(
                            Fault.ofNode(FaultKind.PAUSE, 1, 0).during(20_000, 30_000),
                            Fault.ofPaths(FaultKind.CUT, List.of(new Fault.Path(2, 1)), 0, 0)
                                    .during(21_000, 29_999),
                            Fault.ofNode(FaultKind.KILL, 2, 0).during(22_000, 23_000))));
            final SafetyHistory.Quorum last = history.quorums.getLast();
            assertEquals(2, last.members().size(), history::toString);
            assertTrue(last.timeMs() < history.endMs() + 200, history::toString);
        }
    }

    /** The link passes pings, and so stays in use, like one that the successor has just removed from its configuration. */
    @Test
    void shouldKeepTheRingIfOnlyTheLinkInUseLosesTheToken() {
        final Fault fault =
                new Fault(FaultKind.MTU_BLACK_HOLE, 0, 10_000, List.of(3), List.of(new Fault.Path(3, 1)), 0, 100);
        final SafetyHistory history = checkedHistory(play(threeNodes(1, 2, ENCRYPTED, NOT_BUSY), List.of(fault)));
        assertEquals(List.of(), history.views);
    }

    /** The device polls as soon as the engine resumes, and its timeout must count from then. */
    @Test
    void shouldKeepTheVoteOfTheQuorumDeviceAfterAPause() {
        final ClusterPlan plan = new ClusterPlan(1, 2);
        plan.device = true;
        checkedHistory(play(
                plan,
                List.of(
                        new Fault(FaultKind.SHUTDOWN, 0, 20_000, List.of(1), List.of(), Fault.ALL_LINKS, 0),
                        new Fault(FaultKind.PAUSE, 5500, 12_000, List.of(2), List.of(), Fault.ALL_LINKS, 0))));
    }

    /** Node 1 has three of five votes. Its engine is killed, and restarts after two seconds. */
    @Test
    void shouldKeepTheQuorumWhileTheNodeWithMostVotesRestarts() {
        final ClusterPlan plan = threeNodes(1, 1, ENCRYPTED, BUSY);
        plan.votes = List.of(3, 1, 1);
        final SafetyHistory history = checkedHistory(
                play(plan, List.of(Fault.ofNode(FaultKind.KILL, 1, 0).during(0, 2000))));
        assertTrue(
                history.quorums.stream().allMatch(quorum -> quorum.quorate() || quorum.node() == 1), history::toString);
    }

    /** Shows that the forgeries are well-formed and are rejected only because the attacker has no key. */
    @Test
    void shouldLetForgerChangeMembershipOnlyWithoutEncryption() {
        assertNull(forge(/* encrypted= */ true).failure());
        final SimResult clear = forge(/* encrypted= */ false);
        assertTrue(
                clear.episodes().stream()
                        .anyMatch(episode -> episode.violations().containsKey(Invariant.NO_FORGERY)),
                clear::failure);
    }

    /** Node 3's port on one of two links is impaired for 20 s. The plan decides which link is preferred. */
    @ParameterizedTest
    @CsvSource({"LOSS, 40", "DELAY, 300", "MTU_BLACK_HOLE, 600"})
    void shouldKeepRingAndLatencyWhenOneOfTwoLinksDegrades(final FaultKind kind, final int level) {
        final List<Fault.Path> paths =
                List.of(new Fault.Path(1, 3), new Fault.Path(2, 3), new Fault.Path(3, 1), new Fault.Path(3, 2));
        for (final int link : new int[] {0, 1}) {
            final SimResult result = play(
                    threeNodes(3, 2, PLAINTEXT, BUSY),
                    List.of(new Fault(kind, 0, 20_000, List.of(3), paths, link, level)));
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

    /**
     * With its links kept up by the timeout backoff, node 3 would receive joins and wait for a commit token. A token hold
     * at the time of the fault also delays it, as it does C corosync, so the best of several runs counts.
     */
    @Test
    void shouldLoseQuorumOnTimeWhenOwnFirewallBlocksOutputInMixedRing() {
        assertTrue(IntStream.rangeClosed(1, 10).anyMatch(seed -> {
            final ClusterPlan plan = threeNodes(seed, 1, PLAINTEXT, BUSY);
            plan.engines =
                    List.of(ClusterPlan.Engine.C_STAND_IN, ClusterPlan.Engine.C_STAND_IN, ClusterPlan.Engine.GATUN);
            plan.tokenMs = 1000;
            final SafetyHistory history =
                    checkedHistory(play(plan, List.of(outboundFault(3, FaultKind.REJECT_OUTPUT, 0, 0, 20_000))));
            final long excludedMs = history.quorums.stream()
                    .filter(quorum -> quorum.quorate() && !quorum.members().contains(3))
                    .findFirst()
                    .orElseThrow()
                    .timeMs();
            return !history.quorumAt(3, excludedMs + 100).quorate();
        }));
    }

    /** Nodes 1 and 2 are cut off, and agree again and again on a ring whose commit token returns too late. */
    @ParameterizedTest
    @EnumSource(names = {"GATUN", "C_STAND_IN"})
    void shouldLoseQuorumAtTheDeadlineWhenAMinorityCannotFormARing(final ClusterPlan.Engine third) {
        final ClusterPlan plan = threeNodes(1, 0, PLAINTEXT, BUSY);
        plan.engines = List.of(ClusterPlan.Engine.GATUN, ClusterPlan.Engine.GATUN, third);
        plan.votes = List.of(1, 1, 3);
        final List<Fault.Path> slow = List.of(new Fault.Path(1, 2), new Fault.Path(2, 1));
        final List<Fault.Path> cut =
                List.of(new Fault.Path(1, 3), new Fault.Path(2, 3), new Fault.Path(3, 1), new Fault.Path(3, 2));
        final SimResult result = play(
                plan,
                List.of(
                        new Fault(FaultKind.CUT, 0, 40_000, List.of(3), cut, Fault.ALL_LINKS, 0),
                        new Fault(FaultKind.DELAY, 0, 40_000, List.of(1, 2), slow, Fault.ALL_LINKS, 2000)));
        assertNull(result.failure());
        assertTrue(result.episodes().getFirst().exercised().contains(Invariant.FENCING_DEADLINE));
    }

    /** Retransmit requests lengthen the token, so a token that carries many of them does not pass either. */
    @Test
    void shouldKeepRingWhenOneNodeReceivesOnlyShortPackets() {
        final SafetyHistory history = checkedHistory(play(
                threeNodes(3, 1, PLAINTEXT, BUSY), List.of(inboundFault(1, FaultKind.MTU_BLACK_HOLE, 300, 0, 10_000))));
        assertEquals(List.of(), history.views, history::toString);
    }

    /** The queue in front of node 3 becomes shorter than a frame while node 1 is sending whole frames. */
    @ParameterizedTest
    @ValueSource(ints = {30, 45, 60, 75})
    void shouldDeliverLongFramesThroughAQueueThatHasBecomeTooShort(final int afterMs) {
        final SafetyHistory history = checkedHistory(playInBulk(
                1,
                List.of(
                        inboundFault(1, FaultKind.DELAY, 10, 0, 200),
                        inboundFault(3, FaultKind.LINE_RATE, 100_000, afterMs, 30_000))));
        assertEquals(List.of(), history.views, history::toString);
        assertTrue(
                history.stalls.stream().allMatch(stall -> stall.endMs() - stall.startMs() < 3000), history::toString);
    }

    /** Node 1 is the sole bulk sender behind short queues, so it paces its visits when the fault begins. */
    @ParameterizedTest
    @CsvSource({"KILL, 1", "KILL, 2", "PAUSE, 1", "PAUSE, 3", "SHUTDOWN, 1", "LOSS, 2"})
    void shouldKeepAllInvariantsWhenAFaultInterruptsPacing(final FaultKind kind, final int node) {
        final List<Fault> path = List.of(
                outboundFault(1, FaultKind.DELAY, 2, -1, 20_000),
                outboundFault(1, FaultKind.LINE_RATE, 100_000, -1, 20_000));
        final int faultMs = playAndSamplePacing(path).nextSetBit(1000) + 1;
        assertTrue(faultMs > 0, "node 1 does not pace");
        final List<Fault> faults = new ArrayList<>(path);
        faults.add(inboundFault(node, kind, 20, faultMs, 12_000));
        assertTrue(playAndSamplePacing(faults).get(faultMs - 1), "node 1 did not pace just before the fault");
    }

    /** Plays faults while node 1 sends in bulk, and returns the milliseconds at which it paces. */
    private static BitSet playAndSamplePacing(final List<Fault> faults) {
        final BitSet pacing = new BitSet();
        checkedHistory(new SafetyScenario(threeNodes(3, 1, PLAINTEXT, NOT_BUSY), List.of(faults)).runWith(cluster -> {
            cluster.host(1).clients.sendBulk(20, 900_000);
            IntStream.range(0, 2000)
                    .forEach(ms -> cluster.at(
                            cluster.nowNs() + ms * 1_000_000L,
                            () -> pacing.set(
                                    ms,
                                    cluster.host(1).runs()
                                            && cluster.host(1).ring().isPacing())));
        }));
        return pacing;
    }

    /** A rate limit delays the reload until its node is alone, which then switches to the new key by itself. */
    @Test
    void shouldMergeOnceAKeyChangeIsRepeatedOnTheSideThatMissedIt() {
        assertNull(SafetyScenario.of(SafetyScenario.planOf(1799143881958L))
                .run(Set.of(11, 12, 13)::contains)
                .failure());
    }

    /** With a token timeout of 1650 ms, the link to a C node returns 1774 ms after an outage of 1257 ms. */
    @Test
    void shouldNotExpectLibknetsLinksSoonerThanTheyReturn() {
        assertNull(
                SafetyScenario.of(SafetyScenario.planOf(1799149560094L)).run().failure());
    }

    /** Under 90 % loss, node 1 forms a ring of its own 7.7 s before node 2, for which the arbiter waits. */
    @Test
    void shouldNotExpectDeliveriesWhileTheQuorumDeviceAwaitsALossyNode() {
        assertNull(SafetyScenario.of(SafetyScenario.planOf(1799406889873L))
                .run(Set.of(0)::contains)
                .failure());
    }

    @Test
    void shouldRepeatRunOfSeed() {
        final ClusterPlan plan = threeNodes(2, 2, ENCRYPTED, NOT_BUSY);
        final SimCluster first = SafetyScenario.of(plan).run().cluster();
        final SimCluster second = SafetyScenario.of(plan).run().cluster();
        assertEquals(first.nowNs(), second.nowNs());
        for (final FaultKind kind : FaultKind.values()) {
            assertEquals(first.affected(kind), second.affected(kind), kind::toString);
        }
        assertEquals(first.trafficKeys(), second.trafficKeys());
    }
}
