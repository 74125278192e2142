package org.gatun.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.gatun.ipc.CsErrorMapper;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;

/**
 * A zero-copy multicast buffer, shared with the engine so that messages bypass the request ring buffer. Use it on the
 * thread that makes the connection's requests, and close it before the connection.
 * <pre>
 *  offset  size  field
 *       0     4  i32 total size in bytes
 *       8     8  u64 the engine's token for the buffer
 *      16    40  multicast request header, see {@link CpgMessages}
 *      56     n  data
 * </pre>
 * Source: corosync {@code include/corosync/ipc_cpg.h}, {@code struct coroipcs_zc_header}, 3.1.7.
 */
public final class CpgBuffer implements AutoCloseable {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final int TOKEN = 8;
    private static final int REQUEST = 16;
    private static final int DATA = REQUEST + CpgMessages.MULTICAST_DATA;

    private final Cpg cpg;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment segment;
    private boolean isClosed;

    private CpgBuffer(final Cpg cpg, final Path file, final int capacity) throws IOException, CsException {
        this.cpg = cpg;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            segment = channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) DATA + capacity, arena);
        }
        segment.fill((byte) 0);
        RequestHeader.put(cpg.request, 0, CpgMessages.ZERO_COPY_ALLOC, CpgMessages.ALLOC_LENGTH);
        Marshal.putLong(cpg.request, CpgMessages.ALLOC_MAP_SIZE, segment.byteSize());
        Marshal.putText(cpg.request, CpgMessages.ALLOC_PATH, CpgMessages.ALLOC_PATH_CAPACITY, file.toString());
        final int rc = cpg.exchange(CpgMessages.ALLOC_LENGTH, MemorySegment.NULL, 0, 0);
        // The response carries no error code. A non-zero token shows that the engine mapped the file.
        if (rc < 0 || token() == 0) {
            arena.close();
            throw new CsException("allocate", rc < 0 ? CsErrorMapper.ofResult(rc) : CsError.TRY_AGAIN);
        }
        Marshal.putInt(segment, 0, DATA + capacity);
    }

    static CpgBuffer allocate(final Cpg cpg, final int capacity) throws CsException {
        if (capacity < 1 || capacity > CpgMessages.ATOMIC_MESSAGE_MAX) {
            throw new IllegalArgumentException(
                    "capacity out of range 1.." + CpgMessages.ATOMIC_MESSAGE_MAX + ": capacity=" + capacity);
        }
        try {
            final Path file = Files.createTempFile(SHARED_MEMORY, "corosync_zerocopy-", "");
            try {
                return new CpgBuffer(cpg, file, capacity);
            } finally {
                Files.deleteIfExists(file);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long token() {
        return Marshal.getLong(segment, TOKEN);
    }

    /** Returns the segment to write messages into, starting at {@link #offset}. */
    public MemorySegment segment() {
        return segment;
    }

    /** Returns the offset of the message data in {@link #segment}. */
    public long offset() {
        return DATA;
    }

    /** Returns the maximum message size in bytes. */
    public int capacity() {
        return (int) segment.byteSize() - DATA;
    }

    /**
     * Multicasts the first {@code length} bytes. Blocks until the engine has taken them, after which the buffer can be
     * reused.
     *
     * @return OK; NOT_EXIST if not in a group; TRY_AGAIN; LIBRARY if the connection is lost
     */
    public CsError multicast(final int length) {
        if (length < 0 || length > capacity()) {
            throw new IllegalArgumentException("length out of range 0.." + capacity() + ": length=" + length);
        }
        CpgMessages.putMulticastHead(segment, REQUEST, length);
        Marshal.putLong(cpg.request, CpgMessages.EXECUTE_SERVER_ADDRESS, token());
        return cpg.call(CpgMessages.ZERO_COPY_EXECUTE, CpgMessages.EXECUTE_LENGTH);
    }

    /** Frees the buffer. Idempotent. */
    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            Marshal.putLong(cpg.request, CpgMessages.ALLOC_MAP_SIZE, segment.byteSize());
            Marshal.putLong(cpg.request, CpgMessages.FREE_SERVER_ADDRESS, token());
            cpg.call(CpgMessages.ZERO_COPY_FREE, CpgMessages.FREE_LENGTH);
            arena.close();
        }
    }
}
