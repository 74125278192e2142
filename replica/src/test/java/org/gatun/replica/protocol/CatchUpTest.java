package org.gatun.replica.protocol;

import static org.gatun.replica.port.ReplicaHost.Worker.APPLIER;
import static org.gatun.replica.port.ReplicaHost.Worker.STORAGE;
import static org.gatun.replica.port.ReplicaHost.Worker.TRANSFER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.util.List;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.replica.protocol.SimulatedGroup.Process;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a replica that is behind receives, and from which source. */
class CatchUpTest extends ScriptedGroupTest {
    /** More commands than the simulated replicas keep, on the heap or on disk. */
    private static final int BEYOND_LOG = 60;

    private int snapshots() {
        return group.running().stream()
                .mapToInt(process -> process.machine.snapshots)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSendOnlyTheMissingEntries(final boolean isDurable) {
        start(3, isDurable);
        separate(3);
        commit(1, 3);
        separate();
        ticksToCommit(3);
        assertComplete(3);
        assertEquals(0, snapshots());
    }

    /** The heap keeps a quarter of the backlog limit, and a transfer may have half of it. */
    @Test
    void shouldReadEntriesFromTheDiskThatAreNoLongerOnTheHeap() {
        maxBacklogBytes = 2000;
        startDurable(3);
        tick(2);
        separate(3);
        commit(1, 5);
        assertTrue(group.process(1).core.context.log.base().index()
                > group.process(3).core.context.log.length());
        separate();
        ticksToCommit(3);
        assertComplete(3);
        assertEquals(0, snapshots());
    }

    @Test
    void shouldReplaceEntriesThatWereNeverCommitted() {
        startDurable(3);
        group.process(1).submit(RecordingStateMachine.bytes(100));
        group.runAlone(group.process(1));
        group.kill(1);
        group.partitionAtOnce(partitions());
        commit(2, 2);
        restart(1);
        ticksToCommit(1);
        restart(1);
        ticksToCommit(1);
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), group.process(1).machine.log());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 10})
    void shouldSendASnapshotOnlyToTheReplicaThatNeedsIt(final int faultOneIn) {
        startInMemory(3);
        commit(1, BEYOND_LOG);
        group.running().forEach(process -> process.machine.padding = 400_000);
        group.setDatagramFaults(faultOneIn);
        restart(3);
        stepAll();
        for (int ticks = 0; group.process(3).status().phase() != Phase.READY; ticks++) {
            assertTrue(faultOneIn > 0 && ticks < 200);
            tick(1);
        }
        ticksToCommit(3);
        assertComplete(3);
        assertTrue(group.process(3).datagramBytes > 400_000);
        assertTrue(group.process(2).datagramBytes < 40_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldUseAnotherSourceIfTheStateMachineOfTheLeaderHangsOrFails(final boolean fails) {
        startInMemory(3);
        commit(1, BEYOND_LOG);
        group.process(1).setHung(APPLIER, !fails);
        group.process(1).machine.setSnapshotFails(fails);
        restart(3);
        ticksToCommit(3);
        assertEquals(1, leader(3));
        assertEquals(1, group.process(2).machine.snapshots);
    }

    /** Only node 1 has the last command, and it hangs after its promise. */
    @Test
    void shouldElectAgainIfTheOnlySourceHangs() {
        startInMemory(3);
        group.process(1).submit(RecordingStateMachine.bytes(100));
        group.runAlone(group.process(1));
        group.partitionAtOnce(partitions());
        while (group.process(1).status().leader().isEmpty()) {
            group.step();
        }
        group.hang(group.process(1));
        ticksToCommit(2);
        assertEquals(2, leader(2));
    }

    @Test
    void shouldElectAgainIfTheDiskOfTheOnlySourceHangs() {
        startDurable(3);
        final Process source = group.process(1);
        source.submit(RecordingStateMachine.bytes(100));
        group.runAlone(source);
        group.partitionAtOnce(partitions());
        source.hang(TRANSFER);
        group.hang(group.process(3));
        stepAll();
        assertEquals(1, leader(2));
        source.hang(STORAGE);
        group.resume();
        ticksToCommit(2);
    }

    @Test
    void shouldKeepOneSnapshotAndRefuseItIfItIsDamaged() {
        startDurable(3);
        commit(1, 2 * BEYOND_LOG);
        final SimulatedDisk disk = group.process(1).disk;
        assertEquals(1, disk.snapshotCount());
        restart(1);
        ticksToCommit(1);
        assertComplete(1);
        assertNull(group.process(1).failure);
        group.kill(1);
        disk.damageSnapshots();
        assertThrows(UncheckedIOException.class, () -> group.start(1));
    }
}
