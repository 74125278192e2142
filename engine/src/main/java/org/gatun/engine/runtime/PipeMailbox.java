package org.gatun.engine.runtime;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;

/**
 * A pipe that holds only the latest line, for a child process to read after this process has exited. Whenever this process
 * is killed, the pipe has that line or no complete line, and never an earlier one. Not thread-safe. No method blocks.
 */
record PipeMailbox(int readEnd, int writeEnd) {
    /** The default capacity of a pipe, so that one read empties it; see pipe(7). */
    private static final int CAPACITY = 16 * 4096;

    static PipeMailbox open() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment ends = arena.allocate(ValueLayout.JAVA_INT, 2);
            final int result = FileSyscalls.pipe2(ends, LinuxAbi.O_CLOEXEC | LinuxAbi.O_NONBLOCK);
            if (result < 0) {
                throw new IOException(Errno.describe("pipe2", result));
            }
            return new PipeMailbox(ends.getAtIndex(ValueLayout.JAVA_INT, 0), ends.getAtIndex(ValueLayout.JAVA_INT, 1));
        }
    }

    /** Returns the path by which this process can open the pipe again. */
    File path() {
        return new File("/proc/self/fd/" + writeEnd);
    }

    void close() {
        FileSyscalls.close(readEnd);
        FileSyscalls.close(writeEnd);
    }

    /** Replaces the line. One that exceeds the capacity of the pipe stays incomplete. */
    void put(final String line) {
        try (Arena arena = Arena.ofConfined()) {
            FileSyscalls.read(readEnd, arena.allocate(CAPACITY), 0, CAPACITY);
            final MemorySegment bytes =
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, (line + "\n").getBytes(StandardCharsets.US_ASCII));
            FileSyscalls.write(writeEnd, bytes, 0, Math.min(bytes.byteSize(), CAPACITY));
        }
    }
}
