package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.ReplicaContext;

/** The steps of which scenarios in a {@link SimulatedGroup} consist. The commands are the numbers from 1. */
abstract class ScriptedGroupTest {
    /** The tick in progress when a command is submitted counts, and one is left for the messages. */
    static final int MAX_TICKS = ReplicaContext.TICKS_PER_STALL_BOUND - 2;

    SimulatedGroup group;
    long lastCommand;
    long maxBacklogBytes = Long.MAX_VALUE;
    long seed;
    long wallClockUs;

    /** Starts the voters, and commits the first command. */
    final void start(final int nodes, final boolean isDurable) {
        group = new SimulatedGroup(new SplittableRandom(nodes + seed), nodes);
        group.setMaxBacklogBytes(maxBacklogBytes);
        group.stepWallClocks(wallClockUs);
        if (isDurable) {
            group.setDurable();
        }
        IntStream.rangeClosed(1, nodes).forEach(group::start);
        separate();
        assertEquals(0, ticksToCommit(1));
    }

    final void startDurable(final int nodes) {
        start(nodes, /* isDurable= */ true);
    }

    final void startInMemory(final int nodes) {
        start(nodes, /* isDurable= */ false);
    }

    static Map<Integer, Integer> partitions(final Integer... separated) {
        return IntStream.rangeClosed(1, 20)
                .boxed()
                .collect(Collectors.toMap(
                        node -> node, node -> List.of(separated).contains(node) ? 1 : 0));
    }

    /** Separates the given nodes from the rest. */
    final void separate(final Integer... nodes) {
        group.partition(partitions(nodes));
    }

    final void tick(final int count) {
        for (int i = 0; i < count; i++) {
            stepAll();
            group.tick();
        }
        stepAll();
    }

    final void stepAll() {
        for (int steps = 0; group.step(); steps++) {
            assertTrue(steps < 200_000, "the group did not become idle");
        }
    }

    final SubmittedCommand submit(final int node) {
        final SubmittedCommand submitted = group.process(node).submit(RecordingStateMachine.bytes(++lastCommand));
        stepAll();
        return submitted;
    }

    final int ticksToCommit(final int node) {
        final SubmittedCommand submitted = submit(node);
        int ticks = 0;
        for (; submitted.response == null; ticks++) {
            assertTrue(ticks < MAX_TICKS, group.process(node).core.report().describeDelay());
            tick(1);
        }
        return ticks;
    }

    final void commit(final int node, final int count) {
        IntStream.range(0, count).forEach(i -> ticksToCommit(node));
    }

    /** Restarts processes, and connects all running ones. */
    final void restart(final Integer... nodes) {
        for (final int node : nodes) {
            group.kill(node);
            group.start(node);
        }
        separate();
    }

    final int leader(final int askedNode) {
        return group.process(askedNode).status().leader().orElseThrow().nodeId();
    }

    /** Checks that a replica has applied all commands so far. */
    final void assertComplete(final int node) {
        assertEquals(lastCommand, group.process(node).machine.log().size());
    }
}
