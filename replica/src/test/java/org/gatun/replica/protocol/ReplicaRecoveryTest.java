package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.port.ReplicaFailure;
import org.gatun.replica.port.ReplicaHost.Worker;
import org.gatun.replica.protocol.SimulatedGroup.Process;
import org.gatun.replica.wire.VoterSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restarts any number of replicas and engines, fails snapshots, changes voters and recovers lost states, all under partitions. A
 * command may then be lost, but only together with the identity of its state, and no log index is used twice.
 * With disks, which also fail between a write and its sync, the identity is never lost, even if one at a time is
 * replaced and the former ones come back.
 */
class ReplicaRecoveryTest {
    private static final boolean IS_FULL = "full".equals(System.getProperty("gatun.tier"));
    private static final int SEEDS = Integer.getInteger("gatun.replica.seeds", IS_FULL ? 300 : 15);
    /** The full tier uses fresh seeds. A failure names the seed. */
    private static final long FIRST_SEED = Long.getLong("gatun.replica.seed", IS_FULL ? System.currentTimeMillis() : 1);
    /** About ten entries, so that replicas with a hung state machine or disk withdraw. */
    private static final int MAX_BACKLOG_BYTES = 1500;

    private static final int STEPS = 4000;
    private static final int SETTLING_TICKS = 8 * ReplicaContext.TICKS_PER_STALL_BOUND;
    private static final int SETTLING_STEPS = 200_000;

    private record Call(Process process, long command, SubmittedCommand submitted, long start) {}

    /** A completed call, with the state in which it completed and its position in that state's list. */
    private record Result(Call call, long end, long stateId, int position) {}

    private final List<Call> pending = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();
    /** The longest list of commands that any replica has had in each state. */
    private final NavigableMap<Long, List<Long>> histories = new TreeMap<>();

    /** The first index of each state. */
    private final NavigableSet<Long> stateIds = new TreeSet<>();

