package org.gatun.ipc.queue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.queue.MappedFile.Mapping;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.memory.SegmentView;

/**
 * One end of a single-producer, single-consumer queue in shared memory between two processes. See {@link QueueLayout}.
 *
 * <p>The other process is untrusted and may overwrite the files at any time. This end therefore keeps its own position
 * in a private field and only publishes it, validates the peer's position, lengths and magic values on every use, and
 * never reads back the queue size. A hostile peer can only corrupt its own messages, or cause an {@link InternalError}
 * by truncating a file. Callers must catch that error and close the connection.
 *
 * <p>An {@linkplain #inProcess in-process} queue has no files, and one instance serves as both ends.
 *
 * <p>Each end is for one thread at a time. Reading and writing are allocation-free, and make a system call only to wake the peer or to wait.
 */
public final class SharedMemoryQueue {
    private static final String HEADER_SUFFIX = "-header";
    private static final String DATA_SUFFIX = "-data";
    /** The offset of the data in the memory of an in-process queue: the header size, rounded up to a cache line. */
    private static final int IN_PROCESS_DATA = QueueLayout.HEADER_SIZE + 63 & ~63;
    /** Beyond this position, an empty in-process queue rewinds, so that the same pages and cache lines are reused. */
    private static final int REWIND_WORDS = 32 * 1024 / 4;

    private final MappedFile headerFile;
    private final MappedFile dataFile;
    private final SegmentView header;
    private final SegmentView data;
    private final SegmentView headView = new SegmentView();
    private final SegmentView bodyView = new SegmentView();
    private final int words;
    /** The position of this end in words. In an in-process queue, it is the writer's. */
    private int position;

    private SharedMemoryQueue(final MappedFile headerFile, final MappedFile dataFile, final MemorySegment header) {
        this.headerFile = headerFile;
        this.dataFile = dataFile;
        this.header = new SegmentView(header);
        data = new SegmentView(dataFile == null ? header.asSlice(IN_PROCESS_DATA) : dataFile.segment());
        words = (int) (data.segment().byteSize() / 2 / 4);
    }

    /** Returns the size in bytes of the memory for an {@link #inProcess} queue, a multiple of 64. */
    public static long inProcessSize(final int maxMessageSize) {
        return IN_PROCESS_DATA + 2 * QueueLayout.dataSize(maxMessageSize);
    }

    /**
     * Creates a queue between two threads of this process. It touches only as much memory as the reader's backlog
     * needs. A chunk that passes the end of the queue continues in the second half of the data, which need not mirror
     * the first. The caller frees the memory, and must not close the queue.
     *
     * @param memory {@link #inProcessSize} zeroed bytes, aligned to 8
     */
    public static SharedMemoryQueue inProcess(final MemorySegment memory) {
        return new SharedMemoryQueue(null, null, memory);
    }

    private boolean isInProcess() {
        return dataFile == null;
    }

    /**
     * Creates the files {@code base-header} and {@code base-data}, owned by the given user and group, and returns the
     * engine's end.
     *
     * @param maxMessageSize the negotiated maximum message size, which determines the queue size
     * @param userBytes the size of the user data after the header
     */
    public static SharedMemoryQueue create(
            final String base, final int maxMessageSize, final int userBytes, final int uid, final int gid)
            throws IpcException {
        final MappedFile headerFile =
                MappedFile.create(base + HEADER_SUFFIX, QueueLayout.HEADER_SIZE + userBytes, Mapping.SINGLE, uid, gid);
        final MappedFile dataFile;
        try {
            dataFile = MappedFile.create(
                    base + DATA_SUFFIX, QueueLayout.dataSize(maxMessageSize), Mapping.DOUBLE, uid, gid);
        } catch (final IpcException e) {
            headerFile.unlink();
            headerFile.unmap();
            throw e;
        }
        final SharedMemoryQueue queue = new SharedMemoryQueue(headerFile, dataFile, headerFile.segment());
        final SegmentView header = queue.header;
        header.putInt(QueueLayout.WORD_SIZE, queue.words);
        Marshal.putText(header.segment(), QueueLayout.HDR_PATH, QueueLayout.PATH_CAPACITY, headerFile.path());
        Marshal.putText(header.segment(), QueueLayout.DATA_PATH, QueueLayout.PATH_CAPACITY, dataFile.path());
        QueueSemaphore.initialise(header, QueueLayout.SEMAPHORE);
        header.putIntRelease(QueueLayout.REF_COUNT, 1);
        return queue;
    }

