package org.gatun.ipc.queue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import org.gatun.bench.micro.Microbenchmark;
import org.gatun.ipc.IpcException;
import org.gatun.natives.linux.ProcessSyscalls;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures one request through a shared-memory queue. One thread acts as both client and engine, so nothing blocks and
 * the semaphore needs no system call. The baseline is a copy into native memory.
 */
public class SharedMemoryQueueBenchmark extends Microbenchmark {
    private static final int QUEUE_BYTES = 1 << 20;
    private static final int HEAD = 24;

    @Param({"64", "1400", "65536"})
    public int bytes;

    private Path directory;
    private Arena arena;
    private MemorySegment message;
    private MemorySegment copy;
    private MemorySegment timespec;
    private SharedMemoryQueue engine;
    private SharedMemoryQueue client;

    @Setup
    public void setUp() throws IOException, IpcException {
        directory = Files.createTempDirectory(Path.of("/dev/shm"), "gatun-bench-");
        final String base = directory.resolve("qb-request-bench").toString();
        engine = SharedMemoryQueue.create(base, QUEUE_BYTES, 4, ProcessSyscalls.getuid(), ProcessSyscalls.getgid());
        client = SharedMemoryQueue.open(base, QUEUE_BYTES, 4, true);
        arena = Arena.ofConfined();
        message = arena.allocate(bytes, 8);
        copy = arena.allocate(bytes, 8);
        timespec = arena.allocate(16, 8);
    }

    @TearDown
    public void tearDown() throws IOException {
        client.close();
        engine.closeAndRemove();
        Files.delete(directory);
        arena.close();
    }

    @Benchmark
    public int request() {
        client.write(message, 0, HEAD, message, HEAD, bytes - HEAD);
        final int length = engine.peek(0, timespec);
        engine.reclaim(length);
        return length;
    }

    @Benchmark
    public MemorySegment baseline() {
        MemorySegment.copy(message, 0, copy, 0, bytes);
        return copy;
    }
}
