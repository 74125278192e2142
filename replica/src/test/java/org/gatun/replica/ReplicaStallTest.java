package org.gatun.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.PartitionPolicy;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.replica.SimulatedGroup.Process;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the ticks for which a hung process, state machine or disk delays the other replicas. */
class ReplicaStallTest {
    /** The tick in progress when a command is submitted counts, and one is left for the messages. */
    private static final int MAX_TICKS = ReplicaCore.TICKS_PER_STALL_BOUND - 2;

    private static final int MAX_BACKLOG_BYTES = 3000;

    private SimulatedGroup group;
    private long lastCommand;
    private long seed;

    private void start(final int nodes, final boolean isDurable) {
        start(PartitionPolicy.majority(nodes), isDurable);
    }

    private void start(final PartitionPolicy policy, final boolean isDurable) {
        start(policy, policy.voterCount(), isDurable);
    }

    private void start(final PartitionPolicy policy, final int nodes, final boolean isDurable) {
        group = new SimulatedGroup(new SplittableRandom(nodes + seed), policy);
        group.setMaxBacklogBytes(MAX_BACKLOG_BYTES);
        if (isDurable) {
            group.setDurable();
        }
        IntStream.rangeClosed(1, nodes).forEach(group::start);
        separate();
        assertEquals(0, ticksToCommit(1));
    }

    private void separate(final Integer... nodes) {
        group.partition(IntStream.rangeClosed(1, 20)
                .boxed()
                .collect(Collectors.toMap(node -> node, node -> List.of(nodes).contains(node) ? 1 : 0)));
    }

