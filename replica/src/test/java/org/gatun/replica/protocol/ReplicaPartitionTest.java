package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.wire.VoterSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Partitions at the moments at which voters change or states of different identities meet. */
class ReplicaPartitionTest {
    private static final int MAX_NODES = 5;
    private static final int SETTLING_TICKS = 10;

    private SimulatedGroup group;

    /** Starts replicas of which the first three vote, and commits the command 7. */
    private void start(final int nodes, final long seed) {
        group = new SimulatedGroup(new SplittableRandom(seed), 3);
        IntStream.rangeClosed(1, nodes).forEach(group::start);
        separate();
        assertNotNull(submit(1, 7).response);
    }

    /** Separates the given nodes from the rest. */
    private void separate(final Integer... nodes) {
        group.partition(partitions(nodes));
    }

    private static Map<Integer, Integer> partitions(final Integer... nodes) {
        return IntStream.rangeClosed(1, MAX_NODES)
                .boxed()
                .collect(Collectors.toMap(node -> node, node -> List.of(nodes).contains(node) ? 1 : 0));
    }

    private void settle() {
        for (int i = 0; i < SETTLING_TICKS; i++) {
            stepAll();
            group.tick();
        }
        stepAll();
    }

    private void stepAll() {
        while (group.step()) {
            continue;
        }
    }

    private void restart(final int node) {
        group.kill(node);
        group.start(node);
    }

    private ReplicaCore core(final int node) {
        return group.process(node).core;
    }

    private SubmittedCommand submit(final int node, final long command) {
        final SubmittedCommand submitted = group.process(node).submit(RecordingStateMachine.bytes(command));
        settle();
        return submitted;
    }

    /** Nodes 1 and 2 are a majority of the old voters, and the others are all of the new ones. */
    @Test
    @Tag("full")
    void shouldNeverCommitOnBothSidesOfAPartitionDuringAChangeOfVoters() {
        for (int seed = 0; seed < 600; seed++) {
            start(MAX_NODES, seed);
            core(3).requestVoters(VoterSet.of(Set.of(3, 4, 5)));
            for (int steps = seed / 4; steps > 0; steps--) {
                group.step();
            }
            group.runAlone(group.process(3 + seed % 2));
            separate(1, 2);
            final SubmittedCommand old = submit(1, 8);
            assertFalse(submit(4, 9).response != null && old.response != null, "seed=" + seed);
        }
    }

    @Test
    void shouldNeedAMajorityOfTheNewVotersDuringAChange() {
        start(MAX_NODES, 1);
        core(3).requestVoters(VoterSet.of(Set.of(3, 4, 5)));
        decideForOnly(3);
        group.hang(group.process(4));
        group.hang(group.process(5));
        assertNull(submit(1, 8).response);
        assertFalse(core(1).context.voters().isQuorum(Set.of(1, 2, 3)));
    }

    /** Nodes 4 and 5 are a majority of the new voters, and nodes 2 and 3 of the old ones. */
    @Test
    void shouldStayInTheJointConfigurationUntilItIsCommitted() {
        start(MAX_NODES, 1);
        core(4).requestVoters(VoterSet.of(Set.of(3, 4, 5)));
        decideForOnly(4, 5);
        group.partitionAtOnce(Map.of(1, 1, 2, 2, 3, 3, 4, 0, 5, 0));
        settle();
        assertEquals(Set.of(1, 2, 3), core(3).report().status().voters());
        assertEquals(Set.of(1, 2, 3, 4, 5), core(4).report().status().voters());

        separate();
        decideForOnly(1, 4, 5);
        assertEquals(4, core(4).report().status().leader().orElseThrow().nodeId());
        group.partitionAtOnce(partitions(2, 3));
        assertNotNull(submit(2, 8).response);
        assertNull(submit(4, 9).response, "both partitions commit");
        separate();
        settle();
        assertEquals(List.of(7L, 8L, 9L), group.process(4).machine.log());
    }

    /** Runs the election in progress, but delivers its decision only to its coordinator and the given nodes. */
    private void decideForOnly(final int coordinator, final int... nodes) {
        final SimulatedGroup.Process deciding = group.process(coordinator);
        group.runAlone(deciding);
        while (deciding.core.report().status().leader().isEmpty()) {
            group.running().stream().filter(other -> other != deciding).forEach(group::runAlone);
            group.runAlone(deciding);
        }
        IntStream.of(nodes).mapToObj(group::process).forEach(group::runAlone);
    }

    @Test
    void shouldKeepBothOfTwoStatesInMemoryThatHaveAQuorum() {
        start(3, 1);
        group.start(4);
        group.start(5);
        restart(3);
        separate(1, 2);
        assertNotNull(submit(1, 8).response);
        assertNotNull(submit(4, 9).response);
        separate();
        settle();
        assertTrue(core(1).report().status().description().contains("different states"));
        assertNull(submit(1, 10).response);
        assertEquals(List.of(9L), group.process(4).machine.log());
        restart(3);
        restart(4);
        restart(5);
        separate();
        settle();
        assertEquals(List.of(7L, 8L, 10L), group.process(4).machine.log());
    }

    @Test
    void shouldNotAcknowledgeACommandByItsResultInADiscardedState() throws IOException {
        start(4, 1);
        final SubmittedCommand submitted = group.process(4).submit(RecordingStateMachine.bytes(8));
        group.runAlone(group.process(4));
        group.hang(group.process(4));
        stepAll();
        group.partitionAtOnce(partitions(4));
        restart(2);
        restart(3);
        separate(4);
        settle();
        assertNull(submitted.response);
        group.process(1).recover(SimulatedGroup.emptySnapshot());
        settle();
        separate();
        settle();
        assertNull(submitted.response);
        assertInstanceOf(StateLostException.class, submitted.failure);
        assertNotNull(submit(4, 9).response);
        assertEquals(List.of(9L), group.process(4).machine.log());
    }

