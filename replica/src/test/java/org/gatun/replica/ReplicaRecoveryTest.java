package org.gatun.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.PartitionPolicy;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.replica.SimulatedGroup.Process;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Restarts any number of replicas and engines, fails snapshots, changes voters and recovers lost states, all under partitions. A
 * command may then be lost, but only together with the identity of its state, and no log index is used twice.
 * With disks, which also fail between a write and its sync, the identity is never lost.
 */
class ReplicaRecoveryTest {
    private static final int SEEDS =
            Integer.getInteger("gatun.replica.seeds", "full".equals(System.getProperty("gatun.tier")) ? 150 : 15);
    /** About ten entries, so that replicas with a hung state machine or disk withdraw. */
    private static final int MAX_BACKLOG_BYTES = 1500;

    /** A survivor's uncommitted entries are renumbered to end at the id of the new state. Ids are much further apart. */
    private static final int MAX_UNCOMMITTED = 200;

    private static final int STEPS = 4000;
    private static final int SETTLING_TICKS = 8 * ReplicaCore.TICKS_PER_STALL_BOUND;
    private static final int SETTLING_STEPS = 200_000;

    private record Call(Process process, long command, SubmittedCommand submitted, long start) {}

    /** A completed call, with the state in which it completed and its position in that state's list. */
    private record Result(Call call, long end, long stateId, int position) {}

    private final List<Call> pending = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();
    /** The longest list of commands that any replica has had in each state. */
    private final NavigableMap<Long, List<Long>> histories = new TreeMap<>();

    private final NavigableSet<Long> stateIds = new TreeSet<>();
    private final Set<Long> indexes = new HashSet<>();
    private final Set<Set<Integer>> voterSets = new HashSet<>();
    private SplittableRandom random;
    private SimulatedGroup group;
    private long now;
    private boolean isDurable;
    private int nodes = 5;
    /** Whether a third of the commands throw everywhere, and a few only on node 1. */
    private boolean throwsOften;

    @Test
    void shouldLoseCommandsOnlyWithTheIdentityOfTheState() throws IOException {
        final int newStates = runAll();
        assertTrue(newStates > SEEDS / 2, "too few recoveries: " + newStates);
    }

    @Test
    void shouldNeverLoseADurableState() throws IOException {
        isDurable = true;
        runAll();
    }

    @ParameterizedTest
    @CsvSource({"3,false", "3,true", "5,true"})
    void shouldNeitherStallNorDivergeUnderFrequentExceptions(final int count, final boolean hasDisks)
            throws IOException {
        nodes = count;
        isDurable = hasDisks;
        throwsOften = true;
        runAll();
    }

