package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.gatun.engine.FuzzInput;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.CapturedFrames;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;

/**
 * Fuzzes the ring with untrusted frames in every protocol state. The input is a sequence of steps: frames that an
 * attacker injects, and cluster activity in between. Each frame is a heap segment of its exact length, so any
 * out-of-bounds read throws. No exception may escape.
 */
final class TotemFrameFuzzTest {
    private static final int NODES = 2;
    private static final int STEPS_MAX = 64;
    private static final RingSettings SETTINGS = new RingSettings().with("token", 1000);
    /** Maximum number of simulation steps per fuzz input. */
    private static final int WORK_MAX = 400_000;

    /** The simulated network drops frames beyond this number. */
    private static final int IN_FLIGHT_MAX = 4000;

    private static final int TAPPED = 16;
    private static final int MESSAGE_MAX = 3000;
    private static final long UNIT_NS = 20_000;
    private static final RingState[] STATES = {
        RingState.OPERATIONAL, RingState.GATHER, RingState.COMMIT, RingState.RECOVERY
    };
    private static final List<byte[]> CAPTURED = CapturedFrames.all();

    private final MemorySegment message = MemorySegment.ofArray(new byte[MESSAGE_MAX]);
    /** Number of messages that each node has yet to send. */
    private final int[] toSend = new int[NODES + 1];
    /** Whether all frames sent by each node are dropped. */
    private final boolean[] cut = new boolean[NODES + 1];

    /** The arrival times of the frames in flight. */
    private final Queue<Long> arrivalsNs = new ArrayDeque<>();

    private ScriptedRing cluster;
    private int work;

    @FuzzTest
    void shouldSurviveFrames(final byte[] bytes) {
        final FuzzInput input = new FuzzInput(bytes);
        try (ScriptedRing simulated = new ScriptedRing(NODES, SETTINGS, input.u8() % 2 == 0 ? 0 : -500)) {
            cluster = simulated;
            cluster.grouped = true;
            cluster.loss = hop -> cut[hop.from()] || !arrivalsNs.add(hop.timeNs());
            arrivalsNs.clear();
            work = 0;
            Arrays.fill(toSend, 0);
            Arrays.fill(cut, false);
            reach(STATES[input.u8() % STATES.length]);
            for (int i = 0; i < STEPS_MAX && input.hasRemaining(); i++) {
                step(input);
            }
            runNs(2_000_000_000L);
        }
    }

    /** Starts all nodes and runs until node 1 is in the given state. */
    private void reach(final RingState state) {
        cluster.nodes.forEach(ScriptedNode::start);
        while (cluster.node(1).ring.state() != state) {
            assertTrue(cluster.step(Long.MAX_VALUE));
        }
    }

    private void step(final FuzzInput input) {
        final int opcode = input.u8();
        final ScriptedNode node = cluster.node(1 + (opcode >> 4) % NODES);
        switch (opcode & 7) {
            case 0 -> node.inject(input.block());
            case 1 ->
                node.inject(patched(CAPTURED.get(input.u16() % CAPTURED.size()).clone(), node, input));
            case 2 ->
                node.inject(patched(CapturedFrames.swapped(CAPTURED.get(input.u16() % CAPTURED.size())), node, input));
            case 3 -> node.inject(patched(recent(input.u8()), node, input));
            case 4 -> runNs(UNIT_NS * input.u16());
            case 5 -> toSend[node.id] = Math.min(100, input.u8());
            case 6 -> cut[node.id] = input.u8() % 2 == 1;
            default -> restart(node);
        }
    }

    private static void restart(final ScriptedNode node) {
        node.kill();
        node.start();
    }

    private byte[] recent(final int age) {
        return cluster.wire.isEmpty()
                ? new byte[0]
                : cluster.wire
                        .get(cluster.wire.size() - 1 - age % cluster.wire.size())
                        .bytes()
                        .clone();
    }

    /** Corrupts a frame, optionally after giving it the node's current ring id. */
    private static byte[] patched(final byte[] frame, final ScriptedNode node, final FuzzInput input) {
        final int mode = input.u8();
        if ((mode & 8) != 0 && frame.length > 41) {
            final int at = switch (frame[3]) {
                case 0 -> 29;
                case 1 -> 25;
                default -> 17;
            };
            final RingId ring = node.ring.ringId();
            ByteBuffer.wrap(frame)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(at, ring.representative())
                    .putLong(at + 4, ring.sequence());
        }
        return input.patched(frame, mode);
    }

    private void runNs(final long ns) {
        final long end = cluster.nowNs() + ns;
        while (work < WORK_MAX && cluster.step(end)) {
            work++;
            cluster.nodes.forEach(this::send);
            cluster.wire.subList(0, Math.max(0, cluster.wire.size() - TAPPED)).clear();
            while (!arrivalsNs.isEmpty() && arrivalsNs.element() <= cluster.nowNs()) {
                arrivalsNs.remove();
            }
            assertTrue(arrivalsNs.size() < IN_FLIGHT_MAX, "frames multiply");
        }
    }

    private void send(final ScriptedNode node) {
        while (toSend[node.id] > 0
                && !node.isSynchronising
                && node.multicast(message, Integer.remainderUnsigned(toSend[node.id] * 0x9E3779B9, MESSAGE_MAX))) {
            toSend[node.id]--;
        }
    }
}
