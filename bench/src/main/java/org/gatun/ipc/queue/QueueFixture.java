package org.gatun.ipc.queue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import org.gatun.bench.stress.SequencedQueue;
import org.gatun.ipc.IpcException;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;

/** Both ends of a {@link SharedMemoryQueue} under test. */
final class QueueFixture extends SequencedQueue {
    /** Larger than the offset at which an empty queue rewinds. */
    private static final int IN_PROCESS_SIZE = 36 * 1024;

    final SharedMemoryQueue reader;
    final SharedMemoryQueue writer;

    private QueueFixture(final SharedMemoryQueue reader, final SharedMemoryQueue writer) {
        this.reader = reader;
        this.writer = writer;
    }

    static QueueFixture inProcess() {
        final SharedMemoryQueue queue = SharedMemoryQueue.inProcess(
                Arena.ofAuto().allocate(SharedMemoryQueue.inProcessSize(IN_PROCESS_SIZE), Long.BYTES));
        return new QueueFixture(queue, queue);
    }

    static QueueFixture mapped() throws IOException, IpcException {
        final Path directory = Files.createTempDirectory(Path.of("/dev/shm"), "gatun-stress-");
        final String base = directory.resolve("queue").toString();
        final SharedMemoryQueue reader = SharedMemoryQueue.create(
                base,
                LENGTH,
                QueueLayout.userBytes(/* onDemandWakeUps= */ true),
                ProcessSyscalls.getuid(),
                ProcessSyscalls.getgid());
        final SharedMemoryQueue writer = SharedMemoryQueue.open(
                base, LENGTH, QueueLayout.userBytes(/* onDemandWakeUps= */ true), /* writer= */ true);
        Files.delete(Path.of(base + "-header"));
        Files.delete(Path.of(base + "-data"));
        Files.delete(directory);
        return new QueueFixture(reader, writer);
    }

    @Override
    protected boolean offer(final MemorySegment source) {
        return writer.write(source, 0, LENGTH, null, 0, 0) == 0;
    }

    @Override
    public String consume() {
        final int length = reader.peek(0, null);
        if (length < 0) {
            return length == -LinuxAbi.EAGAIN ? "empty" : "corrupt";
        }
        final String result = check(reader.data(), reader.payloadOffset(), length);
        reader.reclaim(length);
        return result;
    }
}
