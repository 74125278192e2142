package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FutexTest {
    @TempDir
    Path dir;

    @Test
    void shouldWaitUntilTheDeadlineOrAWakeUp() throws InterruptedException {
        final int size = MemorySyscalls.pageSize();
        final long address = MemorySyscalls.mmap(
                0,
                size,
                MemorySyscalls.PROT_READ | MemorySyscalls.PROT_WRITE,
                MemorySyscalls.MAP_SHARED | MemorySyscalls.MAP_ANONYMOUS,
                -1,
                0);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment word = MemorySyscalls.segment(address, 4);
            assertEquals(-Errno.EAGAIN, Futex.waitUntil(address, 1, MemorySegment.NULL));
            final MemorySegment deadline = arena.allocate(Clock.TIMESPEC_SIZE, 8);
            Clock.clockGettime(Clock.CLOCK_REALTIME, deadline);
            Clock.setTimespec(deadline, 0, Clock.nanos(deadline, 0) + 1_000_000);
            assertEquals(-Errno.ETIMEDOUT, Futex.waitUntil(address, 0, deadline));
            assertEquals(-Errno.EINVAL, Futex.waitUntil(address + 1, 0, deadline));
            assertEquals(0, Futex.wake(address, 1));

            final Thread waker = new Thread(() -> {
                word.set(ValueLayout.JAVA_INT, 0, 1);
                Futex.wake(address, 1);
            });
            waker.start();
            final int rc = Futex.waitUntil(address, 0, MemorySegment.NULL);
            assertTrue(rc == 0 || rc == -Errno.EAGAIN, () -> Errno.describe("futex", rc));
            waker.join();
        } finally {
            MemorySyscalls.munmap(address, size);
        }
    }

    @Test
    void shouldReturnEfaultWhenBackingFileIsTruncated() {
        final int size = MemorySyscalls.pageSize();
        final int fd =
                FileSyscalls.open(dir.resolve("word").toString(), FileSyscalls.O_RDWR | FileSyscalls.O_CREAT, 0600);
        assertEquals(0, FileSyscalls.ftruncate(fd, size));
        final long address = MemorySyscalls.mmap(
                0, size, MemorySyscalls.PROT_READ | MemorySyscalls.PROT_WRITE, MemorySyscalls.MAP_SHARED, fd, 0);
        assertEquals(0, FileSyscalls.ftruncate(fd, 0));
        assertEquals(-Errno.EFAULT, Futex.wake(address, 1));
        assertEquals(-Errno.EFAULT, Futex.waitUntil(address, 0, MemorySegment.NULL));
        MemorySyscalls.munmap(address, size);
        FileSyscalls.close(fd);
    }

    @Test
    void shouldMapAnonymousMemoryUntilItsArenaCloses() {
        final long length = 1 << 20;
        final MemorySegment memory;
        try (Arena owner = Arena.ofConfined()) {
            memory = MemorySyscalls.mapAnonymous(owner, length);
            assertEquals(0, memory.get(ValueLayout.JAVA_BYTE, length - 1));
            memory.set(ValueLayout.JAVA_BYTE, 0, (byte) 1);
            assertThrows(LinuxException.class, () -> MemorySyscalls.mapAnonymous(owner, 1L << 62));
        }
        assertThrows(IllegalStateException.class, () -> memory.get(ValueLayout.JAVA_BYTE, 0));
    }
}
