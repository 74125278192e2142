package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemorySyscallsTest {
    private static final int PAGE = 65_536;

    @TempDir
    Path dir;

    @Test
    void shouldMapAFileTwiceSideBySideWhenTheAddressIsFixed() {
        final int fd =
                FileSyscalls.open(dir.resolve("ring").toString(), FileSyscalls.O_RDWR | FileSyscalls.O_CREAT, 0600);
        assertEquals(0, FileSyscalls.ftruncate(fd, PAGE));
        final long address = MemorySyscalls.mmap(
                0,
                2L * PAGE,
                MemorySyscalls.PROT_NONE,
                MemorySyscalls.MAP_PRIVATE | MemorySyscalls.MAP_ANONYMOUS,
                -1,
                0);
        assertTrue(address > 0);
        final int protection = MemorySyscalls.PROT_READ | MemorySyscalls.PROT_WRITE;
        assertEquals(
                address,
                MemorySyscalls.mmap(
                        address, PAGE, protection, MemorySyscalls.MAP_SHARED | MemorySyscalls.MAP_FIXED, fd, 0));
        assertEquals(
                address + PAGE,
                MemorySyscalls.mmap(
                        address + PAGE, PAGE, protection, MemorySyscalls.MAP_SHARED | MemorySyscalls.MAP_FIXED, fd, 0));
        FileSyscalls.close(fd);
        final MemorySegment both = MemorySyscalls.segment(address, 2L * PAGE);
        both.set(ValueLayout.JAVA_LONG_UNALIGNED, PAGE - 4, 0x1122334455667788L);
        assertEquals(0x11223344, both.get(ValueLayout.JAVA_INT, 0));
        assertEquals(0, MemorySyscalls.munmap(address, 2L * PAGE));
        assertEquals(-Errno.ENOMEM, MemorySyscalls.mlock(address, PAGE), "the page is unmapped");
        assertEquals(-Errno.EINVAL, MemorySyscalls.munmap(address + 1, PAGE));
        assertEquals(-Errno.EBADF, MemorySyscalls.mmap(0, PAGE, protection, MemorySyscalls.MAP_SHARED, -1, 0));
    }

    @Test
    void shouldLockMemory() {
        final long page = MemorySyscalls.mmap(
                0,
                MemorySyscalls.pageSize(),
                MemorySyscalls.PROT_READ,
                MemorySyscalls.MAP_PRIVATE | MemorySyscalls.MAP_ANONYMOUS,
                -1,
                0);
        final int locked = MemorySyscalls.mlock(page, MemorySyscalls.pageSize());
        assertTrue(
                locked == 0 || locked == -Errno.ENOMEM || locked == -Errno.EPERM,
                () -> Errno.describe("mlock", locked));
        assertEquals(0, MemorySyscalls.munmap(page, MemorySyscalls.pageSize()));
        assertEquals(-Errno.ENOMEM, MemorySyscalls.mlock(0, MemorySyscalls.pageSize()), "nothing is mapped there");
        assertEquals(-Errno.EINVAL, MemorySyscalls.mlockall(0));
        final int rc = MemorySyscalls.mlockall(MemorySyscalls.MCL_CURRENT | MemorySyscalls.MCL_ONFAULT);
        assertTrue(rc == 0 || rc == -Errno.ENOMEM || rc == -Errno.EPERM, () -> Errno.describe("mlockall", rc));
        assertEquals(0, FixtureSyscalls.munlockall());
    }
}