    /** Opens the files that the engine created and returns the client's end, as writer or reader. */
    public static SharedMemoryQueue open(
            final String base, final int maxMessageSize, final int userBytes, final boolean writer)
            throws IpcException {
        final String headerPath = base + HEADER_SUFFIX;
        final MappedFile headerFile = MappedFile.open(headerPath, QueueLayout.HEADER_SIZE + userBytes, Mapping.SINGLE);
        final MappedFile dataFile;
        try {
            final MemorySegment header = headerFile.segment();
            final long size = QueueLayout.dataSize(maxMessageSize);
            if (header.get(ValueLayout.JAVA_INT, QueueLayout.WORD_SIZE) != size / 4) {
                throw new IpcException("size of the queue " + headerPath, -LinuxAbi.EBADMSG);
            }
            dataFile = MappedFile.open(getPath(header, QueueLayout.DATA_PATH), size, Mapping.DOUBLE);
        } catch (final IpcException e) {
            headerFile.unmap();
            throw e;
        }
        final SharedMemoryQueue queue = new SharedMemoryQueue(headerFile, dataFile, headerFile.segment());
        queue.position = queue.header.getIntVolatile(writer ? QueueLayout.WRITE_PT : QueueLayout.READ_PT);
        if (!queue.isIndex(queue.position)) {
            queue.unmap();
            throw new IpcException("position in the queue " + headerPath, -LinuxAbi.EBADMSG);
        }
        queue.header.getAndAddInt(QueueLayout.REF_COUNT, 1);
        return queue;
    }

    private static String getPath(final MemorySegment header, final long offset) throws IpcException {
        final String path = Marshal.getText(header, offset, QueueLayout.PATH_CAPACITY);
        if (!path.startsWith("/") || path.getBytes(StandardCharsets.UTF_8).length >= QueueLayout.PATH_CAPACITY) {
            throw new IpcException("path of the queue's data '" + path + "'", -LinuxAbi.EBADMSG);
        }
        return path;
    }

    private boolean isIndex(final int index) {
        return Integer.compareUnsigned(index, words) < 0;
    }

    /** Returns the largest payload that fits in the empty queue, in bytes. */
    public int capacity() {
        return words * 4 - QueueLayout.CHUNK_MARGIN;
    }

    /**
     * Writes a head and a body as one chunk and posts the semaphore. For the writer only.
     *
     * @return 0, -EAGAIN if the queue is full, or -EBADMSG if the reader's position is invalid
     */
    public int write(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        final long payload = claim(headLength + bodyLength);
        if (payload < 0) {
            return (int) payload;
        }
        data.putBytes(payload, headView.wrap(head), headOffset, headLength);
        if (bodyLength > 0) {
            data.putBytes(payload + headLength, bodyView.wrap(body), bodyOffset, bodyLength);
        }
        commit(headLength + bodyLength);
        return 0;
    }

    /**
     * Reserves the next chunk, which the reader does not see before {@link #commit}. Another claim replaces it. For the
     * writer only.
     *
     * @return the offset of the payload in {@link #data}, -EAGAIN if the queue is full, or -EBADMSG if the reader's
     *     position is invalid
     */
    public long claim(final int length) {
        final int read = sharedReadPosition();
        if (!isIndex(read)) {
            return -LinuxAbi.EBADMSG;
        }
        if (freeWords(read) * 4L < (long) length + QueueLayout.CHUNK_MARGIN) {
            return -LinuxAbi.EAGAIN;
        }
        if (isInProcess() && position == read && position >= REWIND_WORDS) {
            // The queue is empty, so the reader does not use its position until it acquires the semaphore.
            position = 0;
            header.putIntRelease(QueueLayout.READ_PT, 0);
        }
        final long chunk = position * 4L;
        data.putInt(chunk, 0);
        data.putIntRelease(chunk + 4, QueueLayout.MAGIC_RESERVED);
        return chunk + QueueLayout.CHUNK_HEADER;
    }

    /** Publishes the claimed chunk, with at most the claimed length in bytes, and posts the semaphore. */
    public void commit(final int length) {
        final long chunk = position * 4L;
        data.putInt(chunk, length);
        position = next(position, length);
        header.putIntRelease(QueueLayout.WRITE_PT, position);
        data.putIntRelease(chunk + 4, QueueLayout.MAGIC_COMMITTED);
        QueueSemaphore.post(header, QueueLayout.SEMAPHORE);
    }

    /** Returns the position in words that the reader has published. The peer can set it to any value. */
    public int sharedReadPosition() {
        return header.getIntVolatile(QueueLayout.READ_PT);
    }

    /**
     * Publishes that the reader wants a wake-up for the next chunk. The reader must check for chunks afterwards, and may
     * sleep if there is none. Both sides write and then read with volatile accesses, so at least one sees the other's
     * write. A new queue has such a request. Only for queues with on-demand wake-ups.
     *
     * @return true if the writer has taken the previous request, and thus has sent or will send one wake-up
     */
    public boolean requestWakeUp() {
        return changeReaderState(QueueLayout.READER_ASLEEP);
    }

    /** Takes the reader's request after a {@link #commit}, and returns whether the writer must send a wake-up. */
    public boolean takeWakeUpRequest() {
        return changeReaderState(QueueLayout.READER_AWAKE);
    }

    /** Reads first, so that a state that does not change stays in both CPUs' caches. Wait-free. */
    private boolean changeReaderState(final int state) {
        return header.getIntVolatile(QueueLayout.READER_STATE) != state
                && header.getAndSetInt(QueueLayout.READER_STATE, state) != state;
    }

