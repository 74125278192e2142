package org.gatun.replica.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.gatun.Member;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.port.ReplicaFailure;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.ReplicaMessages;
import org.junit.jupiter.api.Test;

/** Checks that replicas stay linearizable in a simulated cluster with partitions and process crashes. */
class ReplicaCoreTest {
    private static final int SEEDS = "full".equals(System.getProperty("gatun.tier")) ? 60 : 20;
    private static final int STEPS = 3000;
    /** Approximate numbers of steps between two faults. */
    private static final int[] FAULT_INTERVALS = {400, 100, 30};

    private static final int SETTLING_STEPS = 200_000;
    /** Number of ticks after which every protocol timeout has expired. */
    private static final int SETTLING_TICKS = 8 * ReplicaContext.TICKS_PER_STALL_BOUND;

    /** A client operation: a unique command, or a read. */
    private static final class Call {
        private final SimulatedGroup.Process process;
        private final long command;
        private final SubmittedCommand submitted;
        private final long start;
        private long end = Long.MAX_VALUE;
        private boolean isAbandoned;
        /** The log length that a read saw, or the length up to and including a command. */
        private int length;

        private List<Long> seen;

        private Call(final SimulatedGroup.Process process, final long command, final long start) {
            this.process = process;
            this.command = command;
            this.start = start;
            submitted = process.submit(command == 0 ? null : RecordingStateMachine.bytes(command));
        }

        private boolean isPending() {
            return end == Long.MAX_VALUE;
        }

        private void checkCompleted(final long now) {
            final byte[] result = submitted.response;
            if (result != null) {
                end = now;
                seen = command == 0
                        ? ((List<?>) submitted.queryResult)
                                .stream().map(Long.class::cast).toList()
                        : process.machine.log();
                length = command == 0
                        ? seen.size()
                        : (int) ByteBuffer.wrap(result).getLong() + 1;
            }
        }
    }

    private final List<Call> calls = new ArrayList<>();
    private final List<Call> pending = new ArrayList<>();
    private long now;

    private void call(final SimulatedGroup.Process process, final boolean isRead) {
        now++;
        final Call call = new Call(process, isRead ? 0 : calls.size() + 1, now);
        calls.add(call);
        pending.add(call);
    }

    private void callWrite(final SimulatedGroup.Process process) {
        call(process, /* isRead= */ false);
    }

    private boolean step(final SimulatedGroup group) {
        now++;
        final boolean isStep = group.step();
        final List<SimulatedGroup.Process> running = group.running();
        pending.removeIf(call -> !running.contains(call.process));
        pending.forEach(call -> call.checkCompleted(now));
        pending.removeIf(call -> !call.isPending());
        return isStep;
    }

    private static Map<Integer, Integer> partitions(
            final SplittableRandom random, final int nodes, final int partitions) {
        final Map<Integer, Integer> partitionOfNode = new HashMap<>();
        for (int node = 1; node <= nodes; node++) {
            partitionOfNode.put(node, random.nextInt(partitions));
        }
        return partitionOfNode;
    }

