package org.gatun.engine.runtime.daemon;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * The lock file that prevents a second engine from starting. It holds the process id and a newline under a POSIX write
 * lock, and is deleted on close.
 */
record PidFile(Path path, FileChannel channel) implements AutoCloseable {
    /**
     * The permissions of the lock file, the same as corosync's. Anyone with write access could lock the file and block
     * the next start.
     */
    private static final FileAttribute<?> READ_BY_GROUP =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----"));

    /**
     * Acquires the lock and writes the process id.
     *
     * @return the lock file, or {@code null} if another process holds the lock
     * @throws IOException if the file cannot be created or written
     */
    static PidFile acquire(final Path path) throws IOException {
        final FileChannel channel =
                FileChannel.open(path, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), READ_BY_GROUP);
        boolean held = false;
        try {
            if (channel.tryLock() == null) {
                return null;
            }
            channel.truncate(0);
            channel.write(ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)));
            channel.force(true);
            held = true;
            return new PidFile(path, channel);
        } finally {
            if (!held) {
                channel.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(path);
        channel.close();
    }
}
