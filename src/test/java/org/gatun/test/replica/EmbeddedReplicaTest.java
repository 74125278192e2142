package org.gatun.test.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.gatun.test.engines.Await.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.StateMachine;
import org.gatun.embedded.GatunEngine;
import org.gatun.embedded.GatunEngineBuilder;
import org.gatun.ipc.api.CsError;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that ordinary use and operation keep a replicated state, with embedded engines on the loopback interface. */
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EmbeddedReplicaTest {
    private static final String NAME = "rows";

    /** The heap of a child process, in MiB. */
    private static final int HEAP_MIB = 80;

    private static final int ROW_BYTES = 64 * 1024;
    private static final int ROWS_PER_MIB = 1024 * 1024 / ROW_BYTES;

    private final int port = freePort();
    private final List<GatunEngine> engines = new ArrayList<>();
    private final List<Gatun> sessions = new ArrayList<>();
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    /** A list of rows. A command appends as many as it says and returns the total, but "null" returns {@code null}. */
    private static final class Rows implements StateMachine {
        private final List<byte[]> rows = new ArrayList<>();

        @Override
        public byte[] apply(final long index, final ByteBuffer command) {
            final String text = UTF_8.decode(command).toString().strip();
            if (text.equals("null")) {
                return null;
            }
            for (int i = Integer.parseInt(text); i > 0; i--) {
                rows.add(row(rows.size()));
            }
            return Integer.toString(rows.size()).getBytes(UTF_8);
        }

        private static byte[] row(final int number) {
            final byte[] row = new byte[ROW_BYTES];
            Arrays.fill(row, (byte) number);
            return row;
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            for (final byte[] row : rows) {
                out.write(row);
            }
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            rows.clear();
            for (byte[] row = in.readNBytes(ROW_BYTES); row.length > 0; row = in.readNBytes(ROW_BYTES)) {
                assertArrayEquals(row(rows.size()), row);
                rows.add(row);
            }
        }
    }

    /**
     * An engine and a replica in a process with a small heap. The arguments are the port, the node id and the number of
     * nodes. Each input line is a command, which "flood" precedes with a bulk load. Each output line is a result.
     */
    static final class Child {
        private static final int FLOOD_COMMAND_BYTES = 1024;

        private Child() {}

        public static void main(final String[] arguments) {
            final PrintStream results = System.out;
            // The engine logs to standard output by default.
            System.setOut(System.err);
            final int[] numbers =
                    Arrays.stream(arguments).mapToInt(Integer::parseInt).toArray();
            final Replica replica =
                    startEngine(numbers[0], numbers[1], numbers[2]).connect().replicate(NAME, new Rows());
            replica.initialize();
            for (String line = IO.readln(); line != null; line = IO.readln()) {
                results.println(line.equals("flood") ? flood(replica) : replica.submit(line));
            }
        }

        /** Submits commands of one and a half times the heap size without waiting, and counts their results. */
        private static String flood(final Replica replica) {
            final byte[] command =
                    "0".concat(" ".repeat(FLOOD_COMMAND_BYTES - 1)).getBytes(UTF_8);
            final AtomicInteger missing = new AtomicInteger(3 * HEAP_MIB * 1024 * 1024 / FLOOD_COMMAND_BYTES / 2);
            CompletableFuture<?> last = null;
            for (int i = missing.get(); i > 0; i--) {
                last = replica.submitAsync(command).thenRun(missing::decrementAndGet);
            }
            last.join();
            return missing + " missing";
        }
    }

    static int freePort() {
        try (DatagramSocket socket = new DatagramSocket()) {
            return socket.getLocalPort();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static GatunEngine startEngine(final int port, final int self, final int nodes) {
        final GatunEngineBuilder builder = GatunEngine.builder().port(port).self(self);
        IntStream.rangeClosed(1, nodes).forEach(node -> builder.node(node, "127.0.0." + node));
        return builder.start();
    }

    private void startEngines(final int nodes) {
        IntStream.rangeClosed(1, nodes).forEach(node -> engines.add(startEngine(port, node, nodes)));
        engines.forEach(engine -> sessions.add(engine.connect()));
        sessions.forEach(gatun -> gatun.quorum().await(state -> state.nodeIds().size() == nodes, Await.TIMEOUT));
    }

    private Replica replicate(final int node) {
        return sessions.get(node - 1).replicate(NAME, new Rows());
    }

    /** Starts three voters among this many nodes, and appends ten rows. The replica of node n is at index n - 1. */
    private List<Replica> startVoters(final int nodes) {
        startEngines(nodes);
        final List<Replica> replicas = new ArrayList<>();
        sessions.subList(0, 3)
                .forEach(gatun -> replicas.add(gatun.replicate(
                        NAME, new Rows(), ReplicaOptions.defaults().withVoterCount(3))));
        replicas.getFirst().initialize();
        replicas.forEach(replica -> replica.awaitReady(TIMEOUT));
        IntStream.range(0, 10).forEach(i -> append(replicas.get(i % 3)));
        return replicas;
    }

    private static int append(final Replica replica) {
        return Integer.parseInt(new String(replica.submit("1".getBytes(UTF_8), TIMEOUT), UTF_8));
    }

    private Replica restart(final List<Replica> replicas, final int node) {
        replicas.get(node - 1).close();
        replicas.set(node - 1, replicate(node));
        return replicas.get(node - 1);
    }

    private Process startChild(final int node, final int nodes) throws IOException {
        final List<String> command = JavaPrograms.command(Child.class, "" + port, "" + node, "" + nodes);
        command.addAll(1, List.of("-Xmx" + HEAP_MIB + "m", "-XX:+ExitOnOutOfMemoryError"));
        final File log = CheckoutPaths.work("embedded-replicas-" + port)
                .resolve("log" + processes.size())
                .toFile();
        processes.add(new ProcessBuilder(command).redirectError(log).start());
        return processes.getLast();
    }

    private static String submit(final Process child, final String command) throws IOException {
        child.outputWriter().append(command).append('\n').flush();
        return child.inputReader().readLine();
    }

    @AfterEach
    void stop() {
        processes.forEach(Process::destroyForcibly);
        sessions.forEach(Gatun::close);
        engines.forEach(GatunEngine::close);
    }

    @Test
    void shouldKeepTheStateThroughARollingRestartAfterANullResult() {
        final List<Replica> replicas = startVoters(3);
        assertEquals("", replicas.getFirst().submit("null"));
        for (int node = 3; node > 0; node--) {
            restart(replicas, node).awaitReady(TIMEOUT);
        }
        assertEquals(11, append(replicas.getLast()));
    }

    @Test
    void shouldKeepACopyAndReportTheLossWhenTwoRestartWithoutTheThird() {
        final List<Replica> replicas = startVoters(3);
        replicas.getLast().close();
        assertEquals(11, append(replicas.getFirst()));
        for (int node = 1; node <= 2; node++) {
            final Replica restarted = restart(replicas, node);
            assertEquals(Phase.NO_QUORUM, restarted.status().phase());
            assertEquals(
                    CsError.TIMEOUT,
                    assertThrows(GatunException.class, () -> restarted.awaitReady(Duration.ofMillis(200)))
                            .error());
        }
        final Replica third = restart(replicas, 3);
        assertTrue(assertThrows(StateLostException.class, () -> append(third)).hasSurvivor());
        assertThrows(StateLostException.class, third::initialize);
        third.recoverFromSurvivor();
        assertEquals(12, append(third));
    }

    @Test
    void shouldGrowToFiveVotersAndRetireTheFirstTwo() {
        final List<Replica> replicas = startVoters(5);
        final Replica fourth = replicate(4);
        final Replica fifth = replicate(5);
        fifth.changeVoters(Set.of(1, 2, 3, 4, 5), TIMEOUT);
        fifth.changeVoters(Set.of(3, 4, 5), TIMEOUT);
        for (int node = 1; node <= 3; node++) {
            replicas.get(node - 1).close();
            assertEquals(10 + node, append(fourth));
        }
    }

    /** The listeners block until the commands have completed, on the nodes of both the leader and the caller. */
    @Test
    void shouldNotWaitForTheListenerOfAnotherGroup() {
        final List<Replica> replicas = startVoters(3);
        final CompletableFuture<Void> released = new CompletableFuture<>();
        try {
            for (int i = 0; i < sessions.size(); i++) {
                final CompletableFuture<Void> blocked = new CompletableFuture<>();
                final Group other = sessions.get(i).join("other" + i, (from, message) -> {
                    blocked.complete(null);
                    released.join();
                });
                other.send("block");
                blocked.join();
                assertEquals(11 + i, append(replicas.get(1)));
            }
        } finally {
            released.complete(null);
        }
    }

    @Test
    void shouldTransferAStateOfMoreThanAThirdOfTheHeap() throws IOException, InterruptedException {
        final String rows = Integer.toString(2 * HEAP_MIB * ROWS_PER_MIB / 5);
        final List<Process> first = List.of(startChild(1, 3), startChild(2, 3), startChild(3, 3));
        for (final Process child : first) {
            assertEquals("0", submit(child, "0"));
        }
        assertEquals(rows, submit(first.getFirst(), rows));
        first.getLast().destroyForcibly().waitFor();
        assertEquals(rows, submit(startChild(3, 3), "0"));
        assertEquals(rows, submit(first.get(0), "0"));
        assertEquals(rows, submit(first.get(1), "0"));
    }

    @Test
    void shouldCompleteABulkLoadThatExceedsTheHeap() throws IOException {
        assertEquals("0 missing", submit(startChild(1, 1), "flood"));
    }
}