    private void run(final long seed) {
        calls.clear();
        pending.clear();
        final SplittableRandom random = new SplittableRandom(seed);
        final int nodes = 3 + 2 * random.nextInt(2);
        // This node joins after the state exists. It counts itself as a voter, but no other node does.
        final int late = nodes + 1;
        final SimulatedGroup group = new SimulatedGroup(random, nodes);
        for (int node = 1; node <= nodes; node++) {
            group.start(node);
        }
        group.setDatagramFaults(random.nextBoolean() ? 0 : 2 << random.nextInt(4));
        if (random.nextInt(3) == 0) {
            group.addNonReplicaMember(1 + random.nextInt(late));
        }
        group.partition(partitions(random, late, 1));
        final int faultInterval = FAULT_INTERVALS[random.nextInt(FAULT_INTERVALS.length)];
        for (int i = 0; i < STEPS; i++) {
            if (random.nextInt(12) == 0) {
                final List<SimulatedGroup.Process> running = group.running();
                call(running.get(random.nextInt(running.size())), random.nextInt(4) == 0);
                if (random.nextInt(10) == 0) {
                    running.get(random.nextInt(running.size())).submit(new byte[SimulatedGroup.TOO_LONG]);
                }
            }
            if (!pending.isEmpty() && random.nextInt(100) == 0) {
                final Call call = pending.remove(random.nextInt(pending.size()));
                call.isAbandoned = true;
                call.process.core.submissions.abandon(call.submitted);
            }
            final int dice = random.nextInt(2 * faultInterval);
            if (dice == 0) {
                if (random.nextBoolean()) {
                    final SimulatedGroup.Process last =
                            group.running().get(random.nextInt(group.running().size()));
                    for (int j = random.nextInt(10); j > 0; j--) {
                        callWrite(last);
                    }
                    group.runAlone(last);
                }
                group.partition(partitions(random, late, 1 + random.nextInt(3)));
            } else if (dice == 1) {
                final int node = 1 + random.nextInt(late);
                final long others = group.running().stream()
                        .filter(process -> process.member.nodeId() != node
                                && process.member.nodeId() != late
                                && process.isHolder())
                        .mapToInt(process -> process.member.nodeId())
                        .distinct()
                        .count();
                // A quorum must keep its state at all times.
                if (others > nodes / 2) {
                    group.kill(node);
                    if (random.nextBoolean()) {
                        group.start(node, node == late ? late : nodes);
                    }
                    group.partition(partitions(random, late, 1 + random.nextInt(2)));
                }
            }
            if (random.nextInt(4 * faultInterval) == 0) {
                group.hang(group.running().get(random.nextInt(group.running().size())));
            }
            if (!step(group) || random.nextInt(50) == 0) {
                group.tick();
            }
        }
        for (int node = 1; node <= nodes; node++) {
            if (!group.isRunning(node)) {
                group.start(node);
            }
        }
        group.partition(partitions(random, late, 1));
        group.running().forEach(process -> callWrite(process));
        settle(group);
        verify(seed, group);
    }

    private void verify(final long seed, final SimulatedGroup group) {
        verifyConvergence(seed, group);
        verifyLinearizable(seed, group);
    }

    private void verifyConvergence(final long seed, final SimulatedGroup group) {
        final List<Long> log = group.running().getFirst().machine.log();
        group.running().forEach(process -> assertNull(process.failure, "seed=" + seed));
        group.running().forEach(process -> assertEquals(log, process.machine.log(), "seed=" + seed));
        assertEquals(log.size(), new HashSet<>(log).size(), "a command was applied twice: seed=" + seed);
        final List<SimulatedGroup.Process> running = group.running();
        assertFalse(
                calls.stream()
                        .anyMatch(call -> call.isPending() && !call.isAbandoned && running.contains(call.process)),
                "a call returned no result: seed=" + seed);
    }

    private void verifyLinearizable(final long seed, final SimulatedGroup group) {
        final List<Long> log = group.running().getFirst().machine.log();
        final List<Call> done = calls.stream().filter(call -> !call.isPending()).toList();
        for (final Call call : done) {
            assertEquals(log.subList(0, call.seen.size()), call.seen, "seed=" + seed);
            if (call.command != 0) {
                assertEquals(call.command, log.get(call.length - 1), "seed=" + seed);
            }
            for (final Call other : done) {
                if (other.end < call.start) {
                    assertTrue(
                            other.length < call.length || call.command == 0 && other.length == call.length,
                            "linearizability violated: seed=" + seed);
                }
            }
        }
    }