    private void tick(final int count) {
        for (int i = 0; i < count; i++) {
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

    private SubmittedCommand submit(final int node) {
        final SubmittedCommand submitted = group.process(node).submit(RecordingStateMachine.bytes(++lastCommand));
        stepAll();
        return submitted;
    }

    private int ticksToCommit(final int node) {
        final SubmittedCommand submitted = submit(node);
        int ticks = 0;
        for (; submitted.response == null; ticks++) {
            assertTrue(ticks < MAX_TICKS, group.process(node).core.describeDelay());
            tick(1);
        }
        return ticks;
    }

    /** Commits a command that throws everywhere, while all state machines hang. */
    private void commitException() {
        group.running().forEach(process -> process.isApplierHung = true);
        group.process(1).submit(RecordingStateMachine.bytes(RecordingStateMachine.THROWING));
        stepAll();
    }

    /** Makes node 1, the leader, accept an entry that reaches no other node, and isolates it. */
    private void lengthenLogOfNode1() {
        group.process(1).submit(null);
        group.runAlone(group.process(1));
        group.setLossRate(1);
        group.partition(Map.of(1, 1, 2, 2, 3, 3));
        group.setLossRate(0);
    }

    /** Restarts processes, and connects all running ones. Their state machines no longer hang. */
    private void restart(final Integer... nodes) {
        for (final int node : nodes) {
            group.kill(node);
            group.start(node);
        }
        group.running().forEach(process -> process.isApplierHung = false);
        separate();
    }

    private int leader(final int askedNode) {
        return group.process(askedNode).core.status().leader().orElseThrow().nodeId();
    }

    @ParameterizedTest
    @CsvSource({"3,false", "3,true", "5,false", "15,true"})
    void shouldReplaceHungLeadersWithinTheBoundEachTime(final int nodes, final boolean isDurable) {
        start(nodes, isDurable);
        // The election must also wait for this one.
        group.addNonReplicaMember(nodes + 1);
        separate();
        for (int round = 0; round < 5; round++) {
            ticksToCommit(1);
            final int leader = leader(1);
            IntStream.range(0, nodes / 2).forEach(i -> group.hang(group.process(1 + (leader - 1 + i) % nodes)));
            assertNotEquals(0, ticksToCommit(1 + (leader - 1 + nodes / 2) % nodes));
            group.resume();
            stepAll();
        }
    }

    /** The hung replicas would win the next merge, and the command would be lost. */
    @Test
    void shouldNotTreatAShortHangAsAPartitionIfThePolicyNeedsNoMajority() {
        start(PartitionPolicy.allowAll(), 3, false);
        assertEquals(1, leader(3));
        group.hang(group.process(1));
        group.hang(group.process(2));
        final SubmittedCommand submitted = submit(3);
        tick(3 * ReplicaCore.TICKS_PER_STALL_BOUND);
        assertNull(submitted.response);
        tick(ReplicaCore.TICKS_PER_STALL_BOUND);
        assertNotNull(submitted.response);
    }

    @Test
    void shouldReplaceAHungLeaderWhileTheOthersWorkOffABacklog() {
        start(3, true);
        final List<Process> followers = List.of(group.process(2), group.process(3));
        followers.forEach(follower -> follower.isApplierHung = true);
        IntStream.range(0, MAX_TICKS).forEach(i -> ticksToCommit(1));
        group.hang(group.process(1));
        submit(2);
        for (int i = 0; i < MAX_TICKS; i++) {
            followers.forEach(Process::runApplierTask);
            tick(1);
        }
        assertNotEquals(1, leader(2));
    }

    @Test
    void shouldNotWaitForTheStateMachineOrTheDiskOfTheLeader() {
        start(3, true);
        final Process leader = group.process(leader(1));
        leader.isApplierHung = true;
        leader.isDiskHung = true;
        assertEquals(0, ticksToCommit(leader.member.nodeId() % 3 + 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWithdrawWhileTheBacklogIsTooLargeAndThenCatchUp(final boolean isDisk) {
        start(3, isDisk);
        final Process slow = group.process(leader(1));
        slow.isApplierHung = !isDisk;
        slow.isDiskHung = isDisk;
        for (int i = 0; i < 100; i++) {
            ticksToCommit(slow.member.nodeId() % 3 + 1);
            tick(1);
        }
        assertTrue(slow.core.lag() < 30, "lag=" + slow.core.lag());
        assertEquals(Phase.CATCHING_UP, slow.core.status().phase());
        slow.isApplierHung = false;
        slow.isDiskHung = false;
        ticksToCommit(slow.member.nodeId());
        assertEquals(lastCommand, slow.machine.log().size());
    }

    @Test
    void shouldNotAcknowledgeBeforeAMajorityHasSynced() {
        start(3, true);
        assertEquals(1, leader(1));
        group.process(1).isDiskHung = true;
        group.process(2).isDiskHung = true;
        final SubmittedCommand submitted = submit(3);
        assertNull(submitted.response);
        assertTrue(group.process(3).core.describeDelay().contains("votes of nodes [1, 2]"));
        group.process(2).isDiskHung = false;
        stepAll();
        assertNotNull(submitted.response);
    }

    @Test
    void shouldNotElectBeforeAMajorityHasSyncedItsPromises() {
        start(3, true);
        group.process(1).isDiskHung = true;
        group.process(2).isDiskHung = true;
        separate();
        stepAll();
        assertTrue(group.process(3).core.status().leader().isEmpty());
    }

    @Test
    void shouldNotReplaceAReceivedSnapshotWithAnOlderOneOfItsOwn() {
        start(3, true);
        group.process(3).isApplierHung = true;
        IntStream.range(0, 20).forEach(i -> ticksToCommit(1));
        separate(3);
        ticksToCommit(1);
        separate();
        stepAll();
        group.process(3).isApplierHung = false;
        stepAll();
        group.kill(3);
        group.start(3);
        separate();
        ticksToCommit(3);
        assertEquals(group.process(1).machine.log(), group.process(3).machine.log());
    }

    @Test
    void shouldRefuseALogWithAHole() {
        start(3, true);
        ticksToCommit(1);
        tick(1);
        final SimulatedDisk disk = group.process(1).disk;
        group.kill(1);
        disk.loseFirstEntry();
        assertThrows(UncheckedIOException.class, () -> group.start(1));
    }

    @Test
    void shouldStopIfTheReplayThrowsForAnAcknowledgedCommand() {
        start(3, true);
        tick(1);
        group.kill(1);
        group.start(1);
        group.process(1).machine.throwing = lastCommand;
        assertThrows(IllegalStateException.class, this::stepAll);
    }

    @Test
    void shouldNotPassOnAStateInWhichAnAcknowledgedCommandThrew() {
        start(3, true);
        separate(3);
        group.process(1).machine.throwing = lastCommand + 1;
        group.process(1).isApplierHung = true;
        ticksToCommit(2);
        group.kill(2);
        group.process(1).isApplierHung = false;
        separate();
        final SubmittedCommand submitted = submit(3);
        tick(100);
        assertNull(submitted.response);
        group.start(2);
        group.process(2).isApplierHung = true;
        separate();
        tick(100);
        assertNull(submitted.response);
        group.process(2).isApplierHung = false;
        try {
            tick(200);
        } catch (final IllegalStateException e) {
            // Node 1 stops, unless it has been sent a snapshot first.
            group.kill(1);
            separate();
        }
        ticksToCommit(3);
        assertEquals(List.of(1L, 2L, 3L, 4L), group.process(3).machine.log());
    }

    @Test
    void shouldCatchUpFromAnotherReplicaWhenTheLeaderHasABacklog() {
        start(3, false);
        group.process(1).isApplierHung = true;
        group.kill(3);
        group.start(3);
        separate();
        ticksToCommit(3);
    }

    /** The command unless it is the leader's, the proposal, and the votes. In memory, the proposal is one of them. */
    @ParameterizedTest
    @CsvSource({"1, true, 4", "2, true, 5", "1, false, 3", "2, false, 4"})
    void shouldAttachACommandOfTheLeaderToItsProposal(final int node, final boolean isDurable, final int messages) {
        start(3, isDurable);
        assertEquals(1, leader(1));
        final int before = group.process(3).deliveries();

        assertNotNull(submit(node).response);
        assertEquals(messages, group.process(3).deliveries() - before);
    }

    @Test
    void shouldNotProposeEachCommandWhileTheDisksAreWriting() {
        start(3, true);
        group.running().forEach(process -> process.isDiskHung = true);
        submit(2);
        final int before = group.process(3).deliveries();
        final SubmittedCommand later = submit(3);
        assertEquals(1, group.process(3).deliveries() - before);

        group.running().forEach(process -> process.isDiskHung = false);
        stepAll();
        assertNotNull(later.response);
    }

    @Test
    void shouldLeaveNoGapIfACopyOfAnOversizedCommandIsRefusedLate() {
        start(3, false);
        group.process(1).isApplierHung = true;
        final SubmittedCommand tooLong = group.process(1).submit(new byte[SimulatedGroup.TOO_LONG]);
        stepAll();
        final SubmissionTracker submissions = group.process(1).core.submissions;

        submissions.reject(tooLong.number, tooLong.failure);
        group.process(1).runApplierTask();

        assertEquals(List.of(), submissions.inFlight());
    }

    @Test
    void shouldPackTheCommandsThatWaitForAMessageInFlight() {
        start(3, false);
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

    /** Both restarted replicas want a new state, so each report of the loss starts two elections in a row. */
    @Test
    void shouldKeepReportingAnUnconfirmableExceptionWhenElectionsOverlap() {
        start(3, false);
        group.process(1).core.requestVoters(VoterSet.majorityOf(Set.of(1, 2)));
        stepAll();
        commitException();
        restart(2, 3);
        tick(MAX_TICKS);

        group.running()
                .forEach(process ->
                        assertEquals(Phase.STATE_LOST, process.core.status().phase()));
    }

    @Test
    void shouldLetTheApplicationDecideIfNoReplicaIsLeftToConfirmAnException() {
        start(2, false);
        commitException();
        restart(2);
        tick(MAX_TICKS);
        assertEquals(Phase.STATE_LOST, group.process(2).core.status().phase());
        group.process(2).core.recover(null);
        ticksToCommit(2);
        assertEquals(List.of(1L, 2L), group.process(2).machine.log());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRecoverOnlyOnceWhileTheStateMachineIsSlow(final boolean fromSnapshot) throws IOException {
        start(2, false);
        commitException();
        restart(2);
        tick(MAX_TICKS);
        final Process survivor = group.process(1);
        assertEquals(Phase.STATE_LOST, survivor.core.status().phase());
        survivor.isApplierHung = true;
        survivor.core.recover(fromSnapshot ? SimulatedGroup.emptySnapshot() : null);
        stepAll();
        final long stateId = survivor.core.status().stateId();
        group.afterDelivery(process ->
                assertNotEquals(Phase.STATE_LOST, process.core.status().phase()));
        tick(100);
        assertEquals(stateId, survivor.core.status().stateId());
    }

    @Test
    void shouldContinueWithoutAMajorityPolicyIfNoReplicaIsLeftToConfirmAnException() {
        start(new PartitionPolicy(2, 4, PartitionPolicy.majority(4).mergePriority()), false);
        commitException();
        restart(2, 3, 4);
        ticksToCommit(2);
        assertEquals(List.of(1L, 2L), group.process(2).machine.log());
    }

    @Test
    void shouldNotReportALossWhileAReplicaWithAShorterLogCanConfirmAnException() {
        start(3, true);
        commitException();
        group.process(2).isApplierHung = false;
        group.process(3).isApplierHung = false;
        stepAll();
        lengthenLogOfNode1();
        group.kill(1);
        group.start(1);
        stepAll();
        group.replaceDisk(3);
        restart(3);
        ticksToCommit(2);
        assertEquals(List.of(1L, 2L), group.process(2).machine.log());
    }

    @Test
    void shouldNotExpectAConfirmationFromAReplicaBecauseItsSnapshotOnceFailed() {
        start(3, false);
        group.process(2).machine.setSnapshotFails(true);
        group.kill(3);
        group.start(3);
        separate(1);
        stepAll();
        separate();
        ticksToCommit(3);
        separate(2);
        ticksToCommit(3);
        commitException();
        restart(3);
        tick(MAX_TICKS);
        assertEquals(Phase.STATE_LOST, group.process(3).core.status().phase());
    }

    /** Node 2 has stored the command that throws, but not that it is committed. */
    @Test
    void shouldConfirmAnExceptionWhenABareMajorityRestartsWithLogsOfDifferentLengths() {
        start(3, true);
        group.kill(3);
        separate();
        stepAll();
        commitException();
        lengthenLogOfNode1();
        restart(1, 2);
        ticksToCommit(2);
        assertEquals(List.of(1L, 2L), group.process(2).machine.log());
    }

    /** Node 2 has stored the command that throws, but neither its commit nor the next command. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldConfirmAnExceptionByAReplicaThatLacksLaterCommands(final boolean hasNewDisk) {
        start(3, true);
        commitException();
        group.kill(2);
        submit(1);
        group.kill(3);
        if (hasNewDisk) {
            group.replaceDisk(3);
            group.start(3);
        }
        restart(2);
        ticksToCommit(2);
        assertEquals(List.of(1L, 2L, 3L), group.process(2).machine.log());
    }

    @Test
    void shouldStopADivergedReplicaThatLagsBehindAnUnconfirmedOne() {
        start(3, false);
        group.process(2).machine.diverging = lastCommand + 1;
        group.process(2).isApplierHung = true;
        ticksToCommit(1);
        separate(2);
        stepAll();
        commitException();
        restart(3);
        tick(MAX_TICKS);
        assertTrue(group.process(2).hasCrashed());
    }

    @RepeatedTest(10)
    void shouldNotReportALossWhileASlowReplicaBesideANewOneCanConfirmAnException(final RepetitionInfo repetition) {
        seed = repetition.getCurrentRepetition();
        start(3, false);
        separate(3);
        stepAll();
        commitException();
        lengthenLogOfNode1();
        group.startSecond(2, 12);
        restart(3);
        group.process(2).isApplierHung = true;
        group.afterDelivery(process ->
                assertNotEquals(Phase.STATE_LOST, process.core.status().phase()));
        tick(100);
        group.process(2).isApplierHung = false;
        tick(100);
        ticksToCommit(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotCommitOtherEntriesThanACheckNames(final boolean differsOnlyAsANoOp) {
        final LogEntry accepted = new LogEntry(7, 1, 1, RecordingStateMachine.bytes(1));
        final LogEntry committed =
                differsOnlyAsANoOp ? new LogEntry(7, 1, 1, null) : new LogEntry(8, 1, 1, accepted.command());
        start(3, false);
        final ReplicatedLog log = new ReplicatedLog(
                new ApplierQueue(
                        new RecordingStateMachine(),
                        group.process(1),
                        group.process(1).core.submissions,
                        SimulatedGroup.TEMPORARY,
                        () -> {}),
                LogStore.NONE);
        log.accept(List.of(accepted));
        assertFalse(log.commitIfAccepted(LogPrefix.EMPTY.plus(committed)));
        assertFalse(log.commitIfAccepted(LogPrefix.EMPTY.plus(accepted).plus(committed)));
        assertEquals(LogPrefix.EMPTY, log.committed());
        assertTrue(log.commitIfAccepted(LogPrefix.EMPTY.plus(accepted)));
    }

    @Test
    void shouldConfirmExceptionsInQuickSuccessionWithoutATick() {
        start(3, false);
        IntStream.range(0, 50).forEach(i -> {
            group.process(1).submit(RecordingStateMachine.bytes(RecordingStateMachine.THROWING));
            IntStream.range(0, 5).forEach(step -> group.step());
        });
        assertEquals(0, ticksToCommit(1));
    }

    @Test
    void shouldIgnoreACheckInAnotherFormat() {
        start(3, false);
        final ByteBuffer check = ReplicaMessages.allocate(ReplicaMessages.FAILURE_CHECK, Epoch.NONE, 1);
        group.process(1)
                .core
                .message(
                        group.process(2).member,
                        check.put((byte) (LogPosition.FORMAT - 1)).flip());
        assertEquals(0, ticksToCommit(1));
    }

    @Test
    void shouldKeepTheDiskSmall() {
        start(3, true);
        for (int i = 0; i < 500; i++) {
            ticksToCommit(1);
        }
        assertTrue(
                group.process(1).disk.size() < 100,
                "keys=" + group.process(1).disk.size());
    }

    @Test
    void shouldNotCountAVoterWhoseDiskWasReplaced() {
        start(3, true);
        separate(3);
        ticksToCommit(1);
        group.kill(1);
        group.kill(2);
        group.replaceDisk(2);
        group.start(2);
        separate();
        final SubmittedCommand submitted = submit(3);
        tick(100);
        assertNull(submitted.response);
        group.start(1);
        separate();
        tick(MAX_TICKS);
        assertEquals(List.of(1L, 2L, 3L), group.process(2).machine.log());
    }

    @Test
    void shouldCatchUpFromAnotherReplicaWhenTheStateMachineOfTheLeaderHangs() {
        start(3, false);
        assertEquals(1, leader(1));
        group.process(1).whileInQuery(() -> {
            group.kill(3);
            group.start(3);
            separate();
            ticksToCommit(3);
            assertEquals(2, leader(3));
        });
    }

    /** Only the leader has accepted the last command, so the others would need its snapshot. */
    @Test
    void shouldNotElectAHungStateMachineForItsLongerLog() {
        start(3, false);
        group.process(1).whileInQuery(() -> {
            tick(MAX_TICKS);
            group.process(1).submit(RecordingStateMachine.bytes(++lastCommand));
            group.runAlone(group.process(1));
            group.setLossRate(1);
            separate(1);
            separate();
            group.setLossRate(0);
            ticksToCommit(2);
            assertNotEquals(1, leader(2));
        });
    }

    @Test
    void shouldNameTheNodeThatAChangeOfVotersWaitsFor() {
        start(3, false);
        final String cause = group.process(1).core.describeDelay(VoterSet.majorityOf(Set.of(1, 2, 9)));
        assertEquals("no replica has the state on nodes [9]", cause);
        assertFalse(group.process(1).core.describeDelay().contains("ready"));
    }
}