    private final Set<Long> indexes = new HashSet<>();
    private final Set<Set<Integer>> voterSets = new HashSet<>();
    private SplittableRandom random;
    private SimulatedGroup group;
    private long now;
    private boolean isDurable;
    private int nodes;
    /** The disk that has last been taken out of each node. */
    private final Map<Integer, SimulatedDisk> removedDisks = new HashMap<>();
    /** The nodes that run with the disk that was taken out, and the disks that they should have. */
    private final Map<Integer, SimulatedDisk> properDisks = new HashMap<>();
    /** The node whose new disk has not been seen to vote yet, or 0. */
    private int replacedNode;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    @Tag("full")
    void shouldLoseCommandsOnlyWithTheIdentityOfTheState(final int count) throws IOException {
        nodes = count;
        final int newStates = runAll();
        assertTrue(newStates > SEEDS / 2, "too few recoveries: " + newStates);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldNeverLoseADurableState(final int count) throws IOException {
        nodes = count;
        isDurable = true;
        runAll();
    }

    /** Returns the number of recoveries. */
    private int runAll() throws IOException {
        int newStates = 0;
        int voterChanges = 0;
        int completed = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                run(seed);
            } catch (final AssertionError | RuntimeException e) {
                throw new AssertionError("-Dgatun.replica.seed=" + seed + ": " + e, e);
            }
            newStates += histories.size() - 1;
            voterChanges += voterSets.size() - 1;
            completed += results.size();
        }
        assertTrue(nodes == 3 || voterChanges > SEEDS / 2, "too few changes of voters: " + voterChanges);
        assertTrue(completed > 50 * SEEDS, "too few calls completed: " + completed);
        return newStates;
    }

    private void run(final long seed) throws IOException {
        pending.clear();
        results.clear();
        histories.clear();
        indexes.clear();
        stateIds.clear();
        removedDisks.clear();
        properDisks.clear();
        replacedNode = 0;
        voterSets.clear();
        random = new SplittableRandom(seed);
        group = new SimulatedGroup(random, nodes);
        group.afterDelivery(this::observe);
        group.setMaxBacklogBytes(MAX_BACKLOG_BYTES);
        group.setDatagramFaults(random.nextBoolean() ? 0 : 2 << random.nextInt(4));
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
            if (random.nextInt(40) == 0) {
                pending.add(new Call(process, 0, process.submit(null), ++now));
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
                // One new disk is harmless only among three voters or more.
                if (!isDurable || voters.size() > 2) {
                    process.core.requestVoters(VoterSet.of(voters));
                }
            }
        }
    }

    private void injectLocalFault(final Process process) {
        switch (random.nextInt(10)) {
            case 0 -> process.hang(Worker.APPLIER);
            case 1 -> process.hang(Worker.values()[random.nextInt(Worker.values().length)]);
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
            case 5 -> replaceDisk(process.member.nodeId());
            case 6 -> insertRemovedDisk(process.member.nodeId());
            default -> group.running().forEach(ReplicaRecoveryTest::resumeThreads);
        }
    }

    private static void resumeThreads(final Process process) {
        process.hungWorkers.clear();
    }

    private void replaceDisk(final int node) {
        if (isDurable && replacedNode == 0 && properDisks.isEmpty() && !results.isEmpty()) {
            replacedNode = node;
            group.kill(node);
            removedDisks.put(node, group.replaceDisk(node, new SimulatedDisk()));
            restart(node);
            partition(1 + random.nextInt(2));
        }
    }

    /** An operator mounts the former volume again, until the replica is refused or the run ends. */
    private void insertRemovedDisk(final int node) {
        if (removedDisks.containsKey(node) && replacedNode == 0) {
            group.kill(node);
            properDisks.put(node, group.replaceDisk(node, removedDisks.remove(node)));
            restart(node);
            partition(1 + random.nextInt(3));
        }
    }

    private void restart(final int node) {
        group.kill(node);
        if (node == replacedNode || isDurable && !properDisks.containsKey(node) && random.nextBoolean()) {
            group.startReplacement(node);
        } else {
            group.start(node);
        }
    }

    private void restartCrashed() {
        for (final Process process : group.running()) {
            final int node = process.member.nodeId();
            if (process.failure != null) {
                if (properDisks.containsKey(node)) {
                    group.kill(node);
                    group.replaceDisk(node, properDisks.remove(node));
                } else if (process.failure instanceof ReplicaFailure) {
                    // A copy in memory may have commands that a recovery has not seen. A former disk that was not a
                    // voter's may have become one.
                    final String reason = process.failure.getMessage();
                    assertTrue(reason.contains(isDurable ? "voted with" : "another state"), reason);
                }
                restart(node);
                partition(1);
            }
        }
    }

    private void recover(final Process process) throws IOException {
        process.recover(random.nextBoolean() ? null : SimulatedGroup.emptySnapshot());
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
        final ReplicaStatus status = process.status();
        final long origin = process.core.context.state().origin();
        stateIds.add(origin);
        if (status.phase() == Phase.READY) {
            voterSets.add(status.voters());
            record(origin, process.machine.log());
            final VoterSet voters = process.core.context.voters();
            if (process.member.nodeId() == replacedNode
                    && !process.core.context.store.isWriting()
                    && !voters.isJoint()
                    && voters.replaced().isEmpty()) {
                replacedNode = 0;
            }
        }
        for (final Call call : List.copyOf(pending)) {
            if (call.process == process && call.submitted.response != null && call.command == 0) {
                pending.remove(call);
                checkRead(call);
            } else if (call.process == process && call.submitted.response != null) {
                pending.remove(call);
                final ByteBuffer response = ByteBuffer.wrap(call.submitted.response);
                final int position = (int) response.getLong();
                final long index = response.getLong();
                assertTrue(indexes.add(index), "an index was used twice");
                // The state machine may still be applying the commands of a state that its replica has left.
                final long stateId = stateIds.floor(index);
                assertEquals(stateId, process.machine.recoveries.getOrDefault(index, stateId), "onRecovery was missed");
                final List<Long> log = process.machine.log();
                if (position < log.size() && log.get(position) == call.command && (stateId == origin || isDurable)) {
                    record(stateId, log.subList(0, position + 1));
                }
                results.add(new Result(call, now, stateId, position));
            }
        }
        pending.removeIf(call -> call.submitted.failure != null);
    }

    /** Without a loss of the state, a read sees every command that had returned before it began. */
    private void checkRead(final Call read) {
        final List<?> seen = (List<?>) read.submitted.queryResult;
        for (final Result result : results) {
            assertTrue(
                    stateIds.size() > 2 || result.end > read.start || result.position < seen.size(),
                    "a read was stale");
        }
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
                process.disk.failAfter(-1, /* isKept= */ false);
            }
        }
        for (final int node : Set.copyOf(properDisks.keySet())) {
            group.kill(node);
            group.replaceDisk(node, properDisks.remove(node));
            group.startReplacement(node);
        }
        group.setDatagramFaults(0);
        restartCrashed();
        partition(1);
        for (int i = 0; i < SETTLING_TICKS; i++) {
            stepAll();
            restartCrashed();
            resolveConflict();
            recover(group.process(1));
            group.tick();
        }
        final List<Call> last = group.running().stream().map(this::call).toList();
        stepAll();
        group.tick();
        stepAll();
        last.forEach(call -> assertNotNull(
                call.submitted.response,
                () -> call.process.core.report().status().toString()));
    }

    /** Restarts the replicas in memory that hold another state than node 1 or, if it has none, than the first that has. */
    private void resolveConflict() {
        if (!isDurable && group.process(1).status().description().contains("different states")) {
            final long kept = group.running().stream()
                    .mapToLong(process -> process.status().stateId())
                    .filter(id -> id != 0)
                    .findFirst()
                    .orElse(0);
            group.running().stream()
                    .filter(process -> process.status().stateId() != kept)
                    .forEach(process -> restart(process.member.nodeId()));
            partition(1);
        }
    }

    private void stepAll() {
        for (int steps = 0; group.step(); steps++) {
            assertTrue(steps < SETTLING_STEPS, "the group did not become idle");
        }
    }

    private void verify() {
        assertTrue(!isDurable || histories.size() == 1, "a durable state was replaced");
        for (final Result result : results) {
            final List<Long> history = histories.getOrDefault(result.stateId, List.of());
            // The last commands of a lost state may have completed in the next.
            if (result.position < history.size() || result.stateId == histories.lastKey()) {
                assertEquals(result.call.command, history.get(result.position));
            }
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