    @Test
    void shouldStayLinearizableUnderPartitionsAndCrashes() {
        long commands = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            run(seed);
            commands += calls.stream().filter(call -> !call.isPending()).count();
        }
        assertTrue(commands > 100L * SEEDS, "too few calls completed: " + commands);
    }

    private void settle(final SimulatedGroup group) {
        stepAll(group);
        for (int i = 0; i < SETTLING_TICKS; i++) {
            group.tick();
            stepAll(group);
        }
    }

    private void stepAll(final SimulatedGroup group) {
        int steps = 0;
        while (step(group)) {
            assertTrue(++steps < SETTLING_STEPS, "the group did not become idle");
        }
    }

    @Test
    void shouldKeepCommittedEntriesWhenLongerStaleLogRejoins() {
        for (int seed = 1; seed <= 20; seed++) {
            calls.clear();
            pending.clear();
            final SimulatedGroup group = new SimulatedGroup(new SplittableRandom(seed), 3);
            for (int node = 1; node <= 3; node++) {
                group.start(node);
            }
            group.partition(Map.of(1, 0, 2, 0, 3, 0));
            settle(group);
            // The first replica accepts commands that the others never receive.
            final List<SimulatedGroup.Process> all = group.running();
            for (int i = 0; i < 5; i++) {
                callWrite(all.get(0));
            }
            group.runAlone(all.get(0));
            group.partitionAtOnce(Map.of(1, 0, 2, 1, 3, 1));
            settle(group);
            callWrite(all.get(1));
            settle(group);
            assertFalse(calls.getLast().isPending());
            assertTrue(calls.getFirst().isPending());
            group.partition(Map.of(1, 0, 2, 0, 3, 0));
            settle(group);
            verify(seed, group);
        }
    }

    private SimulatedGroup threeNodes() {
        calls.clear();
        pending.clear();
        final SimulatedGroup group = new SimulatedGroup(new SplittableRandom(1), 3);
        for (int node = 1; node <= 3; node++) {
            group.start(node);
        }
        group.partition(Map.of(1, 0, 2, 0, 3, 0));
        settle(group);
        return group;
    }

    private Call callOn(final SimulatedGroup group, final int node) {
        callWrite(group.running().get(node - 1));
        settle(group);
        return calls.getLast();
    }

    @Test
    void shouldContinueAfterRejectedCommand() {
        final SimulatedGroup group = threeNodes();
        final SimulatedGroup.Process process = group.running().getFirst();
        callWrite(process);
        final SubmittedCommand rejected = process.submit(new byte[SimulatedGroup.TOO_LONG]);
        callWrite(process);
        settle(group);
        assertNotNull(rejected.failure);
        assertFalse(callOn(group, 1).isPending());
        verify(1, group);
    }

    @Test
    void shouldMakeProgressWhenOneReplicaHangs() {
        for (int hung = 0; hung < 3; hung++) {
            final SimulatedGroup group = threeNodes();
            assertFalse(callOn(group, 1).isPending());
            final SimulatedGroup.Process silent = group.running().get(hung);
            group.hang(silent);
            assertFalse(callOn(group, 1 + (hung + 1) % 3).isPending(), "hung=" + hung);
            assertFalse(callOn(group, 1 + (hung + 2) % 3).isPending());
            group.resume();
            settle(group);
            assertFalse(callOn(group, 1 + hung).isPending());
            verify(1, group);
        }
    }

    @Test
    void shouldKeepVoterSetWhenNodeJoinsLater() {
        final SimulatedGroup group = threeNodes();
        group.start(4, 4);
        group.partition(Map.of(1, 0, 2, 0, 3, 0, 4, 0));
        assertFalse(callOn(group, 4).isPending());
        group.partition(Map.of(1, 0, 2, 0, 3, 1, 4, 1));
        assertFalse(callOn(group, 1).isPending());
        assertTrue(callOn(group, 3).isPending());
        assertTrue(callOn(group, 4).isPending());
        // A restarted replica is also configured for four nodes, but adopts the existing voter set.
        group.kill(2);
        group.start(2, 4);
        group.partition(Map.of(1, 0, 2, 0, 3, 0, 4, 1));
        assertFalse(callOn(group, 2).isPending());
        group.partition(Map.of(1, 0, 2, 0, 3, 0, 4, 0));
        settle(group);
        verify(1, group);
    }

    @Test
    void shouldNotResetStateWhileVoterWithStateIsPartitioned() {
        final SimulatedGroup group = threeNodes();
        final Call before = callOn(group, 1);
        assertFalse(before.isPending());
        for (int node = 2; node <= 3; node++) {
            group.kill(node);
            group.start(node);
            group.partition(Map.of(1, 0, 2, 1, 3, 1));
            settle(group);
        }
        final Call after = callOn(group, 2);
        assertTrue(after.isPending());
        group.partition(Map.of(1, 0, 2, 0, 3, 0));
        settle(group);
        assertTrue(assertInstanceOf(StateLostException.class, after.submitted.failure)
                .hasSurvivor());
        group.process(3).recover(null);
        settle(group);
        final Call recovered = callOn(group, 2);
        assertEquals(List.of(before.command, recovered.command), recovered.seen);
    }

    @Test
    void shouldStopAndNameTheIndexIfOnRecoveryThrows() {
        final SimulatedGroup group = threeNodes();
        callOn(group, 1);
        for (int node = 2; node <= 3; node++) {
            group.kill(node);
            group.start(node);
        }
        group.partition(Map.of(1, 0, 2, 0, 3, 0));
        settle(group);
        final SimulatedGroup.Process failing = group.process(1);
        failing.machine.recoveryFails = true;
        group.process(3).recover(null);
        settle(group);
        final long origin = group.process(3).core.context.state().origin();
        final String message = failing.failure.getMessage();
        assertTrue(message.matches("onRecovery threw .* at log index " + origin + "\\..*"), message);
    }

    @Test
    void shouldNotReportLossOnLaggingReplicaAfterRecovery() throws IOException {
        int staleReplicas = 0;
        for (int stepsBeforeLag = 0; stepsBeforeLag < 40; stepsBeforeLag++) {
            final SimulatedGroup group = threeNodes();
            callOn(group, 1);
            for (int node = 1; node <= 2; node++) {
                group.kill(node);
                group.start(node);
            }
            group.partition(Map.of(1, 0, 2, 0, 3, 0));
            settle(group);
            group.process(1).recover(SimulatedGroup.emptySnapshot());
            for (int i = 0; i < stepsBeforeLag; i++) {
                step(group);
            }
            final SimulatedGroup.Process lagging = group.process(2);
            group.hang(lagging);
            if (!callOn(group, 1).isPending()) {
                staleReplicas += lagging.core.report().status().phase() == Phase.STATE_LOST ? 1 : 0;
                final Call afterRecovery = callOn(group, 2);
                group.resume();
                settle(group);
                assertNull(afterRecovery.submitted.failure);
                assertFalse(afterRecovery.isPending());
            }
        }
        assertTrue(staleReplicas > 0, "no replica lagged behind the recovery");
    }

    @Test
    void shouldFailOnMessageFormatMismatch() {
        final SimulatedGroup group = new SimulatedGroup(new SplittableRandom(1), 2);
        group.start(1);
        group.partition(Map.of(1, 0));
        final ReplicaCore core = group.process(1).core;
        final Member other = new Member(2, 1);
        final Epoch epoch = new Epoch(1, 1);
        core.onMessage(
                other,
                ReplicaMessages.allocate(ReplicaMessages.PREPARE, epoch, 0).flip());
        final ByteBuffer position = ReplicaMessages.allocate(ReplicaMessages.PROMISE, epoch, 1)
                .put((byte) 1)
                .flip();
        assertThrows(ReplicaFailure.class, () -> core.onMessage(other, position));
    }

    @Test
    void shouldIgnoreForeignMessages() {
        final SimulatedGroup group = threeNodes();
        for (final byte[] foreign : List.of(
                new byte[0],
                new byte[] {4},
                "x".repeat(100).getBytes(UTF_8),
                RecordingStateMachine.bytes(0x0101010101010101L),
                new byte[100])) {
            group.running().forEach(process -> process.core.onMessage(new Member(9, 9), ByteBuffer.wrap(foreign)));
        }
        assertFalse(callOn(group, 1).isPending());
        verify(1, group);
    }

    @Test
    void shouldMakeProgressWithNonReplicaMembers() {
        final SimulatedGroup group = new SimulatedGroup(new SplittableRandom(1), 2);
        for (int node = 1; node <= 2; node++) {
            group.start(node);
            group.addNonReplicaMember(node);
        }
        group.partition(Map.of(1, 0, 2, 0));
        assertFalse(callOn(group, 1).isPending());
        group.kill(2);
        group.start(2);
        group.partition(Map.of(1, 0, 2, 0));
        assertFalse(callOn(group, 2).isPending());
    }
}
