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
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.PartitionPolicy;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.replica.SimulatedGroup.Process;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Restarts any number of replicas and engines, fails snapshots, changes voters and recovers lost states, all under partitions. A
 * command may then be lost, but only together with the identity of its state, and no log index is used twice.
 */
class ReplicaRecoveryTest {
    private static final int SEEDS = Integer.getInteger("gatun.replica.seeds", 150);
    private static final int NODES = 5;
    private static final int STEPS = 4000;
    private static final int SETTLING_TICKS = 40;
    private static final int SETTLING_STEPS = 200_000;

    private record Call(Process process, long command, SubmittedCommand submitted, long start) {}

    /** A completed call, with the state in which it completed and its position in that state's list. */
    private record Result(Call call, long end, long stateId, int position) {}

    private final List<Call> pending = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();
    /** The longest list of commands that any replica has had in each state. */
    private final NavigableMap<Long, List<Long>> histories = new TreeMap<>();

    private final Set<Long> indexes = new HashSet<>();
    private final Set<Set<Integer>> voterSets = new HashSet<>();
    private SplittableRandom random;
    private SimulatedGroup group;
    private long now;

    @Test
    @Tag("full")
    void shouldLoseCommandsOnlyWithTheIdentityOfTheState() throws IOException {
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
        assertTrue(newStates > SEEDS / 2, "too few recoveries: " + newStates);
        assertTrue(voterChanges > SEEDS, "too few changes of voters: " + voterChanges);
        assertTrue(completed > 50 * SEEDS, "too few calls completed: " + completed);
    }

    private void run(final long seed) throws IOException {
        pending.clear();
        results.clear();
        histories.clear();
        indexes.clear();
        voterSets.clear();
        random = new SplittableRandom(seed);
        group = new SimulatedGroup(random, PartitionPolicy.majority(NODES));
        group.afterDelivery(this::observe);
        IntStream.rangeClosed(1, NODES).forEach(group::start);
        partition(1);
        final int faultInterval = 40 << random.nextInt(4);
        for (int i = 0; i < STEPS; i++) {
            final Process process = group.process(1 + random.nextInt(NODES));
            if (random.nextInt(15) == 0) {
                call(process);
            }
            if (random.nextInt(faultInterval) == 0) {
                injectFault(process);
            }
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
                    final int node = 1 + random.nextInt(NODES);
                    group.kill(node);
                    group.start(node);
                }
                partition(1 + random.nextInt(2));
            }
            case 5 -> process.machine.setSnapshotFails(random.nextInt(3) == 0);
            default ->
                process.core.requestVoters(VoterSet.majorityOf(random.ints(1 + random.nextInt(2 * NODES), 1, NODES + 1)
                        .boxed()
                        .collect(Collectors.toSet())));
        }
    }

    private void recover(final Process process) throws IOException {
        process.core.recover(random.nextBoolean() ? null : Snapshot.of(out -> {}));
    }

    private void partition(final int parts) {
        group.partition(IntStream.rangeClosed(1, NODES)
                .boxed()
                .collect(Collectors.toMap(node -> node, node -> random.nextInt(parts))));
    }

    private Call call(final Process process) {
        final long command = ++now;
        pending.add(new Call(process, command, process.core.submit(RecordingStateMachine.bytes(command)), now));
        return pending.getLast();
    }

    private void observe(final Process process) {
        now++;
        final ReplicaStatus status = process.core.status();
        if (status.phase() == Phase.READY) {
            voterSets.add(status.voters());
            final List<Long> log = process.machine.log();
            final List<Long> history = histories.getOrDefault(status.stateId(), log);
            final int common = Math.min(log.size(), history.size());
            assertEquals(history.subList(0, common), log.subList(0, common), "replicas of one state diverged");
            histories.put(status.stateId(), log.size() > common ? log : history);
        }
        for (final Call call : List.copyOf(pending)) {
            if (call.process == process && call.submitted.response != null) {
                pending.remove(call);
                final ByteBuffer response = ByteBuffer.wrap(call.submitted.response);
                final int position = (int) response.getLong();
                final long index = response.getLong();
                assertTrue(indexes.add(index), "an index was used twice");
                // A state that is recovered from a survivor inherits results, even before it is ready.
                final long stateId =
                        histories.containsKey(status.stateId()) ? status.stateId() : histories.floorKey(index);
                results.add(new Result(call, now, stateId, position));
            }
        }
        pending.removeIf(call -> call.submitted.failure != null);
    }

    private void settle() throws IOException {
        group.running().forEach(process -> process.machine.setSnapshotFails(false));
        partition(1);
        for (int i = 0; i < SETTLING_TICKS; i++) {
            stepAll();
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
