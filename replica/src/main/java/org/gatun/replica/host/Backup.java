package org.gatun.replica.host;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Supplier;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.gatun.StateMachine;
import org.gatun.spi.Snapshot;

/** Writes backup files: a state machine's snapshot in the gzip format, whose checksum reveals damage. Stateless. */
final class Backup {
    private static final int BUFFER_BYTES = 64 * 1024;

    private Backup() {}

    /** Captures a state machine, on its thread. Another thread may get the snapshot, once, and must close it. */
    static Supplier<Snapshot> capture(final StateMachine machine, final Path temporaryDirectory) {
        final StateMachine.SnapshotWriter detached = machine.captureSnapshot().orElse(null);
        if (detached != null) {
            return () -> Snapshot.take(temporaryDirectory, detached::writeTo);
        }
        final Snapshot snapshot = Snapshot.take(temporaryDirectory, machine::snapshot);
        return () -> snapshot;
    }

    /** Replaces a file atomically, and returns when it is on disk. Only this user can read it. */
    static void write(final Path file, final Snapshot snapshot) throws IOException {
        final Path directory = file.toAbsolutePath().getParent();
        final Path partial = Files.createTempFile(directory, file.getFileName().toString(), ".partial");
        try {
            try (OutputStream out = new FastGzipStream(new PacedFileStream(partial))) {
                snapshot.open().transferTo(out);
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            syncDirectory(directory);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    static void syncDirectory(final Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    private static final class FastGzipStream extends GZIPOutputStream {
        FastGzipStream(final OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
