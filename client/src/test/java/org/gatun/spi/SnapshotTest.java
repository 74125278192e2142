package org.gatun.spi;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotTest {
    /** More than a snapshot keeps on the heap. */
    private static final byte[] STATE = new byte[2 * 1024 * 1024];

    @Test
    void shouldFailIfTheSourceHidesAFailedWrite(@TempDir final Path parent) {
        assertThrows(
                IOException.class,
                () -> Snapshot.of(
                        parent.resolve("missing"), out -> new PrintStream(out).write(STATE, 0, STATE.length)));
    }

    @Test
    void shouldFailEvenIfLaterWritesSucceed(@TempDir final Path parent) {
        final Path directory = parent.resolve("late");
        assertThrows(
                IOException.class,
                () -> Snapshot.of(directory, out -> {
                    new PrintStream(out).write(STATE, 0, STATE.length);
                    Files.createDirectory(directory);
                    out.write(STATE);
                }));
    }
}
