package org.gatun.coordination.wire;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;

/**
 * The file of a backup. Within the gzip format, it has {@link #MAGIC}, the longest lease in milliseconds, and entries, each after
 * a true byte. It ends with a false one. A later entry replaces an earlier one of the same key. Stateless.
 */
public final class BackupFormat {
    /** "STB" and the version. */
    public static final int MAGIC = 0x53544201;

    public static final int BUFFER_BYTES = 256 * 1024;

    /** The keys of a store. */
    @FunctionalInterface
    public interface Content {
        /** Calls {@link #writeEntry} for each key, and returns their revision. */
        long writeTo(DataOutputStream out) throws IOException;
    }

    private BackupFormat() {}

    /** Replaces a file atomically, and returns the revision when it is on disk. Only this user can read it. */
    public static long write(final Path file, final long longestLeaseMs, final Content content) throws IOException {
        final Path directory = Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
        final Path temporary = Files.createTempFile(directory, "." + file.getFileName(), ".tmp");
        try {
            final long revision;
            try (OutputStream raw = Files.newOutputStream(temporary);
                    DataOutputStream out =
                            new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(raw, BUFFER_BYTES)))) {
                out.writeInt(MAGIC);
                out.writeLong(longestLeaseMs);
                revision = content.writeTo(out);
                out.writeBoolean(false);
            }
            sync(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            sync(directory);
            return revision;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static void sync(final Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    /** Writes an entry, or its deletion if a session owns it. */
    public static void writeEntry(final KeyValue entry, final DataOutputStream out) throws IOException {
        out.writeBoolean(true);
        (entry.session().isEmpty() ? entry : KeyValue.deletion(entry.key(), entry.revision(), "")).write(out);
    }
}
