package org.gatun.spi;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/**
 * A serialized state of any size, of which at most one MiB is on the heap. The rest is in an unlinked temporary file
 * that only this user can open. One thread writes it. After that it is thread-safe, and reference counted.
 */
public final class Snapshot implements AutoCloseable {
    /** Writes the content of a snapshot. */
    public interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    private static final int HEAP_BYTES = 1024 * 1024;
    private static final int BUFFER_BYTES = 64 * 1024;
    /** Without syncs, the kernel writes the whole file back at once, and a sync of the log waits behind it. */
    private static final int BYTES_PER_SYNC = 4 * 1024 * 1024;

    private final CRC32C checksum = new CRC32C();
    /** Guards the position in the file, which all streams share. */
    private final Object filePointer = new Object();

    private final Path directory;
    private byte[] head = new byte[0];
    private int headLength;
    /** Not a channel, which an interrupt of the calling thread would close. */
    private @Nullable RandomAccessFile tail;

    private long length;
    private int references = 1;
    private boolean isSynced = true;

    /** Creates an empty snapshot, whose file will be in the given directory. */
    public Snapshot(final Path directory) {
        this.directory = directory;
    }

    /** Creates a snapshot, which the caller must close. */
    public static Snapshot of(final Path directory, final Source source) throws IOException {
        return new Snapshot(directory).fill(source);
    }

    /** Makes the writer never wait for the disk, and returns this snapshot. */
    public Snapshot withoutSyncs() {
        isSynced = false;
        return this;
    }

    /** Appends a whole content and returns this snapshot, or else closes it. */
    public Snapshot fill(final Source source) throws IOException {
        try {
            final Appender appender = new Appender();
            final OutputStream out = new BufferedOutputStream(appender, BUFFER_BYTES);
            source.writeTo(out);
            out.flush();
            if (appender.failure != null) {
                throw appender.failure;
            }
            return this;
        } catch (final IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Creates a snapshot like {@link #of}, and reports a failure as the public API does. */
    public static Snapshot take(final Path directory, final Source source) {
        try {
            return of(directory, source);
        } catch (final IOException e) {
            throw new GatunException("cannot take a snapshot: " + e, CsError.FAILED_OPERATION, e);
        }
    }

    /** Opens a file as a snapshot, which the caller must close. It stays valid if the file is deleted. */
    public static Snapshot ofFile(final Path file) throws IOException {
        try (Snapshot snapshot = new Snapshot(file.resolveSibling(""))) {
            snapshot.tail = new RandomAccessFile(file.toFile(), "r");
            snapshot.length = snapshot.tail.length();
            snapshot.open().transferTo(new CheckedOutputStream(OutputStream.nullOutputStream(), snapshot.checksum));
            return snapshot.retain();
        }
    }

    /** Returns the length in bytes. */
    public long length() {
        return length;
    }

    /** Returns the CRC-32C of the content. */
    public long checksum() {
        return checksum.getValue();
    }

    public void append(final byte[] bytes, final int offset, final int count) throws IOException {
        final int onHeap = Math.min(count, HEAP_BYTES - headLength);
        if (headLength + onHeap > head.length) {
            head = Arrays.copyOf(head, Math.min(HEAP_BYTES, 2 * (headLength + onHeap)));
        }
        System.arraycopy(bytes, offset, head, headLength, onHeap);
        headLength += onHeap;
        if (onHeap < count) {
            if (tail == null) {
                tail = openTemporaryFile(directory);
            }
            // A write copies its bytes to native memory first, which for a long one is slower than the write itself.
            for (int done = onHeap; done < count; done += BUFFER_BYTES) {
                tail.write(bytes, offset + done, Math.min(BUFFER_BYTES, count - done));
            }
            if (isSynced && (length + count) / BYTES_PER_SYNC > length / BYTES_PER_SYNC) {
                tail.getFD().sync();
            }
        }
        checksum.update(bytes, offset, count);
        length += count;
    }

    /** Checks that a large snapshot could be created in this directory. */
    public static void checkWritable(final Path directory) throws IOException {
        try (RandomAccessFile file = openTemporaryFile(directory)) {
            file.write(0);
        }
    }

    private static RandomAccessFile openTemporaryFile(final Path directory) throws IOException {
        final Path path = Files.createTempFile(directory, "gatun-snapshot", null);
        try {
            return new RandomAccessFile(path.toFile(), "rw");
        } finally {
            Files.delete(path);
        }
    }

    /** Returns a stream of the whole content. Closing it has no effect on this snapshot. */
    public InputStream open() {
        return new BufferedInputStream(new Reader(0), Math.clamp(length, 1, BUFFER_BYTES));
    }

    /** Returns the bytes from an offset on, or fewer at the end. */
    public byte[] read(final long offset, final int count) throws IOException {
        return new Reader(offset).readNBytes(count);
    }

    /** Adds a reference, which needs its own {@link #close}. */
    public synchronized Snapshot retain() {
        references++;
        return this;
    }

    @Override
    public synchronized void close() {
        try {
            if (--references == 0 && tail != null) {
                tail.close();
            }
        } catch (final IOException e) {
            // The descriptor is released anyway, and the content is no longer needed.
        }
    }

    private final class Appender extends OutputStream {
        /** A failed write, which the source may have hidden, as a {@link java.io.PrintStream} does. */
        private @Nullable IOException failure;

        @Override
        public void write(final int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(final byte[] bytes, final int offset, final int count) throws IOException {
            try {
                append(bytes, offset, count);
            } catch (final IOException e) {
                failure = e;
                throw e;
            }
        }
    }

    private final class Reader extends InputStream {
        private long position;

        Reader(final long position) {
            this.position = position;
        }

        @Override
        public int read() throws IOException {
            final byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(final byte[] bytes, final int offset, final int count) throws IOException {
            final int read;
            if (position >= length) {
                return count == 0 ? 0 : -1;
            } else if (position < headLength) {
                read = Math.min(count, headLength - (int) position);
                System.arraycopy(head, (int) position, bytes, offset, read);
            } else {
                synchronized (filePointer) {
                    final RandomAccessFile file = Objects.requireNonNull(tail);
                    file.seek(position - headLength);
                    read = file.read(bytes, offset, count);
                }
            }
            position += Math.max(read, 0);
            return read;
        }
    }
}
