package org.gatun.engine.service.cpg;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.queue.MappedMemoryFaults;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.MemorySyscalls;

/**
 * The shared memory files that one client uses for zero-copy multicasts. Each buffer is identified by a token stored at
 * offset 8, which the C library calls the server address.
 * <pre>
 *  offset  size  field     type  meaning
 *       0     4  map_size  i32   written by the client
 *       8     8  token     u64   written by the server
 *      16  40+n  request         a multicast request with its data
 * </pre>
 * The client can modify or truncate a buffer at any time, so a message is copied out before further processing. Not
 * thread-safe.
 */
final class ZeroCopyBuffers {
    static final int TOKEN = 8;
    private static final int GUARANTEE = 16 + CpgMessages.MULTICAST_GUARANTEE;
    private static final int LENGTH = 16 + CpgMessages.MULTICAST_MESSAGE_LENGTH;
    private static final int DATA = 16 + CpgMessages.MULTICAST_DATA;
    private static final int BUFFERS_MAX = 64;

    private final BlockingTaskExecutor background;
    private final Map<Long, MemorySegment> buffers = new HashMap<>();
    private long lastToken;
    private boolean isMapping;
    private boolean isSafe;
    private boolean isClosed;

    /** Creates an empty set of buffers, whose files are mapped and unmapped on the given executor. */
    ZeroCopyBuffers(final BlockingTaskExecutor background) {
        this.background = background;
    }

    /**
     * Maps a client's file and unlinks it. Only one such operation may be in progress at a time.
     *
     * @param size the file size in bytes, of which only enough for the largest message is mapped
     * @param result called, immediately or later, with 0, or with a negative errno if no buffer was added
     */
    void map(final String fileName, final long size, final int uid, final int gid, final IntConsumer result) {
        if (size < DATA || isMapping || buffers.size() == BUFFERS_MAX) {
            result.accept(size < DATA ? -LinuxAbi.EINVAL : isMapping ? -LinuxAbi.EBUSY : -LinuxAbi.ENOSPC);
            return;
        }
        isMapping = true;
        final long token = ++lastToken;
        final long length = Math.min(size, DATA + CpgExecMessages.MESSAGE_MAX);
        background.execute(
                () -> {
                    final long address = ZeroCopyFileMapper.map(fileName, length, token, uid, gid);
                    return () -> {
                        isMapping = false;
                        if (address >= 0) {
                            buffers.put(token, MemorySyscalls.segment(address, length));
                        }
                        if (isClosed) {
                            close();
                        }
                        result.accept(address < 0 ? (int) address : 0);
                    };
                },
                () -> {
                    isMapping = false;
                    result.accept(-LinuxAbi.ENOMEM);
                });
    }

    /**
     * Copies the message out of a buffer.
     *
     * @param target the destination, of at least {@link CpgExecMessages#MESSAGE_MAX} bytes
     * @return the message length, -EINVAL if the token is unknown or the length is invalid, or -EFAULT if the client
     *     has truncated the file
     */
    int copyMessage(final long token, final MemorySegment target) {
        final MemorySegment memory = buffers.get(token);
        if (memory == null) {
            return -LinuxAbi.EINVAL;
        }
        try {
            isSafe = Marshal.getInt(memory, GUARANTEE) == CpgMessages.GUARANTEE_SAFE;
            final int length = Marshal.getInt(memory, LENGTH);
            final boolean isValid = length >= 0 && length <= memory.byteSize() - DATA;
            if (isValid) {
                MemorySegment.copy(memory, DATA, target, 0, length);
            }
            MappedMemoryFaults.throwIfPending();
            return isValid ? length : -LinuxAbi.EINVAL;
        } catch (final InternalError e) {
            return -LinuxAbi.EFAULT;
        }
    }

    /** Returns whether the most recently copied message requests safe delivery. */
    boolean isSafe() {
        return isSafe;
    }

    /**
     * Unmaps one buffer.
     *
     * @return false if the token is unknown
     */
    boolean unmap(final long token) {
        final MemorySegment memory = buffers.remove(token);
        if (memory != null) {
            unmapLater(memory);
        }
        return memory != null;
    }

    /** Unmaps all buffers, including one whose mapping is still in progress. */
    void close() {
        isClosed = true;
        buffers.values().forEach(this::unmapLater);
        buffers.clear();
    }

    private void unmapLater(final MemorySegment memory) {
        background.execute(() -> {
            ZeroCopyFileMapper.unmap(memory);
            return () -> {};
        });
    }
}