    /** Returns the number of recoveries. */
    private int runAll() throws IOException {
        int newStates = 0;
        int voterChanges = 0;
        int completed = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                run(seed);
            } catch (final AssertionError | RuntimeException e) {
                throw new AssertionError("seed=" + seed + ": " + e, e);
            }
            newStates += histories.size() - 1;
            voterChanges += voterSets.size() - 1;
            completed += results.size();
        }
        assertTrue(voterChanges > (nodes == 3 ? SEEDS / 4 : SEEDS), "too few changes of voters: " + voterChanges);
        assertTrue(completed > 50 * SEEDS, "too few calls completed: " + completed);
        return newStates;
    }

    private void run(final long seed) throws IOException {
        pending.clear();
        results.clear();
        histories.clear();
        indexes.clear();
        stateIds.clear();
        voterSets.clear();
        random = new SplittableRandom(seed);
        group = new SimulatedGroup(random, PartitionPolicy.majority(nodes));
        group.afterDelivery(this::observe);
        group.setMaxBacklogBytes(MAX_BACKLOG_BYTES);
        if (isDurable) {
            group.setDurable();
        }
        IntStream.rangeClosed(1, nodes).forEach(group::start);
        partition(1);
        final int faultInterval = 40 << random.nextInt(4);
        for (int i = 0; i < STEPS; i++) {
            final Process process = group.process(1 + random.nextInt(nodes));
            if (random.nextInt(15) == 0) {
                call(process);
            }
            if (throwsOften && random.nextInt(30) == 0) {
                process.submit(RecordingStateMachine.bytes(RecordingStateMachine.THROWING));
            }
            if (random.nextInt(faultInterval) == 0) {
                injectFault(process);
            }
            if (random.nextInt(faultInterval) == 0) {
                injectLocalFault(process);
            }
            restartCrashed();
            if (random.nextInt(30) == 0) {
                recover(process);
            }
            if (!group.step() || random.nextInt(100) == 0) {
                group.tick();
            }
        }
        settle();
        verify();
    }

    private void injectFault(final Process process) {
        switch (random.nextInt(11)) {
            case 0, 1 -> partition(1 + random.nextInt(3));
            case 2 -> partition(1);
            case 8 -> group.hang(process);
            case 9, 10 -> {
                group.hang(process);
                stepAll();
                group.restartEngine(process);
                partition(1 + random.nextInt(2));
            }
            case 3, 4 -> {
                for (int count = 1 + random.nextInt(3); count > 0; count--) {
                    restart(1 + random.nextInt(nodes));
                }
                partition(1 + random.nextInt(2));
            }
            case 5 -> process.machine.setSnapshotFails(random.nextInt(3) == 0);
            default -> {
                final Set<Integer> voters = random.ints(1 + random.nextInt(2 * nodes), 1, nodes + 1)
                        .boxed()
                        .collect(Collectors.toSet());
                // A sole voter confirms its own exceptions.
                if (!throwsOften || voters.size() > 1) {
                    process.core.requestVoters(VoterSet.majorityOf(voters));
                }
            }
        }
    }

    private void injectLocalFault(final Process process) {
        switch (random.nextInt(10)) {
            case 0 -> process.isApplierHung = true;
            case 1 -> process.isDiskHung = true;
            case 2 -> process.submit(RecordingStateMachine.bytes(RecordingStateMachine.THROWING));
            case 3 -> {
                if (isDurable) {
                    process.disk.failAfter(random.nextInt(4), random.nextBoolean());
                }
            }
            case 4 -> {
                if (isDurable) {
                    IntStream.rangeClosed(1, nodes).forEach(this::restart);
                    partition(1 + random.nextInt(2));
                }
            }
            case 5, 6 -> {
                if (throwsOften) {
                    group.process(1).machine.diverging = call(process).command;
                } else {
                    group.running().forEach(ReplicaRecoveryTest::resumeThreads);
                }
            }
            default -> group.running().forEach(ReplicaRecoveryTest::resumeThreads);
        }
    }

    private static void resumeThreads(final Process process) {
        process.isApplierHung = false;
        process.isDiskHung = false;
    }

    private void restart(final int node) {
        group.kill(node);
        group.start(node);
    }

    private void restartCrashed() {
        for (final Process process : group.running()) {
            if (process.hasCrashed()) {
                restart(process.member.nodeId());
                partition(1);
            }
        }
    }

    private void recover(final Process process) throws IOException {
        // A survivor's state is taken as it is, even if it has diverged.
        process.core.recover(
                random.nextBoolean() && group.process(1).machine.diverging == 0
                        ? null
                        : SimulatedGroup.emptySnapshot());
    }

    private void partition(final int parts) {
        group.partition(IntStream.rangeClosed(1, nodes)
                .boxed()
                .collect(Collectors.toMap(node -> node, node -> random.nextInt(parts))));
    }

    private Call call(final Process process) {
        final long command = ++now;
        pending.add(new Call(process, command, process.submit(RecordingStateMachine.bytes(command)), now));
        return pending.getLast();
    }

    private void observe(final Process process) {
        now++;
        final ReplicaStatus status = process.core.status();
        stateIds.add(status.stateId());
        if (status.phase() == Phase.READY && !process.machine.hasDiverged()) {
            voterSets.add(status.voters());
            record(status.stateId(), process.machine.log());
        }
        for (final Call call : List.copyOf(pending)) {
            if (call.process == process && call.submitted.response != null) {
                pending.remove(call);
                final ByteBuffer response = ByteBuffer.wrap(call.submitted.response);
                final int position = (int) response.getLong();
                final long index = response.getLong();
                assertTrue(indexes.add(index), "an index was used twice");
                // The state machine may still be applying the commands of a state that its replica has left.
                final long stateId = stateIds.floor(index + MAX_UNCOMMITTED);
                record(stateId, process.machine.log().subList(0, position + 1));
                results.add(new Result(call, now, stateId, position));
            }
        }
        pending.removeIf(call -> call.submitted.failure != null);
    }

    private void record(final long stateId, final List<Long> log) {
        final List<Long> history = histories.getOrDefault(stateId, log);
        final int common = Math.min(log.size(), history.size());
        assertEquals(history.subList(0, common), log.subList(0, common), "replicas of one state diverged");
        histories.put(stateId, log.size() > common ? log : history);
    }

    private void settle() throws IOException {
        for (final Process process : group.running()) {
            process.machine.setSnapshotFails(false);
            resumeThreads(process);
            if (isDurable) {
                process.disk.failAfter(-1, false);
            }
        }
        restartCrashed();
        partition(1);
        for (int i = 0; i < SETTLING_TICKS; i++) {
            stepAll();
            restartCrashed();
            recover(group.process(1));
            group.tick();
        }
        final List<Call> last = group.running().stream().map(this::call).toList();
        stepAll();
        last.forEach(call -> assertNotNull(
                call.submitted.response, () -> call.process.core.status().toString()));
    }

    private void stepAll() {
        for (int steps = 0; group.step(); steps++) {
            assertTrue(steps < SETTLING_STEPS, "the group did not become idle");
        }
    }

    private void verify() {
        assertTrue(!isDurable || histories.size() == 1, "a durable state was replaced");
        for (final Result result : results) {
            assertEquals(result.call.command, histories.get(result.stateId).get(result.position));
            for (final Result earlier : results) {
                if (earlier.stateId == result.stateId && earlier.end < result.call.start) {
                    assertTrue(earlier.position < result.position, "linearizability violated");
                }
            }
        }
        histories
                .values()
                .forEach(log -> assertEquals(log.size(), Set.copyOf(log).size(), "a command applied twice"));
        group.running().forEach(process -> assertEquals(group.process(1).machine.log(), process.machine.log()));
    }
}
