package org.gatun.replica.protocol;

import static org.gatun.replica.port.ReplicaHost.Worker.APPLIER;
import static org.gatun.replica.port.ReplicaHost.Worker.SNAPSHOT;
import static org.gatun.replica.port.ReplicaHost.Worker.STORAGE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.protocol.SimulatedGroup.Process;
import org.gatun.replica.wire.VoterSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the ticks for which a hung process, state machine or disk delays the other replicas. */
class ReplicaStallTest extends ScriptedGroupTest {
    @Test
    void shouldNotWaitForTheStateMachineOrTheDiskOfTheLeader() {
        startDurable(3);
        final Process leader = group.process(leader(1));
        leader.hang(APPLIER);
        leader.hang(STORAGE);
        assertEquals(0, ticksToCommit(leader.member.nodeId() % 3 + 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWithdrawWhileTheBacklogIsTooLargeAndThenCatchUp(final boolean isDisk) {
        maxBacklogBytes = 3000;
        start(3, isDisk);
        final Process slow = group.process(leader(1));
        slow.setHung(APPLIER, !isDisk);
        slow.setHung(STORAGE, isDisk);
        for (int i = 0; i < 100; i++) {
            ticksToCommit(slow.member.nodeId() % 3 + 1);
            tick(1);
        }
        assertTrue(
                slow.core.context.applier.backlogCommands() < 30, "lag=" + slow.core.context.applier.backlogCommands());
        assertEquals(Phase.CATCHING_UP, slow.core.report().status().phase());
        slow.resume(APPLIER);
        slow.resume(STORAGE);
        ticksToCommit(slow.member.nodeId());
        assertEquals(lastCommand, slow.machine.log().size());
    }

    @Test
    void shouldContinueAfterAllReplicasHaveWithdrawnForTheirDisks() {
        maxBacklogBytes = 1500;
        startDurable(3);
        tick(3);
        group.running().forEach(process -> process.hang(STORAGE));
        IntStream.range(0, 12).forEach(_ -> submit(1));
        tick(1);
        assertEquals(Phase.CATCHING_UP, group.process(1).status().phase());
        group.running().forEach(process -> process.resume(STORAGE));
        ticksToCommit(1);
        assertComplete(1);
    }

    /** Each write takes half of the stall bound, which is longer than an election waits for a promise. */
    @Test
    void shouldRecordANewDirectoryOnASlowDisk() {
        startDurable(3);
        group.kill(3);
        group.replaceDisk(3, new SimulatedDisk());
        group.startReplacement(3);
        final Process slow = group.process(3);
        group.afterDelivery(_ -> slow.hang(STORAGE));
        separate();
        for (int i = 0; i < 100; i++) {
            tick(ReplicaContext.TICKS_PER_STALL_BOUND / 2);
            slow.resume(STORAGE);
        }
        assertEquals(Phase.READY, slow.status().phase(), "elections=" + slow.core.context.promised());
    }

    @Test
    void shouldNotAcknowledgeBeforeAMajorityHasSynced() {
        startDurable(3);
        assertEquals(1, leader(1));
        group.process(1).hang(STORAGE);
        group.process(2).hang(STORAGE);
        final SubmittedCommand submitted = submit(3);
        assertNull(submitted.response);
        assertTrue(group.process(3).core.report().describeDelay().contains("votes of nodes [1, 2]"));
        group.process(2).resume(STORAGE);
        stepAll();
        assertNotNull(submitted.response);
    }

    @Test
    void shouldNotElectBeforeAMajorityHasSyncedItsPromises() {
        startDurable(3);
        group.process(1).hang(STORAGE);
        group.process(2).hang(STORAGE);
        separate();
        stepAll();
        assertTrue(group.process(3).core.report().status().leader().isEmpty());
    }

    @Test
    void shouldNotJoinAnEpochAfterPromisingALaterOne() {
        startDurable(3);
        group.kill(1);
        group.kill(2);
        for (int i = 0; i < 3; i++) {
            separate();
            stepAll();
        }
        restart(1, 2);
        group.hang(group.process(3));
        ticksToCommit(1);
        group.runAlone(group.process(3));
        assertEquals(Phase.ELECTING, group.process(3).status().phase());
        group.resume();
        ticksToCommit(3);
    }

    @Test
    void shouldNotReplaceAReceivedSnapshotWithAnOlderOneOfItsOwn() {
        startDurable(3);
        group.process(3).hang(APPLIER);
        commit(1, 20);
        separate(3);
        commit(1, 60);
        separate();
        stepAll();
        group.process(3).resume(APPLIER);
        stepAll();
        group.kill(3);
        group.start(3);
        separate();
        ticksToCommit(3);
        assertEquals(group.process(1).machine.log(), group.process(3).machine.log());
    }

    @Test
    void shouldRefuseALogWithAHole() {
        startDurable(3);
        ticksToCommit(1);
        tick(1);
        final SimulatedDisk disk = group.process(1).disk;
        group.kill(1);
        disk.loseFirstEntry();
        assertThrows(UncheckedIOException.class, () -> group.start(1));
    }

    @Test
    void shouldPackTheCommandsThatWaitForAMessageInFlight() {
        startInMemory(3);
        final List<SubmittedCommand> burst = IntStream.range(0, 100)
                .mapToObj(i -> group.process(2).submit(RecordingStateMachine.bytes(++lastCommand)))
                .toList();
        int steps = 0;
        while (group.step()) {
            steps++;
        }
        assertTrue(burst.stream().allMatch(submitted -> submitted.response != null));
        assertTrue(steps < 2 * burst.size(), "steps=" + steps);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRecoverOnlyOnceWhileTheStateMachineIsSlow(final boolean fromSnapshot) throws IOException {
        startInMemory(3);
        restart(2, 3);
        tick(MAX_TICKS);
        final Process survivor = group.process(1);
        assertEquals(Phase.STATE_LOST, survivor.core.report().status().phase());
        survivor.hang(APPLIER);
        survivor.recover(fromSnapshot ? SimulatedGroup.emptySnapshot() : null);
        stepAll();
        final long stateId = survivor.core.report().status().stateId();
        group.afterDelivery(process ->
                assertNotEquals(Phase.STATE_LOST, process.core.report().status().phase()));
        tick(100);
        assertEquals(stateId, survivor.core.report().status().stateId());
    }

    @Test
    void shouldKeepTheDiskSmall() {
        startDurable(3);
        for (int i = 0; i < 500; i++) {
            ticksToCommit(1);
        }
        assertTrue(
                group.process(1).disk.size() < 100,
                "keys=" + group.process(1).disk.size());
    }

    @Test
    void shouldNameTheNodeThatAChangeOfVotersWaitsFor() {
        startInMemory(3);
        final String cause = group.process(1).core.report().describeDelay(VoterSet.of(Set.of(1, 2, 9)));
        assertEquals("no replica has the state on nodes [9]", cause);
        assertFalse(group.process(1).core.report().describeDelay().contains("ready"));
    }

    @ParameterizedTest
    @CsvSource({"3,false", "3,true", "5,false", "15,true"})
    void shouldNotWaitForAHungMinority(final int nodes, final boolean isDurable) {
        start(nodes, isDurable);
        IntStream.rangeClosed(1, nodes / 2).forEach(node -> group.hang(group.process(node)));
        assertEquals(0, ticksToCommit(nodes));
    }

    @ParameterizedTest
    @CsvSource({"3,false", "3,true", "5,false", "15,true"})
    void shouldReplaceAHungCoordinatorWithinTheBoundEachTime(final int nodes, final boolean isDurable) {
        start(nodes, isDurable);
        // The election must also wait for this one.
        group.addNonReplicaMember(nodes + 1);
        for (int round = 0; round < 5; round++) {
            separate();
            group.runAlone(group.process(1));
            IntStream.rangeClosed(1, nodes / 2).forEach(node -> group.hang(group.process(node)));
            assertNotEquals(0, ticksToCommit(nodes));
            group.resume();
            tick(MAX_TICKS);
        }
    }

    /** One multicast, and a vote from each other replica to the submitter alone. */
    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "1, false", "2, false"})
    void shouldCommitWithOneMulticastAndOneWrite(final int node, final boolean isDurable) {
        start(3, isDurable);
        tick(3);
        final Process idle = group.process(3);
        final int multicasts = idle.deliveries();
        final int idleDatagrams = idle.datagramCount;
        final int votes = group.process(node).datagramCount;
        final int writes = isDurable ? idle.disk.commits() : 0;

        assertNotNull(submit(node).response);
        assertEquals(multicasts + 1, idle.deliveries());
        assertEquals(votes + 2, group.process(node).datagramCount);
        assertEquals(idleDatagrams, idle.datagramCount);
        assertEquals(isDurable ? writes + 1 : 0, isDurable ? idle.disk.commits() : 0);
    }

    @Test
    void shouldRepairLostVotesAtTheNextTick() {
        startDurable(3);
        group.setDatagramFaults(1);
        assertEquals(1, ticksToCommit(2));
        assertEquals(List.of(1L, 2L), group.process(3).machine.log());
    }

    @Test
    void shouldWriteNothingForARead() {
        startDurable(3);
        tick(3);
        final List<Integer> writes =
                group.running().stream().map(one -> one.disk.commits()).toList();
        final SubmittedCommand read = group.process(2).submit(null);
        tick(3);
        assertEquals(List.of(1L), read.queryResult);
        assertEquals(
                writes, group.running().stream().map(one -> one.disk.commits()).toList());
    }

    /** Node 1 has not yet learnt that the others have left its epoch. */
    @Test
    void shouldNotAnswerAReadWithoutAMajority() {
        startInMemory(3);
        final SubmittedCommand read = group.process(1).submit(null);
        final SubmittedCommand local = group.process(1).core.readLocally(new SubmittedCommand(null, () -> "stale"));
        group.runAlone(group.process(1));
        assertNull(read.response);
        assertEquals("stale", local.queryResult);
    }

    /** The votes for the command arrive after the read has begun, and say nothing about that time. */
    @Test
    void shouldNotAnswerAReadWithAnEarlierCommit() {
        startInMemory(3);
        final SubmittedCommand command = group.process(1).submit(RecordingStateMachine.bytes(2));
        group.runAlone(group.process(1));
        group.runAlone(group.process(2));
        final SubmittedCommand read = group.process(1).submit(null);
        group.runAlone(group.process(1));
        assertNotNull(command.response);
        assertNull(read.response);
    }

    @Test
    void shouldAnswerALocalReadWhileTheStateIsLost() {
        startInMemory(3);
        final Process survivor = group.process(1);
        survivor.hang(APPLIER);
        final SubmittedCommand read = survivor.core.readLocally(new SubmittedCommand(null, survivor.machine::log));
        restart(2, 3);
        assertNotNull(submit(1).failure);
        survivor.resume(APPLIER);
        stepAll();
        assertEquals(List.of(1L), read.queryResult);
    }

    @Test
    void shouldVoteWhileASnapshotIsBeingStored() {
        startDurable(3);
        separate(3);
        group.running().forEach(process -> process.hang(SNAPSHOT));
        IntStream.range(0, 100).forEach(i -> assertEquals(0, ticksToCommit(1)));
        assertEquals(1, group.process(2).machine.snapshots);
    }

    @Test
    void shouldContinueAfterACopyOfAnOversizedCommandIsRefusedLate() {
        startInMemory(3);
        group.process(1).hang(APPLIER);
        final SubmittedCommand tooLong = group.process(1).submit(new byte[SimulatedGroup.TOO_LONG]);
        stepAll();
        group.process(1).core.submissions.refuse(tooLong.number, tooLong.failure);
        group.process(1).resume(APPLIER);
        ticksToCommit(1);
        assertEquals(CsError.TOO_BIG, tooLong.failure.error());
    }
}
