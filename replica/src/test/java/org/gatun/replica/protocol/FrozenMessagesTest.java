package org.gatun.replica.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.gatun.Member;
import org.gatun.StateLostException;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.LogClock;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.replica.wire.Batch;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.ReplicaMessages;
import org.gatun.replica.wire.VoterSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the replicas' messages keep the formats of release 1.0. Three replicas go through a scenario, in which they
 * must send each frozen message byte for byte, and act on it. They may send others too. Their ids and clocks are constant
 * within a step, so the bytes do not depend on the order of events.
 *
 * <p>Each line of the file has a message's name, its meaning and its bytes. With {@code -Dgatun.record=true}, the file is
 * first replaced by what the current code sends.
 */
final class FrozenMessagesTest {
    private static final Path FILE = Path.of("src/test/resources/frozen/messages.txt");
    private static final HexFormat HEX = HexFormat.of();
    private static final int VOTERS = 3;
    /** The first log index. */
    private static final long WALL_CLOCK_US = 1_000_000;
    /** A replica votes only for indexes that its clock has reached. Only a promise has the reading. */
    private static final long CLOCK_LEAD_US = 1000;
    /** About three batches, so that only a replica that has just left can catch up without a snapshot. */
    private static final long LOG_BYTES = 500;

    private final Map<Byte, String> kinds = new TreeMap<>();
    private final Deque<Runnable> events = new ArrayDeque<>();
    /** The last message of each kind in each step. */
    private final Map<String, String> named = new LinkedHashMap<>();

    private final List<String> sent = new ArrayList<>();

    @TempDir
    Path temporary;

    private List<Node> view = List.of();
    private String step = "start";
    private boolean isPromising;

    FrozenMessagesTest() throws IllegalAccessException {
        for (final Field field : ReplicaMessages.class.getDeclaredFields()) {
            if (field.getType() == byte.class) {
                kinds.put(field.getByte(null), field.getName());
            }
        }
    }

    @Test
    void shouldKeepTheFormatOfEveryKind() throws IOException {
        runScenario();
        if (Boolean.getBoolean("gatun.record")) {
            final List<String> lines = new ArrayList<>();
            named.forEach((name, hex) -> lines.add(name + " | " + describe(hex) + " | " + hex));
            Files.createDirectories(FILE.getParent());
            Files.write(FILE, lines);
        }
        for (final String line : Files.readAllLines(FILE)) {
            final String[] fields = line.split(" \\| ", -1);
            assertEquals(fields[1], describe(fields[2]), fields[0]);
            assertTrue(sent.contains(fields[2]), () -> "not sent: " + line + "\nbut: " + named.get(fields[0]));
        }
        final String frozen = Files.readString(FILE);
        kinds.values().forEach(kind -> assertTrue(frozen.contains("/" + kind + " "), "no frozen message is a " + kind));
    }

    private void runScenario() {
        final Node one = new Node(1, 101);
        final Node two = new Node(2, 102);
        final Node three = new Node(3, 103);
        one.core.recover(Outcome.INITIALIZE, null);
        install(one, two, three);
        step = "commit";
        commit(two, 11, 12, 13);
        tick();

        step = "minority";
        install(one, two);
        commit(one, 14, 15);
        step = "entries";
        install(one, two, three);
        tick();
        assertEquals(List.of(11L, 12L, 13L, 14L, 15L), three.machine.log());
        assertEquals(0, one.machine.snapshots + two.machine.snapshots);

        step = "snapshot";
        final Node restarted = new Node(3, 203);
        install(one, two, restarted);
        tick();
        commit(restarted, 16);
        assertEquals(List.of(11L, 12L, 13L, 14L, 15L, 16L), restarted.machine.log());
        assertEquals(1, one.machine.snapshots + two.machine.snapshots);

        step = "loss";
        final Node first = new Node(1, 201);
        final Node second = new Node(2, 202);
        restarted.isApplierHung = true;
        install(first, second, restarted);
        // The others repeat their fetches, and learn that the snapshot is not ready.
        tick();
        tick();
        restarted.resume();
        final SubmittedCommand refused = restarted.submit(17);
        run();
        assertInstanceOf(StateLostException.class, refused.failure);

        step = "recovery";
        restarted.core.recover(Outcome.RECOVER_FROM_SURVIVOR, null);
        run();
        commit(first, 18);
        assertEquals(List.of(11L, 12L, 13L, 14L, 15L, 16L, 18L), first.machine.log());

        step = "voters";
        first.core.requestVoters(VoterSet.of(Set.of(1, 2)));
        run();
        tick();
        assertEquals(Set.of(1, 2), second.core.report().status().voters());
    }

    private void install(final Node... nodes) {
        view.forEach(node -> node.core.onRingEnd());
        view = List.of(nodes);
        final List<Member> members = Stream.of(nodes).map(node -> node.member).toList();
        view.forEach(node -> node.core.onView(members, node.member));
        run();
    }

    private void commit(final Node node, final long... commands) {
        final List<SubmittedCommand> submitted = new ArrayList<>();
        for (final long command : commands) {
            submitted.add(node.submit(command));
        }
        run();
        for (final SubmittedCommand command : submitted) {
            assertNotNull(command.response, step);
            assertNull(command.failure, step);
        }
    }