    private int freeWords(final int read) {
        if (position > read) {
            return read - position + words - 1;
        }
        if (position < read) {
            return read - position - 1;
        }
        return available() != 0 ? 0 : words;
    }

    /** Returns the reader's position. An in-process queue keeps it in the header, where the writer can rewind it. */
    private int readPosition() {
        return isInProcess() ? sharedReadPosition() : position;
    }

    private int next(final int start, final int length) {
        final int end = start + QueueLayout.chunkWords(length);
        return end >= words ? end - words : end;
    }

    /** Returns the unsigned number of readable chunks according to the semaphore. The peer can set it to any value. */
    public int available() {
        return QueueSemaphore.value(header, QueueLayout.SEMAPHORE);
    }

    /**
     * Acquires the semaphore for the oldest chunk, which stays in place until {@link #reclaim}. For the reader only.
     *
     * @param timeoutMs 0 to return immediately, or -1 to wait indefinitely
     * @param timespec a 16-byte scratch buffer, which may be null if {@code timeoutMs} is 0
     * @return the length of the payload at {@link #payloadOffset} in {@link #data}; -EAGAIN or -ETIMEDOUT if the queue
     *     is empty; or -EBADMSG if the chunk is invalid, in which case it stays queued
     */
    public int peek(final int timeoutMs, final SegmentView timespec) {
        final int rc = QueueSemaphore.acquire(header, QueueLayout.SEMAPHORE, timeoutMs, timespec);
        if (rc < 0) {
            return rc;
        }
        final long chunk = readPosition() * 4L;
        if (data.getIntVolatile(chunk + 4) == QueueLayout.MAGIC_COMMITTED) {
            final int length = data.getIntVolatile(chunk);
            if (length >= 0 && length <= words * 4L - QueueLayout.CHUNK_HEADER) {
                return length;
            }
        }
        putBack();
        return -LinuxAbi.EBADMSG;
    }

    /**
     * Copies the oldest chunk to the start of a buffer and frees it.
     *
     * @return see {@link #peek}; or -ENOBUFS if the chunk exceeds the buffer, in which case it stays queued
     */
    public int read(final MemorySegment buffer, final int timeoutMs, final SegmentView timespec) {
        final int length = peek(timeoutMs, timespec);
        if (length > buffer.byteSize()) {
            putBack();
            return -LinuxAbi.ENOBUFS;
        }
        if (length >= 0) {
            MemorySegment.copy(data.segment(), payloadOffset(), buffer, 0, length);
            reclaim(length);
        }
        return length;
    }

    /** Copies the payload of the peeked chunk to the start of a buffer. */
    public void copyPayload(final SegmentView to, final int length) {
        to.putBytes(0, data, payloadOffset(), length);
    }

    /** Makes the peeked chunk available again by posting the semaphore. */
    public void putBack() {
        QueueSemaphore.post(header, QueueLayout.SEMAPHORE);
    }

    /** Returns the data segment, twice the size of the queue, in which every payload is contiguous. */
    public MemorySegment data() {
        return data.segment();
    }

    public long payloadOffset() {
        return readPosition() * 4L + QueueLayout.CHUNK_HEADER;
    }

    /**
     * Frees the space of the peeked chunk.
     *
     * @param length the value returned by {@link #peek}
     */
    public void reclaim(final int length) {
        final int start = readPosition();
        final long chunk = start * 4L;
        data.putInt(chunk, 0);
        data.putIntRelease(chunk + 4, QueueLayout.MAGIC_CONSUMED);
        final int end = next(start, length);
        if (!isInProcess()) {
            position = end;
        }
        header.putIntRelease(QueueLayout.READ_PT, end);
    }

    /** Returns the flow control value. Only request queues have one. */
    public int flowControl() {
        return header.getIntVolatile(QueueLayout.FLOW_CONTROL);
    }

    public void setFlowControl(final int value) {
        header.putIntVolatile(QueueLayout.FLOW_CONTROL, value);
    }

    public int refCount() {
        return header.getIntVolatile(QueueLayout.REF_COUNT);
    }

    /** Closes the client's end: drops the reference and unmaps the files without removing them. */
    public void close() {
        dropReference(0);
        unmap();
    }

    /** Closes the queue and removes its files. Used by the engine, or by a client whose engine crashed. */
    public void closeAndRemove() {
        dropReference(0);
        remove();
    }

    /** Marks the queue as abandoned and removes its files, as libqb clients do after a server crash. */
    public void forceClose() {
        dropReference(-1);
        remove();
    }

    private void remove() {
        dataFile.unlink();
        headerFile.unlink();
        unmap();
    }

    private void dropReference(final int count) {
        try {
            header.putIntVolatile(QueueLayout.REF_COUNT, count);
            MappedMemoryFaults.throwIfPending();
        } catch (final InternalError e) {
            // The peer has truncated the header file, so there is no count left to update.
            return;
        }
    }

    private void unmap() {
        headerFile.unmap();
        dataFile.unmap();
    }
}
