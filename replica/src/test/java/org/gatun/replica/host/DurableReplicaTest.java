package org.gatun.replica.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.impl.MemoryCluster;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.protocol.RecordingStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests replicas with their real threads and stores on a {@link MemoryCluster}. */
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DurableReplicaTest {
    private final MemoryCluster cluster = new MemoryCluster();
    private final List<Gatun> sessions = IntStream.rangeClosed(1, 3)
            .mapToObj(node -> cluster.engine(node).startInstance(Duration.ofSeconds(10)))
            .toList();

    @TempDir
    private Path root;

    @AfterEach
    void close() {
        sessions.forEach(Gatun::close);
    }

    private Path directory(final int node) {
        return root.resolve("node" + node);
    }

    private Replica replicate(
            final int node, final String name, final Path directory, final RecordingStateMachine machine) {
        return sessions.get(node - 1).replicate(name, machine, options(directory));
    }

    private static ReplicaOptions options(final Path directory) {
        return ReplicaOptions.defaults().withVoterCount(3).withDirectory(directory);
    }

    private Replica replicate(final int node) {
        return replicate(node, "log", directory(node), new RecordingStateMachine());
    }

    /** Commits the commands 1 to {@code count}, each padded to the given length, and stops all replicas. */
    private void commitAndStop(final int count, final int length) {
        final List<Replica> replicas = List.of(replicate(1), replicate(2), replicate(3));
        replicas.getFirst().initialize();
        replicas.forEach(Replica::awaitReady);
        for (long command = 1; command <= count; command++) {
            replicas.getFirst()
                    .submit(ByteBuffer.allocate(length).putLong(command).array());
        }
        replicas.forEach(Replica::awaitReady);
        replicas.forEach(Replica::close);
    }

    private void assertLog(final int node, final int count) {
        final RecordingStateMachine machine = new RecordingStateMachine();
        final Replica replica = replicate(node, "log", directory(node), machine);
        assertEquals(LongStream.rangeClosed(1, count).boxed().toList(), replica.read(machine::log));
    }

    private static void assertRefused(final String cause, final Executable start) {
        final GatunException failure = assertThrows(GatunException.class, start);
        assertEquals(CsError.FAILED_OPERATION, failure.error());
        assertTrue(failure.getMessage().contains(cause), failure::getMessage);
    }

    private static Path writeAheadLog(final Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void shouldRecoverAfterAllReplicasHaveStopped() {
        commitAndStop(5, Long.BYTES);
        replicate(1);
        replicate(2);
        assertLog(3, 5);
    }

    /** The commands are more than twice the size at which the log is compacted. */
    @Test
    void shouldRecoverFromASnapshotAndTheLogAfterIt() {
        commitAndStop(70, 512 * 1024);
        replicate(2);
        assertLog(1, 70);
    }

    /** The bound of {@code docs/GROUPS.md} for a small state, with commands of five times that size. */
    @Test
    @Tag("full")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void shouldBoundTheSizeOfTheDirectory() {
        final Replica replica = sessions.getFirst()
                .replicate(
                        "log",
                        new RecordingStateMachine(),
                        options(directory(1)).withVoterCount(1));
        replica.initialize();
        final byte[] command = new byte[512 * 1024];
        new SplittableRandom(1).nextBytes(command);
        for (int i = 0; i < 2000; i++) {
            replica.submit(command);
            final long bytes = Stream.of(directory(1).toFile().listFiles())
                    .mapToLong(File::length)
                    .sum();
            assertTrue(bytes < 200 << 20, "bytes=" + bytes + ", commands=" + i);
        }
    }

    @Test
    void shouldRefuseADamagedLogAndCatchUpWithAnEmptyDirectory() throws IOException {
        commitAndStop(20, Long.BYTES);
        final Path log = writeAheadLog(directory(3));
        final byte[] bytes = Files.readAllBytes(log);
        // The last byte of the first record, whose length is in bytes 4 and 5 of its header of seven.
        bytes[6 + Byte.toUnsignedInt(bytes[4])] ^= 1;
        Files.write(log, bytes);
        assertRefused("checksum mismatch", () -> replicate(3));
        assertRefused(directory(3).toString(), () -> replicate(3));
        Files.move(directory(3), root.resolve("damaged"));
        replicate(1);
        replicate(2);
        assertRefused("withReplacedDirectory", () -> replicate(3));
        try (Replica replaced = sessions.get(2)
                .replicate(
                        "log",
                        new RecordingStateMachine(),
                        options(directory(3)).withReplacedDirectory())) {
            replaced.awaitReady();
        }
        assertLog(3, 20);
    }

    @Test
    void shouldRefuseAMissingOrTruncatedLog() throws IOException {
        commitAndStop(5, Long.BYTES);
        Files.delete(writeAheadLog(directory(1)));
        try (FileChannel log = FileChannel.open(writeAheadLog(directory(2)), StandardOpenOption.WRITE)) {
            log.truncate(log.size() - 1);
        }
        for (final int node : List.of(1, 1, 2, 2)) {
            assertRefused("its last writes are missing", () -> replicate(node));
        }
    }

    @Test
    void shouldRefuseTheDirectoryOfAnotherReplica() {
        commitAndStop(1, Long.BYTES);
        assertRefused("belongs to node 1", () -> replicate(2, "log", directory(1), new RecordingStateMachine()));
        assertRefused("belongs to log", () -> replicate(1, "other", directory(1), new RecordingStateMachine()));
        replicate(1);
        assertRefused("LOCK", () -> replicate(1));
        assertLog(2, 1);
    }

    @Test
    void shouldRefuseADirectoryThatCannotBeCreated() throws IOException {
        Files.createFile(directory(1));
        assertRefused("cannot use its directory " + directory(1), () -> replicate(1));
        assertRefused(
                "Mount the volume",
                () -> replicate(2, "log", directory(2).resolve("log"), new RecordingStateMachine()));
    }

    /** The procedure of {@code docs/GROUPS.md}. */
    @Test
    void shouldRestoreABackupIntoEmptyDirectories() throws IOException {
        final Duration timeout = Duration.ofSeconds(20);
        final Path backup = root.resolve("log.gz");
        commitAndStop(5, Long.BYTES);
        final List<Replica> old = List.of(replicate(1), replicate(2), replicate(3));
        old.get(1).backup(backup, timeout);
        final long lastIndex = ByteBuffer.wrap(old.get(1).submit(RecordingStateMachine.bytes(99)))
                .getLong(Long.BYTES);
        assertEquals(
                CsError.EXIST,
                assertThrows(GatunException.class, () -> old.getFirst().recoverFromBackup(backup, timeout))
                        .error());

        old.forEach(Replica::close);
        for (int node = 1; node <= 3; node++) {
            Files.move(directory(node), root.resolve("old" + node));
        }
        final List<Replica> restored = List.of(replicate(1), replicate(2), replicate(3));
        final byte[] whole = Files.readAllBytes(backup);
        final Path truncated = Files.write(root.resolve("truncated.gz"), Arrays.copyOf(whole, whole.length - 1));
        assertThrows(GatunException.class, () -> restored.getFirst().recoverFromBackup(truncated, timeout));
        restored.getFirst().recoverFromBackup(backup, timeout);
        assertTrue(ByteBuffer.wrap(restored.get(2).submit(RecordingStateMachine.bytes(6)))
                        .getLong(Long.BYTES)
                > lastIndex);

        restored.forEach(Replica::close);
        replicate(1);
        assertLog(3, 6);
    }

    @Test
    void shouldLogAFailureOnceWithoutWaitingForTheAppender() throws InterruptedException {
        final BlockingQueue<String> errors = new LinkedBlockingQueue<>();
        final CompletableFuture<Void> resumed = new CompletableFuture<>();
        final Logger logger = Logger.getLogger(Replica.class.getName());
        logger.setFilter(line -> {
            resumed.join();
            return line.getLevel().equals(Level.SEVERE)
                    && line.getMessage().startsWith("replica logged:")
                    && errors.add(line.getMessage());
        });
        try {
            final RecordingStateMachine failing = new RecordingStateMachine();
            failing.fatal = 1;
            final List<Replica> replicas = IntStream.rangeClosed(1, 3)
                    .mapToObj(node -> replicate(
                            node, "logged", directory(node), node == 3 ? failing : new RecordingStateMachine()))
                    .toList();
            replicas.forEach(Replica::initialize);
            replicas.getFirst().submit(RecordingStateMachine.bytes(1));
            assertThrows(GatunException.class, replicas.getLast()::awaitClosed);
            replicas.forEach(Replica::close);
            resumed.complete(null);
            final String error = errors.take();
            assertTrue(error.matches(".* stopped at log index .*StackOverflowError.*"), error);
            assertNull(errors.poll(50, TimeUnit.MILLISECONDS));
        } finally {
            resumed.complete(null);
            logger.setFilter(null);
        }
    }

    @Test
    void shouldSkipTheIndexThatAnErrorNames() {
        commitAndStop(2, Long.BYTES);
        final RecordingStateMachine failing = new RecordingStateMachine();
        failing.fatal = 2;
        // The directory need not know that its last command is committed, so a majority must run.
        final Replica two = replicate(2);
        final Executable start =
                () -> replicate(1, "log", directory(1), failing).awaitReady();
        final GatunException failure = assertThrows(GatunException.class, start);
        two.close();
        final Matcher index =
                Pattern.compile("StackOverflowError.* at log index (\\d+)").matcher(failure.getMessage());
        assertTrue(index.find(), failure::getMessage);

        final RecordingStateMachine machine = new RecordingStateMachine();
        machine.fatal = 2;
        final Set<Long> skipped = Set.of(Long.valueOf(index.group(1)));
        sessions.get(1)
                .replicate(
                        "log",
                        new RecordingStateMachine(),
                        options(directory(2)).withSkippedIndexes(skipped));
        final Replica one = sessions.getFirst()
                .replicate("log", machine, options(directory(1)).withSkippedIndexes(skipped));
        one.submit(RecordingStateMachine.bytes(3));
        assertEquals(List.of(1L, 3L), one.read(machine::log));
    }
}
