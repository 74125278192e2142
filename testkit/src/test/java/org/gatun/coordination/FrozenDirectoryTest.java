package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that a store serves the directories and restores the backup that release 1.0 has written. With {@code
 * -Dgatun.record=true}, each test first replaces its file by what the current code writes.
 */
final class FrozenDirectoryTest extends StoreFixture {
    /** The directories of nodes 1 and 2, of three voters. Each has a snapshot and later log entries. */
    private static final Path DIRECTORIES = Path.of("src/test/resources/frozen/directories.zip");

    private static final Path BACKUP = Path.of("src/test/resources/frozen/backup.gz");
    private static final boolean IS_RECORDING = Boolean.getBoolean("gatun.record");

    FrozenDirectoryTest() {
        lease = Duration.ofSeconds(1);
    }

    @Test
    void shouldRestoreTheBackup() throws IOException {
        if (IS_RECORDING) {
            recordBackup(BACKUP);
        }
        assertEquals(List.of("early=one", "sum=5"), contents(restore(BACKUP)));
    }

    @Test
    void shouldServeTheDirectories() throws IOException, InterruptedException {
        if (IS_RECORDING) {
            recordDirectories();
        }
        try (FileSystem zip = FileSystems.newFileSystem(DIRECTORIES)) {
            for (final int node : List.of(1, 2)) {
                final List<String> files = copy(zip.getPath("node" + node), directoryOf(node));
                assertTrue(files.stream().anyMatch(file -> file.startsWith("SNAPSHOT-")), files::toString);
                start(node);
                assertEquals(
                        Set.copyOf(ALL), servers.get(node).replica().status().voters());
            }
        }
        final Store store = open(1);
        // The recorded sessions expire, with their lock and their key.
        try (LockGrant grant = store.lock("job").tryAcquire(TIMEOUT).orElseThrow()) {
            assertTrue(grant.fencingToken() > store.get("late").orElseThrow().revision());
        }
        cluster.await(() -> store.get("owned").isEmpty());
        assertEquals(List.of("early=one", "late=three", "sum=7"), contents(store));
        try (StoreWatch watch = store.watch("", store.get("sum").orElseThrow().revision())) {
            assertEquals(
                    List.of("owned", "late", "-owned"),
                    watch.take().stream()
                            .map(change -> (change.isDeleted() ? "-" : "") + change.key())
                            .toList());
        }
    }

    private Store restore(final Path backup) throws IOException {
        ALL.forEach(this::start);
        final Store store = open(3);
        store.admin().restore(backup);
        return store;
    }

    private static List<String> contents(final Store store) {
        return store.list("").stream()
                .map(entry -> entry.key() + "=" + text(entry))
                .toList();
    }

    private void recordBackup(final Path file) throws IOException {
        final Store store = openAll()[1];
        store.put("early", bytes("one"));
        store.counter("sum").addAndGet(5);
        store.admin().backup(file);
        ALL.forEach(this::loseDirectory);
    }

    /** A restored backup gives the directories a snapshot without the megabytes that cause a compaction. */
    private void recordDirectories() throws IOException, InterruptedException {
        recordBackup(directory.resolve("backup.gz"));
        final Store store = restore(directory.resolve("backup.gz"));
        store.counter("sum").addAndGet(2);
        // RocksDB turns its write-ahead log into a table when it opens.
        ALL.forEach(this::awaitReady);
        ALL.forEach(this::stop);
        ALL.forEach(this::start);
        store.lock("job").acquire();
        store.write(Write.put("owned", new byte[0]).ownedBy(store.openSession()));
        store.put("late", bytes("three"));
        ALL.forEach(this::awaitReady);
        ALL.forEach(this::stop);
        cluster.crash(3);
        Files.deleteIfExists(DIRECTORIES);
        try (FileSystem zip = FileSystems.newFileSystem(DIRECTORIES, Map.of("create", true))) {
            for (final int node : List.of(1, 2)) {
                copy(directoryOf(node), zip.getPath("node" + node));
                loseDirectory(node);
            }
        }
    }

    /** Copies a directory without RocksDB's native library and its diagnostic log, and returns the names of the files. */
    private static List<String> copy(final Path from, final Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            final List<String> names = files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith("librocksdb") && !name.startsWith("LOG"))
                    .toList();
            for (final String name : names) {
                Files.copy(from.resolve(name), to.resolve(name));
            }
            return names;
        }
    }
}
