package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.RefusalReason;
import org.gatun.replica.port.ReplicaHost.Worker;
import org.gatun.replica.protocol.SimulatedGroup.Process;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives replicas wrong directories, releases and commands. No committed command may be lost without an error. */
class OperatorMistakeTest extends ScriptedGroupTest {
    /** Restarts a node with another disk, and returns the former one. */
    private SimulatedDisk swap(final int node, final SimulatedDisk disk) {
        group.kill(node);
        final SimulatedDisk former = group.replaceDisk(node, disk);
        group.start(node);
        return former;
    }

    /** Like {@link #swap}, but starts the node as a replacement. */
    private SimulatedDisk swapAsReplacement(final int node, final SimulatedDisk disk) {
        group.kill(node);
        final SimulatedDisk former = group.replaceDisk(node, disk);
        group.startReplacement(node);
        return former;
    }

    private void assertRefused(final int node, final RefusalReason refusal) {
        tick(MAX_TICKS);
        assertNotNull(
                group.process(node).failure, () -> group.process(node).status().toString());
        assertEquals(refusal.failure().getMessage(), group.process(node).failure.getMessage());
        group.kill(node);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldRefuseTheDirectoryOfAnotherCluster(final int foreignVoters) {
        seed = 100;
        wallClockUs = 1_000_000_000;
        startDurable(foreignVoters);
        commit(1, 20);
        tick(2);
        final SimulatedDisk foreign = group.process(1).disk;
        seed = 0;
        wallClockUs = 0;
        lastCommand = 0;
        startDurable(3);
        group.kill(3);
        swapAsReplacement(1, foreign);
        separate();
        tick(100);
        assertEquals(Phase.NO_QUORUM, group.process(1).status().phase());
        restart(3);
        assertRefused(1, RefusalReason.FOREIGN);
        ticksToCommit(2);
        assertComplete(2);
        group.start(1);
        stepAll();
        assertEquals(21, group.process(1).machine.log().size(), "the foreign directory is unchanged");
    }

    /** The former directories could return and replace these in turn, without the commands in between. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void shouldNotLetHalfOfTheVotersReplaceTheDirectoriesOfTheOthers(final int voters) {
        startDurable(voters);
        IntStream.rangeClosed(voters / 2 + 1, voters).forEach(group::kill);
        IntStream.rangeClosed(voters / 2 + 1, voters).forEach(node -> {
            group.replaceDisk(node, new SimulatedDisk());
            group.startReplacement(node);
        });
        separate();
        final SubmittedCommand submitted = submit(1);
        tick(100);
        assertNull(submitted.response);
        assertEquals(Phase.STATE_LOST, group.process(1).status().phase());
        group.process(1).recover(null);
        tick(MAX_TICKS);
        lastCommand--;
        ticksToCommit(voters);
        assertComplete(voters);
    }

    @Test
    void shouldRefuseEmptyDirectoriesInsteadOfReportingALoss() {
        startDurable(3);
        swap(2, new SimulatedDisk());
        swap(3, new SimulatedDisk());
        separate();
        assertRefused(2, RefusalReason.MISSING);
        assertRefused(3, RefusalReason.MISSING);
        assertEquals(Phase.NO_QUORUM, group.process(1).status().phase());
    }

    @Test
    void shouldNotCountANewDirectoryUntilTheOthersHaveRecordedIt() {
        startDurable(3);
        separate(3);
        ticksToCommit(1);
        group.kill(1);
        swapAsReplacement(2, new SimulatedDisk());
        separate();
        final SubmittedCommand submitted = submit(3);
        tick(100);
        assertNull(submitted.response);
        restart(1);
        tick(MAX_TICKS);
        assertComplete(2);
    }

    @Test
    void shouldCountANewDirectoryAfterACrashOnceItsReplicaWasReady() {
        startDurable(3);
        swapAsReplacement(3, new SimulatedDisk());
        separate();
        final SubmittedCommand ready = group.process(3).submit(null);
        stepAll();
        assertNotNull(ready.response);
        group.kill(2);
        restart(1, 3);
        ticksToCommit(1);
    }

    @Test
    void shouldRefuseAFormerDirectoryThatComesBack() {
        startDurable(3);
        final SimulatedDisk former = swapAsReplacement(2, new SimulatedDisk());
        separate();
        ticksToCommit(2);
        separate(3);
        commit(1, 10);
        group.kill(1);
        swap(2, former);
        separate();
        assertRefused(2, RefusalReason.OUTDATED);
        restart(1);
        ticksToCommit(3);
        assertComplete(3);
    }

    /** Node 3 promises, but its disk hangs before it stores the replacement. */
    @Test
    void shouldNotCommitWithANewDirectoryWhileTheFormerCouldBeInAMajority() {
        startDurable(3);
        swapAsReplacement(2, new SimulatedDisk());
        separate();
        group.afterDelivery(process -> process.setHung(
                Worker.STORAGE,
                process.member.nodeId() == 3 && process.status().leader().isPresent()));
        final SubmittedCommand submitted = submit(1);
        tick(MAX_TICKS);
        assertNull(submitted.response);
        group.afterDelivery(_ -> {});
        group.process(3).hungWorkers.clear();
        tick(MAX_TICKS);
        assertNotNull(submitted.response);
    }

    @Test
    void shouldRefuseADirectoryThatWasRestoredFromABackup() {
        startDurable(3);
        final SimulatedDisk backup = group.process(2).disk.copy();
        commit(1, 3);
        tick(3);
        group.kill(1);
        swapAsReplacement(2, backup);
        restart(3);
        assertRefused(2, RefusalReason.OUTDATED);
    }

    /** Node 3 was away, so it cannot know. Node 1 has the commands, and must keep them. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100})
    void shouldKeepCommandsThatAMajorityWithAnOutdatedDirectoryLacks(final int laterCommands) {
        startDurable(3);
        tick(3);
        final SimulatedDisk backup = group.process(2).disk.copy();
        separate(3);
        commit(1, 3);
        tick(3);
        group.kill(1);
        swap(2, backup);
        separate();
        commit(3, laterCommands);
        tick(3);
        restart(1);
        tick(MAX_TICKS);
        assertTrue(group.running().stream().anyMatch(process -> process.failure != null)
                || group.process(3).machine.log().size() == 4);
        group.kill(1);
        group.start(1);
        stepAll();
        assertEquals(List.of(1L, 2L, 3L, 4L), group.process(1).machine.log());
    }

    @Test
    void shouldRefuseASecondReplicaOnANode() {
        startInMemory(3);
        group.startSecond(1, 11);
        separate();
        assertRefused(11, RefusalReason.DUPLICATE);
        ticksToCommit(1);
    }

    @Test
    void shouldContinueAndReportADifferenceUntilAllReleasesAreTheSame() {
        startDurable(3);
        group.process(1).submit(RecordingStateMachine.bytes(RecordingStateMachine.THROWING));
        tick(3);
        group.running().forEach(process -> assertEquals(List.of(), process.linesWith("WARNING")));
        group.process(3).machine.throwing = lastCommand + 1;
        ticksToCommit(1);
        tick(3);
        assertEquals(Set.of(3), group.process(1).status().divergedNodes());
        assertEquals(Set.of(1, 2), group.process(3).status().divergedNodes());
        assertEquals(1, group.process(1).linesWith("WARNING").size());
        restart(3);
        ticksToCommit(3);
        tick(3);
        group.running()
                .forEach(process -> assertEquals(Set.of(), process.status().divergedNodes()));
    }

    @Test
    void shouldKeepReportingAnIndexThatOnlyOneReplicaHasSkipped() {
        startDurable(3);
        final Process one = group.process(1);
        // The skipped command changes nothing, so that later results are the same.
        one.submit(RecordingStateMachine.bytes(RecordingStateMachine.THROWING));
        group.setSkippedIndexes(Set.of(ByteBuffer.wrap(submit(1).response).getLong(Long.BYTES) - 1));
        tick(3);
        restart(3);
        ticksToCommit(3);
        tick(3);
        assertEquals(Set.of(3), one.status().divergedNodes());
    }
}
