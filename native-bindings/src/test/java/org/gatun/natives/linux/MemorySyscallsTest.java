package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemorySyscallsTest {
    private static final int PAGE = 65_536;

    @TempDir
    Path dir;

    @Test
    void shouldMapAFileTwiceSideBySideWhenTheAddressIsFixed() {
        final int fd = FileSyscalls.open(dir.resolve("ring").toString(), LinuxAbi.O_RDWR | LinuxAbi.O_CREAT, 0600);
        assertEquals(0, FileSyscalls.ftruncate(fd, PAGE));
        final long address = MemorySyscalls.mmap(
                0, 2L * PAGE, LinuxAbi.PROT_NONE, LinuxAbi.MAP_PRIVATE | LinuxAbi.MAP_ANONYMOUS, -1, 0);
        assertTrue(address > 0);
        final int protection = LinuxAbi.PROT_READ | LinuxAbi.PROT_WRITE;
        assertEquals(
                address,
                MemorySyscalls.mmap(address, PAGE, protection, LinuxAbi.MAP_SHARED | LinuxAbi.MAP_FIXED, fd, 0));
        assertEquals(
                address + PAGE,
                MemorySyscalls.mmap(address + PAGE, PAGE, protection, LinuxAbi.MAP_SHARED | LinuxAbi.MAP_FIXED, fd, 0));
        FileSyscalls.close(fd);
        final MemorySegment both = MemorySyscalls.segment(address, 2L * PAGE);
        both.set(ValueLayout.JAVA_LONG_UNALIGNED, PAGE - 4, 0x1122334455667788L);
        assertEquals(0x11223344, both.get(ValueLayout.JAVA_INT, 0));
        assertEquals(0, MemorySyscalls.munmap(address, 2L * PAGE));
        assertEquals(-LinuxAbi.ENOMEM, MemorySyscalls.mlock(address, PAGE), "the page is unmapped");
        assertEquals(-LinuxAbi.EINVAL, MemorySyscalls.munmap(address + 1, PAGE));
        assertEquals(-LinuxAbi.EBADF, MemorySyscalls.mmap(0, PAGE, protection, LinuxAbi.MAP_SHARED, -1, 0));
    }

    @Test
    void shouldLockMemory() {
        final long page = MemorySyscalls.mmap(
                0, MemorySyscalls.pageSize(), LinuxAbi.PROT_READ, LinuxAbi.MAP_PRIVATE | LinuxAbi.MAP_ANONYMOUS, -1, 0);
        final int locked = MemorySyscalls.mlock(page, MemorySyscalls.pageSize());
        assertTrue(
                locked == 0 || locked == -LinuxAbi.ENOMEM || locked == -LinuxAbi.EPERM,
                () -> Errno.describe("mlock", locked));
        assertEquals(0, MemorySyscalls.munmap(page, MemorySyscalls.pageSize()));
        assertEquals(-LinuxAbi.ENOMEM, MemorySyscalls.mlock(0, MemorySyscalls.pageSize()), "nothing is mapped there");
        assertEquals(-LinuxAbi.EINVAL, MemorySyscalls.mlockall(0));
        final int rc = MemorySyscalls.mlockall(LinuxAbi.MCL_CURRENT | LinuxAbi.MCL_ONFAULT);
        assertTrue(rc == 0 || rc == -LinuxAbi.ENOMEM || rc == -LinuxAbi.EPERM, () -> Errno.describe("mlockall", rc));
        assertEquals(0, FixtureSyscalls.munlockall());
    }
}