    /** The leader's engine crashes after each step of a commit. Node 3 has not seen the command. */
    @Test
    void shouldKeepAnAcknowledgedCommandWhenTheEngineOfTheLeaderCrashes() {
        int acknowledged = 0;
        for (int seed = 0; seed < 200; seed++) {
            start(3, seed);
            separate(3);
            settle();
            final SubmittedCommand submitted = group.process(2).submit(RecordingStateMachine.bytes(8));
            for (int steps = seed % 20; steps > 0; steps--) {
                group.step();
            }
            group.runAlone(group.process(2));
            if (submitted.response != null) {
                acknowledged++;
                group.restartEngine(group.process(1));
                separate(2);
                assertNotNull(submit(3, 9).response);
                assertEquals(List.of(7L, 8L, 9L), group.process(3).machine.log(), "seed=" + seed);
            }
        }
        assertTrue(acknowledged > 0);
    }

    /** Node 1 has missed its retirement, and with node 2 it would be a majority of the former voters. */
    @Test
    void shouldKeepARecoveredStateWhenRetiredReplicasOfTheLostOneReturn() {
        start(MAX_NODES, 1);
        separate(1);
        core(3).requestVoters(VoterSet.of(Set.of(3, 4, 5)));
        settle();
        restart(4);
        restart(5);
        separate(1, 2);
        settle();
        assertEquals(Phase.STATE_LOST, core(3).report().status().phase());
        group.process(3).recover(null);
        assertNotNull(submit(3, 8).response);
        separate();
        settle();
        assertEquals(Phase.READY, core(3).report().status().phase());
        assertEquals(List.of(7L, 8L), group.process(1).machine.log());
    }

    /** The voter count of node 3, which coordinates, dates from before nodes 4 and 5 were added. */
    @Test
    void shouldNotCreateASecondStateWhileAnyReplicaCountsMoreNodes() {
        start(3, 1);
        group.start(4, 5);
        group.start(5, 5);
        restart(3);
        separate(1, 2);
        assertNull(submit(4, 8).response);
        assertEquals(Phase.NO_QUORUM, core(3).report().status().phase());
        separate();
        settle();
        assertEquals(List.of(7L, 8L), group.process(4).machine.log());
    }

    /** Node 1 has missed the addition of nodes 4 and 5, and all the voters that it knows respond. */
    @Test
    void shouldNotReportALossWhileAddedNodesAreAbsent() {
        start(MAX_NODES, 1);
        separate(1);
        core(3).requestVoters(VoterSet.of(Set.of(1, 2, 3, 4, 5)));
        settle();
        assertNotNull(submit(4, 8).response);
        for (final int node : List.of(2, 3)) {
            group.kill(node);
            group.start(node, MAX_NODES);
        }
        separate(4, 5);
        settle();
        assertEquals(
                "of the voters [1, 2, 3], too few hold the state (nodes [1]); other nodes might, so the voter count"
                        + " requires replicas on 5 nodes; they run on nodes [1, 2, 3]",
                core(2).report().status().description());
        assertEquals(Phase.NO_QUORUM, core(2).report().status().phase());
        separate();
        assertNotNull(submit(1, 9).response);
        assertEquals(List.of(7L, 8L, 9L), group.process(1).machine.log());
    }

    /** The state begins while the clocks are fast, and its survivor lacks the last commands. */
    @Test
    void shouldNotRepeatAnIndexAfterTheClocksWereSetBackIfAReplicaSurvives() {
        final long errorUs = TimeUnit.HOURS.toMicros(1);
        group = new SimulatedGroup(new SplittableRandom(1), 3);
        group.stepWallClocks(errorUs);
        IntStream.rangeClosed(1, 3).forEach(group::start);
        separate();
        submit(1, 7);
        group.stepWallClocks(-errorUs);
        separate(3);
        submit(1, 8);
        submit(1, 9);
        final long lastIndex = indexOf(submit(1, 10));
        restart(1);
        restart(2);
        separate();
        settle();
        group.process(3).recover(null);
        assertTrue(indexOf(submit(3, 11)) > lastIndex);
        assertEquals(List.of(7L, 11L), group.process(3).machine.log());
    }

    /** Only node 3 has its command, at an index that the others then use for another. */
    @Test
    void shouldNotAcknowledgeASurvivorsCommandWithAnIndexOfTheLostState() {
        start(3, 1);
        final SubmittedCommand stranded = group.process(3).submit(RecordingStateMachine.bytes(8));
        group.runAlone(group.process(3));
        group.partitionAtOnce(partitions(3));
        assertNotNull(submit(1, 9).response);
        assertEquals(List.of(7L, 9L), group.process(1).machine.log());
        restart(1);
        restart(2);
        group.process(3).recover(null);
        separate();
        assertNotNull(submit(3, 10).response);
        assertEquals(List.of(7L, 8L, 10L), group.process(3).machine.log());
        assertNull(stranded.response);
        assertInstanceOf(StateLostException.class, stranded.failure);
    }

    private static long indexOf(final SubmittedCommand applied) {
        return ByteBuffer.wrap(applied.response).getLong(Long.BYTES);
    }
}
