package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FileRingIdStoreTest {
    @TempDir
    private Path directory;

    private static void awaitReserved(final FileRingIdStore store, final long sequence) {
        while (!store.reserve(sequence)) {
            Thread.onSpinWait();
        }
    }

    /** Waits for the writer threads, so that no late write races with JUnit's removal of the directory. */
    @AfterEach
    void awaitWriters() {
        for (final Thread thread : Thread.getAllStackTraces().keySet()) {
            while (thread.getName().equals("ring-id") && thread.getState() == Thread.State.RUNNABLE) {
                Thread.onSpinWait();
            }
        }
    }

    @Test
    void shouldLoadWhatTheFirstReleaseHasStored() throws IOException {
        Files.copy(Path.of("src/test/resources/frozen/2f5ad667/ringid_1"), directory.resolve("ringid_1"));
        assertEquals(21, new FileRingIdStore(directory, 1).load());
    }

    @Test
    void shouldReserveNumbersBeforeTheFirstRing() throws IOException {
        final FileRingIdStore store = new FileRingIdStore(directory, 1);
        assertEquals(0, store.load());
        assertTrue(store.reserve(5));
        final Path file = directory.resolve("ringid_1");
        assertTrue(ByteBuffer.wrap(Files.readAllBytes(file))
                        .order(ByteOrder.nativeOrder())
                        .getLong()
                > 5);
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void shouldReadTheBytesThatCorosyncWrote() throws IOException {
        Files.write(directory.resolve("ringid_2"), new byte[] {0x33, 0, 0, 0, 0, 0, 0, 0});
        assertEquals(0x33, new FileRingIdStore(directory, 2).load());
    }

    @Test
    void shouldStartAboveAllReservedNumbersAfterRestart() {
        long sequence = 0;
        for (final long step : new long[] {4, 4, 1000, 0x1234_5678_9abcL, 4}) {
            final FileRingIdStore store = new FileRingIdStore(directory, -1);
            assertTrue(store.load() >= sequence, () -> "found=" + store.load());
            sequence = store.load();
            for (int i = 0; i < 200; i++) {
                sequence += step;
                awaitReserved(store, sequence);
            }
        }
    }

    @Test
    void shouldSkipNoNumbersAfterCleanShutdown() {
        final FileRingIdStore store = new FileRingIdStore(directory, 5);
        awaitReserved(store, 1000);
        store.close();
        assertEquals(1000, new FileRingIdStore(directory, 5).load());
    }

    @Test
    void shouldStartAtZeroWhenFileIsCorrupt() throws IOException {
        Files.write(directory.resolve("ringid_3"), new byte[] {1, 2, 3});
        assertEquals(0, new FileRingIdStore(directory, 3).load());
        // Use another file, since the first store's thread may still write to its own.
        Files.write(directory.resolve("ringid_4"), new byte[] {1, 2, 3, 4, 5, 6, 7, -8});
        assertEquals(0, new FileRingIdStore(directory, 4).load());
        // No peer would accept this number, and it would soon overflow.
        Files.write(directory.resolve("ringid_5"), new byte[] {-2, -1, -1, -1, -1, -1, -1, 0x7f});
        assertEquals(0, new FileRingIdStore(directory, 5).load());
    }

    @Test
    void shouldNotReserveUntilDirectoryIsWritable() throws IOException {
        final Path missing = directory.resolve("missing");
        final FileRingIdStore store = new FileRingIdStore(missing, 4);
        assertEquals(0, store.load());
        assertFalse(store.reserve(5));
        Files.createDirectory(missing);
        // A number beyond the reservation triggers an immediate retry.
        awaitReserved(store, 1000);
        assertTrue(new FileRingIdStore(missing, 4).load() >= 1000);
    }
}