    private void tick() {
        view.forEach(node -> node.core.onTick());
        run();
    }

    private void run() {
        while (!events.isEmpty()) {
            events.remove().run();
        }
    }

    /** The order of a position's votes has no meaning, and differs between JVMs. */
    private static byte[] withSortedVotes(final byte[] bytes) {
        final ByteBuffer message = ByteBuffer.wrap(bytes.clone());
        final byte kind = ReplicaMessages.getKind(message);
        if (kind == ReplicaMessages.PROMISE || kind == ReplicaMessages.DECISION) {
            Epoch.get(message);
            final LogPosition position = LogPosition.get(message.duplicate());
            position.with(position.voters(), new TreeMap<>(position.votes())).put(message);
        }
        return message.array();
    }

    /** Decodes a message. The fields of most kinds are longs that only their handler decodes. */
    private String describe(final String hex) {
        final ByteBuffer message = ByteBuffer.wrap(HEX.parseHex(hex));
        final byte kind = ReplicaMessages.getKind(message);
        final String header = kinds.get(kind) + " epoch=" + Epoch.get(message).number();
        return switch (kind) {
            case ReplicaMessages.PROMISE -> header + describe(LogPosition.get(message));
            case ReplicaMessages.DECISION -> {
                final Decision decision = Decision.get(message);
                yield header + " " + decision.outcome() + " leader="
                        + decision.leader().nodeId() + ":" + decision.leader().pid() + ":"
                        + decision.leader().incarnation() + describe(decision.start());
            }
            case ReplicaMessages.COMMAND -> {
                final Batch batch = ReplicaMessages.batchOf(message);
                yield "%s firstNumber=%d firstPending=%d count=%d commands=%s"
                        .formatted(
                                header,
                                batch.firstNumber(),
                                batch.firstPending(),
                                batch.count(),
                                HEX.formatHex(batch.commands()));
            }
            default -> header;
        };
    }

    private static String describe(final LogPosition position) {
        final VoterSet voters = position.voters();
        return " promised=%d joined=%d index=%d origin=%d recovered=%d pristine=%s active=%s voters=%s next=%s replaced=%s"
                .formatted(
                        position.promised(),
                        position.epoch().number(),
                        position.index(),
                        position.state().origin(),
                        position.state().recovered().size(),
                        position.has(LogPosition.PRISTINE),
                        position.has(LogPosition.ACTIVE),
                        voters.nodes(),
                        voters.next(),
                        voters.replaced());
    }

    /** A replica in memory. Its messages and tasks run in the order of their creation. */
    private final class Node implements ReplicaHost {
        private final Member member;
        private final RecordingStateMachine machine = new RecordingStateMachine();
        private final List<Runnable> hungTasks = new ArrayList<>();
        private final ReplicaCore core;
        private boolean isApplierHung;

        Node(final int node, final int pid) {
            member = new Member(node, pid, 1000L + pid);
            core = new ReplicaCore(new ReplicaContext(
                    machine,
                    new ReplicaContext.Settings(
                            VOTERS, /* isReplacement= */ false, Set.of(), temporary, 1 << 20, LOG_BYTES),
                    null,
                    this,
                    () -> (long) step.hashCode() << Integer.SIZE | pid << 2,
                    new LogClock(
                            () -> WALL_CLOCK_US * (step.equals("recovery") ? 2 : 1) + (isPromising ? 0 : CLOCK_LEAD_US),
                            () -> 0)));
        }

        SubmittedCommand submit(final long command) {
            return core.submit(new SubmittedCommand(RecordingStateMachine.bytes(command), null));
        }

        void resume() {
            isApplierHung = false;
            events.addAll(hungTasks);
            hungTasks.clear();
            FrozenMessagesTest.this.run();
        }

        @Override
        public void send(final ByteBuffer message) {
            deliver(view, message);
        }

        @Override
        public void sendDatagram(final int nodeId, final ByteBuffer message) {
            deliver(view.stream().filter(node -> node.member.nodeId() == nodeId).toList(), message);
        }

        private void deliver(final List<Node> receivers, final ByteBuffer message) {
            final byte[] bytes = new byte[message.remaining()];
            message.duplicate().get(bytes);
            final String hex = HEX.formatHex(withSortedVotes(bytes));
            sent.add(hex);
            final String kind = kinds.get(ReplicaMessages.getKind(ByteBuffer.wrap(bytes)));
            named.put(step + "/" + kind, hex);
            events.add(() -> {
                isPromising = kind.equals("PREPARE");
                receivers.forEach(node -> node.core.onMessage(member, ByteBuffer.wrap(bytes)));
            });
        }

        @Override
        public void run(final Worker worker, final Runnable task) {
            (worker == Worker.APPLIER && isApplierHung ? hungTasks : events).add(task);
        }

        @Override
        public void update(final Runnable event) {
            event.run();
        }

        @Override
        public void log(final Level level, final String message, final Throwable cause) {}
    }
}
