package org.gatun.coordination;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.gatun.ReplicaOptions;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a store serves the directories and restores the backup that release 1.0 has written. With {@code
 * -Dgatun.record=true}, each test first replaces its file by what the current code writes.
 */
@Timeout(180)
final class FrozenDirectoryTest {
    /** The directories of nodes 1 and 2, of three voters. Each has a snapshot and later log entries. */
    private static final Path DIRECTORIES = Path.of("src/test/resources/frozen/directories.zip");

    private static final Path BACKUP = Path.of("src/test/resources/frozen/backup.gz");
    private static final boolean IS_RECORDING = Boolean.getBoolean("gatun.record");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    @RegisterExtension
    final TestCluster cluster = new TestCluster(3);

    @TempDir
    Path temporary;

    private final List<Store> stores = new ArrayList<>();

    @AfterEach
    void closeStores() {
        stores.forEach(Store::close);
        stores.clear();
    }

    @Test
    void shouldRestoreTheBackup() throws IOException {
        if (IS_RECORDING) {
            recordBackup(BACKUP);
        }
        final Store store = restore(BACKUP, temporary);
        assertEquals(List.of("early=one", "sum=5"), contents(store));
    }

    @Test
    void shouldServeTheDirectories() throws IOException, InterruptedException {
        if (IS_RECORDING) {
            recordDirectories(Files.createDirectory(temporary.resolve("recorded")));
        }
        try (FileSystem zip = FileSystems.newFileSystem(DIRECTORIES)) {
            for (final int node : List.of(1, 2)) {
                final List<String> files = copy(zip.getPath("node" + node), temporary.resolve("node" + node));
                assertTrue(files.stream().anyMatch(file -> file.startsWith("SNAPSHOT-")), files::toString);
                open(node, temporary);
            }
        }
        final Store store = stores.getFirst();
        // Node 3 has not returned, so its lock and its key are removed.
        try (LockGrant grant = store.lock("job").tryAcquire(TIMEOUT).orElseThrow()) {
            assertTrue(grant.fencingToken() > store.get("late").orElseThrow().revision());
        }
        cluster.await(() -> store.get("owned").isEmpty());
        for (final Store each : stores) {
            assertEquals(List.of("early=one", "late=three", "sum=7"), contents(each));
            assertEquals(Set.copyOf(ALL), each.replica().orElseThrow().status().voters());
        }
        try (StoreWatch watch = store.watch("", store.get("early").orElseThrow().revision())) {
            assertEquals(
                    List.of("gone", "-gone", "sum", "sum", "owned", "late", "-owned"),
                    watch.take().stream()
                            .map(change -> (change.isDeleted() ? "-" : "") + change.key())
                            .toList());
        }
    }

    private Store open(final int node, final Path parent) {
        final ReplicaOptions options = ReplicaOptions.defaults().withDirectory(parent.resolve("node" + node));
        stores.add(Store.openExisting(cluster.connect(node), "frozen", options).withTimeout(TIMEOUT));
        return stores.getLast();
    }

    private Store restore(final Path backup, final Path parent) throws IOException {
        ALL.forEach(node -> open(node, parent));
        try (InputStream snapshot = new GZIPInputStream(Files.newInputStream(backup))) {
            stores.getFirst().replica().orElseThrow().recoverFromSnapshot(snapshot, TIMEOUT);
        }
        return stores.getFirst();
    }

    private static List<String> contents(final Store store) {
        return store.list("").entries().stream()
                .map(entry -> entry.key() + "=" + new String(entry.value(), US_ASCII))
                .toList();
    }

    private void recordBackup(final Path file) throws IOException {
        ALL.forEach(node -> stores.add(Store.open(cluster.connect(node), "origin")));
        final Store store = stores.getFirst();
        store.put("early", "one".getBytes(US_ASCII));
        store.put("gone", "two".getBytes(US_ASCII));
        store.delete("gone");
        store.counter("sum").addAndGet(5);
        store.replica().orElseThrow().backup(file, TIMEOUT);
        closeStores();
    }

    /** A restored backup gives the directories a snapshot without the megabytes that cause a compaction. */
    private void recordDirectories(final Path parent) throws IOException, InterruptedException {
        recordBackup(parent.resolve("backup.gz"));
        restore(parent.resolve("backup.gz"), parent).counter("sum").addAndGet(2);
        // RocksDB turns its write-ahead log into a table when it opens.
        closeStores();
        ALL.forEach(node -> open(node, parent));
        final Store third = stores.getLast();
        third.lock("job").acquire();
        third.write(Write.put("owned", new byte[0]).ownedBy(third.openSession()));
        third.put("late", "three".getBytes(US_ASCII));
        stores.forEach(store -> store.get("late"));
        // Node 3 is last, and then has no majority to release anything.
        closeStores();
        Files.deleteIfExists(DIRECTORIES);
        try (FileSystem zip = FileSystems.newFileSystem(DIRECTORIES, Map.of("create", true))) {
            for (final int node : List.of(1, 2)) {
                copy(parent.resolve("node" + node), zip.getPath("node" + node));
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
