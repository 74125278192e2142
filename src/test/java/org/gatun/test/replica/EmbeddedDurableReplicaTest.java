package org.gatun.test.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.gatun.test.engines.Await.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateMachine;
import org.gatun.embedded.GatunEngine;
import org.gatun.ipc.api.CsError;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.TimeoutFactor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests that three durable replicas on embedded engines survive operator mistakes, bad commands and a large state. */
@Tag("full")
@Tag("busy")
@Timeout(value = 6, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EmbeddedDurableReplicaTest {
    private static final String NAME = "sum";
    private static final int NODES = 3;
    private static final Duration STALL_BOUND = ReplicaOptions.defaults().stallBound();
    private static final int MEGABYTE = 1_000_000;
    private static final int LARGE_STATE_MB = 500;
    private static final Duration LARGE_STATE_TIMEOUT = TimeoutFactor.scale(Duration.ofMinutes(3));

    private final List<GatunEngine> engines = new ArrayList<>();
    /** The session of node n is at index n - 1. */
    private final List<Gatun> sessions = new ArrayList<>();
    /** The latest replica of each node, by node id. */
    private final Replica[] replicas = new Replica[NODES + 1];

    @TempDir
    private Path root;

    /** Adds the number in each command, and throws for a malformed one. */
    private static class Sum implements StateMachine {
        long sum;
        volatile int restores;

        long parse(final String command) {
            return Long.parseLong(command);
        }

        @Override
        public byte[] apply(final long index, final ByteBuffer command) {
            sum += parse(UTF_8.decode(command).toString().strip());
            return Long.toString(sum).getBytes(UTF_8);
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(sum);
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
            restores++;
        }
    }

    /** A later release of {@link Sum}, which ignores a malformed command. */
    private static final class TolerantSum extends Sum {
        @Override
        long parse(final String command) {
            return command.matches("\\d+") ? super.parse(command) : 0;
        }
    }

    /** Overflows the stack on one command. */
    private static final class PoisonedSum extends Sum {
        @Override
        long parse(final String command) {
            if (command.equals("poison")) {
                throw new StackOverflowError();
            }
            return super.parse(command);
        }
    }

    /** A state of as many megabytes as the sum. They are all the same, so the test needs no large heap. */
    private static final class Megabytes extends Sum {
        private final byte[] content = new byte[MEGABYTE];
        private volatile int captures;

        Megabytes() {
            new Random(1).nextBytes(content);
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            write(sum, out);
        }

        @Override
        public Optional<SnapshotWriter> captureSnapshot() {
            final long megabytes = sum;
            captures++;
            return Optional.of(out -> write(megabytes, out));
        }

        private void write(final long megabytes, final OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(megabytes);
            for (long i = 0; i < megabytes; i++) {
                out.write(content);
            }
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            super.restore(in);
            final byte[] found = new byte[MEGABYTE];
            for (long i = 0; i < sum; i++) {
                new DataInputStream(in).readFully(found);
                assertArrayEquals(content, found);
            }
            assertEquals(-1, in.read());
        }
    }

    @BeforeEach
    void startEngines() {
        final int port = EmbeddedReplicaTest.freePort();
        IntStream.rangeClosed(1, NODES)
                .forEach(node -> engines.add(EmbeddedReplicaTest.startEngine(port, node, NODES)));
        engines.forEach(engine -> sessions.add(engine.connect()));
        sessions.forEach(gatun -> gatun.quorum().await(state -> state.nodeIds().size() == NODES, Await.TIMEOUT));
    }

    @AfterEach
    void stop() {
        sessions.forEach(Gatun::close);
        engines.forEach(GatunEngine::close);
    }

    private ReplicaOptions in(final String directory) {
        return ReplicaOptions.defaults().withDirectory(root.resolve(directory)).withStartTimeout(TIMEOUT);
    }

    private Replica start(final int node, final StateMachine machine, final ReplicaOptions options) {
        replicas[node] = sessions.get(node - 1).replicate(NAME, machine, options);
        return replicas[node];
    }

    private Replica start(final int node, final StateMachine machine) {
        return start(node, machine, in("node" + node));
    }

    /** Starts a replica on each node, and creates the state. Returns the machines in the order of the nodes. */
    private <T extends StateMachine> List<T> initialize(final Supplier<T> factory) {
        final List<T> machines = Stream.generate(factory).limit(NODES).toList();
        IntStream.rangeClosed(1, NODES).forEach(node -> start(node, machines.get(node - 1)));
        IntStream.rangeClosed(1, NODES).forEach(node -> replicas[node].initialize(TIMEOUT));
        // Every replica must have seen the others vote, and with that their directories.
        IntStream.rangeClosed(1, NODES).forEach(node -> submit(node, "0"));
        return machines;
    }

    private long submit(final int node, final String command) {
        return Long.parseLong(new String(replicas[node].submit(command.getBytes(UTF_8), TIMEOUT), UTF_8));
    }

    private void close(final int... nodes) {
        IntStream.of(nodes).forEach(node -> replicas[node].close());
    }

    /** Asserts that a call throws FAILED_OPERATION with this text, and returns the whole message. */
    private static String assertFails(final String text, final Executable call) {
        final GatunException failure = assertThrows(GatunException.class, call);
        assertEquals(CsError.FAILED_OPERATION, failure.error(), failure::toString);
        assertTrue(failure.getMessage().contains(text), failure::toString);
        return failure.getMessage();
    }

    @Test
    void shouldRefuseTheNewerDirectoryOfAnotherCluster() {
        initialize(Sum::new);
        submit(1, "100");
        try (GatunEngine other = EmbeddedReplicaTest.startEngine(EmbeddedReplicaTest.freePort(), 1, 1);
                Gatun gatun = other.connect();
                Replica foreign = gatun.replicate(NAME, new Sum(), in("foreign"))) {
            foreign.initialize(TIMEOUT);
            foreign.submit("7");
        }
        close(1, 2, 3);

        start(1, new Sum(), in("foreign"));
        start(2, new Sum());
        start(3, new Sum());
        assertFails("another state", () -> replicas[1].awaitClosed(TIMEOUT));
        assertEquals(100, submit(3, "0"));
        start(1, new Sum());
        assertEquals(100, submit(1, "0"));
    }

    @Test
    void shouldRefuseToStartWithoutItsVolume() {
        initialize(Sum::new);
        submit(1, "1");
        close(2);
        assertFails("Mount the volume", () -> start(2, new Sum(), in("volume/node2")));
        assertFails("Mount its volume", () -> start(2, new Sum(), in("empty")).awaitReady(TIMEOUT));
        assertEquals(11, submit(1, "10"));

        close(1, 3);
        start(2, new Sum());
        start(3, new Sum());
        assertEquals(11, submit(2, "0"));
    }

    @Test
    void shouldThrowInsteadOfIgnoringARestoreOverAnIntactState() {
        initialize(Sum::new);
        final InputStream snapshot = new ByteArrayInputStream(
                ByteBuffer.allocate(Long.BYTES).putLong(5000).array());
        assertEquals(
                CsError.EXIST,
                assertThrows(GatunException.class, () -> replicas[1].recoverFromSnapshot(snapshot, TIMEOUT))
                        .error());
        assertEquals(0, submit(1, "0"));
    }

    @Test
    void shouldNameTheIndexOfAPoisonCommandAndContinueOnceItIsSkipped() {
        initialize(PoisonedSum::new);
        submit(1, "1");
        final Matcher index =
                Pattern.compile("log index (\\d+)").matcher(assertFails("StackOverflow", () -> submit(1, "poison")));
        assertTrue(index.find());
        close(1, 2, 3);

        final Set<Long> skipped = Set.of(Long.valueOf(index.group(1)));
        IntStream.rangeClosed(1, NODES)
                .forEach(
                        node -> start(node, new PoisonedSum(), in("node" + node).withSkippedIndexes(skipped)));
        IntStream.rangeClosed(1, NODES).forEach(node -> assertEquals(1 + node, submit(node, "1")));
    }

    @Test
    void shouldUpgradeOneByOneToAReleaseThatNoLongerThrows() {
        initialize(Sum::new);
        assertFails("NumberFormatException", () -> submit(1, "ten"));
        submit(1, "100");
        close(3);
        start(3, new TolerantSum());
        assertEquals(100, submit(3, "0"));

        assertFails("NumberFormatException", () -> submit(1, "ten"));
        Await.until(
                "node 1 reports the different outcome",
                () -> replicas[1].status().divergedNodes().equals(Set.of(3))
                        ? Optional.empty()
                        : Optional.of(replicas[1].status().toString()),
                () -> replicas[3].status().toString());
        assertEquals(100, submit(3, "0"));
        for (final int node : List.of(1, 2)) {
            close(node);
            start(node, new TolerantSum());
            assertEquals(100, submit(node, "ten"));
        }
    }

    @Test
    void shouldCatchUpFromTheLogAfterARestart() {
        final List<Megabytes> machines = initialize(Megabytes::new);
        submit(3, "30");
        close(3);
        replicas[1].read(() -> 0, TIMEOUT);
        submit(1, "1");
        start(3, new Megabytes());
        assertEquals(31, submit(3, "0"));
        machines.forEach(machine -> assertEquals(0, machine.captures));
    }

    @Test
    @Tag("latency")
    void shouldNotStallWritesDuringCompactionOrTransferOfALargeState() {
        final List<Megabytes> machines = initialize(Megabytes::new).subList(0, 2);
        submit(1, "" + LARGE_STATE_MB);
        close(3);

        // Each of the two remaining votes is needed for every write.
        writeUntil("the log grows", 100_000, () -> machines.stream().allMatch(machine -> machine.captures > 0));
        writeUntil("compaction", 1000, () -> hasLargeSnapshot("node1") && hasLargeSnapshot("node2"));
        final long storedNs = System.nanoTime();
        writeUntil("the log is deleted", 1000, () -> System.nanoTime() - storedNs > 2 * STALL_BOUND.toNanos());

        final Megabytes received = new Megabytes();
        final ReplicaOptions options = in("replacement").withReplacedDirectory().withStartTimeout(LARGE_STATE_TIMEOUT);
        final CompletableFuture<Void> replaced = CompletableFuture.runAsync(
                () -> start(3, received, options).awaitReady(LARGE_STATE_TIMEOUT),
                task -> Thread.ofPlatform().daemon().start(task));
        writeUntil("transfer", 1000, replaced::isDone);
        replaced.join();
        assertEquals(1, received.restores);
        close(1);
        assertEquals(LARGE_STATE_MB, submit(3, "0"));
    }

    /** Submits commands of this length on nodes 1 and 2 in turn, and asserts that none exceeds the stall bound. */
    private void writeUntil(final String phase, final int length, final BooleanSupplier isDone) {
        final String command = "0" + " ".repeat(length - 1);
        final long beganNs = System.nanoTime();
        long longestNs = 0;
        int writes = 0;
        while (!isDone.getAsBoolean()) {
            final long startNs = System.nanoTime();
            assertTrue(startNs - beganNs < LARGE_STATE_TIMEOUT.toNanos(), () -> "timed out: " + phase);
            submit(1 + writes++ % 2, command);
            longestNs = Math.max(longestNs, System.nanoTime() - startNs);
        }
        final String summary = "%s: %d writes in %d ms, the longest took %d ms"
                .formatted(
                        phase,
                        writes,
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs),
                        TimeUnit.NANOSECONDS.toMillis(longestNs));
        System.out.println(summary);
        assertTrue(longestNs <= STALL_BOUND.toNanos(), summary);
    }

    private boolean hasLargeSnapshot(final String directory) {
        return Stream.of(root.resolve(directory).toFile().listFiles())
                .anyMatch(file -> file.getName().startsWith("SNAPSHOT-") && file.length() > LARGE_STATE_MB * MEGABYTE);
    }
}
