package org.gatun.coordination.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.gatun.Member;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Message;
import org.gatun.coordination.wire.Position;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Reply.Status;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.Response;
import org.gatun.coordination.wire.Wire;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests that a store's messages, commands, results and snapshot keep the formats of release 1.0. Each line of the file
 * has a name and bytes. With {@code -Dgatun.record=true}, the file is first replaced by what the current code writes.
 */
final class FrozenMessagesTest {
    private static final Path FILE = Path.of("src/test/resources/frozen/messages.txt");
    private static final HexFormat HEX = HexFormat.of();
    private static final String SESSION = "\0session/2r.3.4711.1";
    private static final long CLIENT = 0x0102030405060708L;
    private static final long FIRST_INDEX = 1000;
    private static final Position SEEN = new Position(900, 901);
    private static final List<Request> WRITES = List.of(
            new Request(Op.OPEN, SESSION, 16_000),
            new Request(Op.PUT, "owned", 0, SESSION, "mine".getBytes(US_ASCII)),
            new Request(Op.PUT, "gone", Request.ANY, "", "soon".getBytes(US_ASCII)),
            new Request(Op.DELETE, "gone", FIRST_INDEX + 2),
            new Request(Op.ADD, "sum", -5),
            new Request(Op.PUT, "sum", 0),
            new Request(Op.ENQUEUE, "\0lock/l\0b", 0, SESSION, Wire.EMPTY),
            new Request(Op.ENQUEUE, "\0lock/l\0a", 0, SESSION, Wire.EMPTY),
            new Request(Op.RENEW, SESSION, 17_000),
            new Request(Op.REVOKE, SESSION, 0),
            Request.ofNodes(Op.SET_QUOTA, "2", 1_000_000, Set.of(1, 2)),
            new Request(
                    Op.TRANSACTION,
                    "",
                    0,
                    "",
                    Wire.encode(
                            List.of(new Request(Op.PUT, "both", 0), new Request(Op.DELETE, "gone", 0)),
                            (all, out) -> Wire.writeList(out, all, Request::write))));

    private static final Map<String, String> FROZEN = new LinkedHashMap<>();

    @BeforeAll
    static void readFile() throws IOException {
        if (Boolean.getBoolean("gatun.record")) {
            Files.createDirectories(FILE.getParent());
            Files.write(
                    FILE,
                    written().entrySet().stream()
                            .map(line -> line.getKey() + " | " + line.getValue())
                            .toList());
        }
        for (final String line : Files.readAllLines(FILE)) {
            final String[] fields = line.split(" \\| ", -1);
            FROZEN.put(fields[0], fields[1]);
        }
    }

    /** Returns a message of each kind, for each operation and status. */
    private static Map<String, Message> messages() {
        final Map<String, Message> messages = new LinkedHashMap<>();
        messages.put("probe", new Message.Probe());
        messages.put("report", new Message.Report(2, Phase.READY, "ready", Set.of(1, 2, 3), Duration.ofSeconds(16)));
        messages.put("offer", new Message.Offer(SEEN, 20));
        messages.put("reset", new Message.Reset(21));
        messages.put("other-version", new Message.OtherVersion(3));
        for (final Op op : Op.values()) {
            final Request request = new Request(op, "k\u00e9y", 23, SESSION, "value".getBytes(US_ASCII), "guard");
            messages.put("call-" + op, frameOf(new Call(CLIENT, 24, 22, SEEN, request), Call::write, Call::read));
        }
        final List<KeyValue> entries = List.of(
                KeyValue.of("owned", 25, SESSION, "value".getBytes(US_ASCII)),
                new KeyValue("gone", 26, "", Wire.EMPTY, /* isDeleted= */ true));
        for (final Status status : Status.values()) {
            final Reply reply = status == Status.OK ? Reply.of(27, entries) : Reply.failure(status, "why");
            messages.put("response-" + status, frameOf(new Response(24, SEEN, reply), Response::write, Response::read));
        }
        return messages;
    }

    /** The content is decoded once, so that its reader is tested too. */
    private static <T> Message frameOf(final T content, final Wire.Writer<T> writer, final Wire.Reader<T> reader) {
        final T decoded = Wire.decode(ByteBuffer.wrap(Wire.encode(content, writer)), reader);
        return new Message.Frame(21, 28, 29, /* isLast= */ true, Wire.encode(decoded, writer));
    }

    /** Returns what the current code writes: the messages, and then the commands, results and snapshot of a store. */
    private static Map<String, String> written() throws IOException {
        final Map<String, String> written = new LinkedHashMap<>();
        messages().forEach((name, message) -> written.put(name, HEX.formatHex(message.encode())));
        final StoreMachine machine = new StoreMachine();
        machine.onRecovery(SEEN.state());
        for (int i = 0; i < WRITES.size(); i++) {
            final byte[] command =
                    Wire.encode(new Call(CLIENT, i + 1, Math.min(i, 4), SEEN, WRITES.get(i)), Call::write);
            written.put("command-" + i, HEX.formatHex(command));
            written.put("result-" + i, HEX.formatHex(machine.apply(FIRST_INDEX + i, ByteBuffer.wrap(command))));
        }
        written.put("snapshot", snapshotOf(machine));
        return written;
    }

    private static String snapshotOf(final StoreMachine machine) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(bytes);
        return HEX.formatHex(bytes.toByteArray());
    }

    private static ByteBuffer frozen(final String name) {
        return ByteBuffer.wrap(HEX.parseHex(FROZEN.get(name)));
    }

    @Test
    void shouldWriteTheFrozenBytes() throws IOException {
        final Map<String, String> written = written();
        assertEquals(FROZEN.keySet(), written.keySet());
        FROZEN.forEach((name, hex) -> assertEquals(hex, written.get(name), name));
    }

    @Test
    void shouldReadEveryKindOfMessage() {
        messages()
                .forEach((name, expected) -> assertEquals(
                        HEX.formatHex(expected.encode()),
                        HEX.formatHex(Message.decode(frozen(name)).encode()),
                        name));
        assertEquals(
                Set.of(Message.class.getPermittedSubclasses()),
                messages().values().stream().map(Message::getClass).collect(Collectors.toSet()));
    }

    @Test
    void shouldRestoreTheSnapshot() throws IOException {
        final StoreMachine machine = new StoreMachine();
        machine.restore(new ByteArrayInputStream(frozen("snapshot").array()));
        assertEquals(FROZEN.get("snapshot"), snapshotOf(machine));
        final CompletableFuture<Reply> page = new CompletableFuture<>();
        final Call list = Call.ofServer(SEEN, new Request(Op.LIST, "", Request.ANY));
        machine.queries.add(machine.queries.create(list, page, new QueryScheduler.ClientQueue()));
        machine.evaluateQueries();
        final List<KeyValue> entries = page.resultNow().entries();
        assertEquals("[both@1011, owned@1001, sum@1004]", entries.toString());
        assertEquals(
                new Member(3, 4711, 99), ReservedKeys.memberOf(entries.get(1).session()));
        assertEquals("-5", new String(entries.getLast().value(), US_ASCII));
        // The snapshot has the reply, so a repeated command is not applied again.
        assertEquals(FROZEN.get("result-4"), HEX.formatHex(machine.apply(2 * FIRST_INDEX, frozen("command-4"))));
    }
}
