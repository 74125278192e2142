package org.gatun.replica.host;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes a large file, and syncs it in small steps and when it is closed. A sync of the log on the same disk then waits
 * for one step at most, and not for the whole file. Not thread-safe.
 */
final class PacedFileStream extends FileOutputStream {
    /** The value that RocksDB recommends for {@code bytes_per_sync}. */
    private static final int BYTES_PER_SYNC = 1024 * 1024;

    private long unsyncedBytes;

    PacedFileStream(final Path file) throws IOException {
        super(file.toFile());
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int count) throws IOException {
        super.write(bytes, offset, count);
        unsyncedBytes += count;
        if (unsyncedBytes >= BYTES_PER_SYNC) {
            unsyncedBytes = 0;
            getFD().sync();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (getFD().valid()) {
                getFD().sync();
            }
        } finally {
            super.close();
        }
    }
}
