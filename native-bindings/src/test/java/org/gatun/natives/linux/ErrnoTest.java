package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class ErrnoTest {
    @Test
    void shouldReturnMessageForErrno() {
        assertEquals("Address already in use", Errno.strerror(LinuxAbi.EADDRINUSE));
        assertTrue(Errno.strerror(99_999).contains("99999"));
        assertEquals("bind: Address already in use (errno=98)", Errno.describe("bind", -98));
    }

    @Test
    void shouldThrowOnlyOnNegativeResultsWhenChecked() {
        assertEquals(7, Errno.check("x", 7));
        assertEquals(
                LinuxAbi.EBADF,
                assertThrows(LinuxException.class, () -> Errno.check("close", FileSyscalls.close(-1)))
                        .errno());
    }

    @Test
    void shouldKeepErrnoPerThread() throws InterruptedException {
        final int[] other = new int[1];
        final Thread thread = new Thread(() -> other[0] = FileSyscalls.unlink("/nonexistent/file"));
        thread.start();
        assertEquals(-LinuxAbi.EBADF, FileSyscalls.close(-1));
        thread.join();
        assertEquals(-LinuxAbi.ENOENT, other[0]);
    }

    @Test
    void shouldRejectOutOfBoundsRangesAndHeapSegments() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment buffer = arena.allocate(16);
            assertThrows(IndexOutOfBoundsException.class, () -> FileSyscalls.read(0, buffer, 8, 9));
            assertThrows(IndexOutOfBoundsException.class, () -> FileSyscalls.read(0, buffer, -1, 1));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> FileSyscalls.write(1, MemorySegment.ofArray(new byte[16]), 0, 1));
        }
    }
}
