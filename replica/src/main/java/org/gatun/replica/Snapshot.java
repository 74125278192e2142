package org.gatun.replica;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A serialized state of any size, of which at most one MiB is on the heap. The rest is in an unlinked temporary file
 * that only this user can open. It is written first and then read, by one stream at a time. Not thread-safe.
 */
final class Snapshot implements AutoCloseable {
    /** Writes the content of a snapshot. */
    interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    private static final int HEAP_BYTES = 1024 * 1024;
    private static final int BUFFER_BYTES = 64 * 1024;

    private final ByteArrayOutputStream head = new ByteArrayOutputStream();
    /** Not a channel, which an interrupt of the calling thread would close. */
    private RandomAccessFile tail;

    private long length;

    /** Creates a snapshot, which the caller must close. */
    static Snapshot of(final Source source) throws IOException {
        final Snapshot snapshot = new Snapshot();
        try {
            final OutputStream out = new BufferedOutputStream(snapshot.new Appender(), BUFFER_BYTES);
            source.writeTo(out);
            out.flush();
            return snapshot;
        } catch (final IOException | RuntimeException | Error e) {
            snapshot.close();
            throw e;
        }
    }

    /** Returns the length in bytes. */
    long length() {
        return length;
    }

    void append(final byte[] bytes, final int offset, final int count) throws IOException {
        final int onHeap = Math.min(count, HEAP_BYTES - head.size());
        head.write(bytes, offset, onHeap);
        if (onHeap < count) {
            if (tail == null) {
                tail = openTemporaryFile();
            }
            tail.write(bytes, offset + onHeap, count - onHeap);
        }
        length += count;
    }

    private static RandomAccessFile openTemporaryFile() throws IOException {
        final Path path = Files.createTempFile("gatun-snapshot", null);
        try {
            return new RandomAccessFile(path.toFile(), "rw");
        } finally {
            Files.delete(path);
        }
    }

    /** Returns a stream of the whole content. Closing it has no effect on this snapshot. */
    InputStream open() throws IOException {
        final InputStream first = new ByteArrayInputStream(head.toByteArray());
        if (tail == null) {
            return first;
        }
        tail.seek(0);
        return new BufferedInputStream(new SequenceInputStream(first, new TailReader()), BUFFER_BYTES);
    }

    @Override
    public void close() {
        try {
            if (tail != null) {
                tail.close();
            }
        } catch (final IOException e) {
            // The descriptor is released anyway, and the content is no longer needed.
        }
    }

    private final class Appender extends OutputStream {
        @Override
        public void write(final int b) throws IOException {
            append(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(final byte[] bytes, final int offset, final int count) throws IOException {
            append(bytes, offset, count);
        }
    }

    private final class TailReader extends InputStream {
        @Override
        public int read() throws IOException {
            return tail.read();
        }

        @Override
        public int read(final byte[] bytes, final int offset, final int count) throws IOException {
            return tail.read(bytes, offset, count);
        }
    }
}
