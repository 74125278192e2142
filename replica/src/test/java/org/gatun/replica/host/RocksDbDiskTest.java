package org.gatun.replica.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.replica.port.Disk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages a write-ahead log of three commits, each of which spans more than one of RocksDB's blocks. */
class RocksDbDiskTest {
    private static final int VALUE_BYTES = 40_000;

    @TempDir
    private Path directory;

    private Path log;
    private final List<byte[]> lastCommits = new ArrayList<>();

    @BeforeEach
    void commitThreeTimes() throws IOException {
        final byte[] value = new byte[VALUE_BYTES];
        try (Disk disk = RocksDbDisk.open(directory, () -> {})) {
            for (byte key = 1; key <= 3; key++) {
                lastCommits.add(Files.readAllBytes(directory.resolve("LAST_COMMIT")));
                Arrays.fill(value, key);
                disk.put(new byte[] {key}, value);
                disk.commit();
            }
        }
        try (Stream<Path> files = Files.list(directory)) {
            log = files.filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void zero(final int from, final int to) throws IOException {
        final byte[] bytes = Files.readAllBytes(log);
        Arrays.fill(bytes, from, Math.min(to, bytes.length), (byte) 0);
        Files.write(log, bytes);
    }

    private static List<Integer> keys(final Disk opened) throws IOException {
        try (Disk disk = opened) {
            final List<Integer> keys = new ArrayList<>();
            disk.scan(new byte[] {0}, new byte[] {9}, value -> keys.add((int) value[0]));
            return keys;
        }
    }

    private void assertRefusedAndUnchanged() throws IOException {
        final byte[] before = Files.readAllBytes(log);
        assertThrows(IOException.class, () -> RocksDbDisk.openReadOnly(directory));
        assertThrows(IOException.class, () -> RocksDbDisk.open(directory, () -> {}));
        assertArrayEquals(before, Files.readAllBytes(log));
    }

    @Test
    void shouldDropATornWriteThatWasNeverCompleted() throws IOException {
        zero(21 * 4096, Integer.MAX_VALUE);
        Files.write(directory.resolve("LAST_COMMIT"), lastCommits.get(2));
        assertEquals(List.of(1, 2), keys(RocksDbDisk.openReadOnly(directory)));
        try (Disk disk = RocksDbDisk.open(directory, () -> {})) {
            disk.put(new byte[] {4}, new byte[] {4});
            disk.commit();
        }
        assertEquals(List.of(1, 2, 4), keys(RocksDbDisk.open(directory, () -> {})));
    }

    @Test
    void shouldRefuseTheSameDamageToACompletedWrite() throws IOException {
        zero(21 * 4096, Integer.MAX_VALUE);
        assertRefusedAndUnchanged();
    }

    /** A power cut can also take the last writes of LAST_COMMIT. */
    @Test
    void shouldRefuseDamageThatALaterWriteFollows() throws IOException {
        zero(11 * 4096, 12 * 4096);
        Files.write(directory.resolve("LAST_COMMIT"), lastCommits.getFirst());
        assertRefusedAndUnchanged();
    }

    /** RocksDB reads no further record of a damaged block, so only the end of the file shows that this is no torn write. */
    @Test
    void shouldRefuseDamageInTheLastBlockOfALogThatEndsWithData() throws IOException {
        zero(25 * 4096, 25 * 4096 + 1);
        Files.write(directory.resolve("LAST_COMMIT"), lastCommits.getFirst());
        assertRefusedAndUnchanged();
    }
}
