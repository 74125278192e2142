package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSyscallsTest {
    private static final int FIONREAD = LinuxAbi.FIONREAD;

    @TempDir
    Path dir;

    @Test
    void shouldWriteAndReadAFile() {
        final String path = dir.resolve("f").toString();
        assertEquals(-LinuxAbi.ENOENT, FileSyscalls.open(path, LinuxAbi.O_RDWR, 0));
        final int fd = FileSyscalls.open(
                path, LinuxAbi.O_RDWR | LinuxAbi.O_CREAT | LinuxAbi.O_EXCL | LinuxAbi.O_CLOEXEC, 0600);
        assertTrue(fd >= 0);
        assertEquals(
                -LinuxAbi.EEXIST, FileSyscalls.open(path, LinuxAbi.O_RDWR | LinuxAbi.O_CREAT | LinuxAbi.O_EXCL, 0600));
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment data = arena.allocateFrom("hello world");
            assertEquals(5, FileSyscalls.write(fd, data, 6, 5));
            assertEquals(0, FileSyscalls.read(fd, data, 0, 5));
            final int again = FileSyscalls.open(path, LinuxAbi.O_RDONLY, 0);
            final MemorySegment read = arena.allocate(64);
            assertEquals(5, FileSyscalls.read(again, read, 1, 63));
            assertEquals("world", read.getString(1));
            assertEquals(-LinuxAbi.EBADF, FileSyscalls.write(again, data, 0, 1));
            assertEquals(0, FileSyscalls.close(again));
            assertEquals(-LinuxAbi.EBADF, FileSyscalls.read(again, read, 0, 1));
        }
        assertEquals(0, FileSyscalls.close(fd));
        assertEquals(-LinuxAbi.EBADF, FileSyscalls.close(fd));
    }

    @Test
    void shouldSetTheSizeOfAFile() throws IOException {
        final Path path = dir.resolve("size");
        final int fd = FileSyscalls.open(path.toString(), LinuxAbi.O_RDWR | LinuxAbi.O_CREAT, 0600);
        assertEquals(0, FileSyscalls.ftruncate(fd, 5000));
        assertEquals(5000, java.nio.file.Files.size(path));
        assertEquals(-LinuxAbi.EINVAL, FileSyscalls.ftruncate(fd, -1));
        assertEquals(0, FileSyscalls.posixFallocate(fd, 0, 8192));
        assertEquals(8192, java.nio.file.Files.size(path));
        assertEquals(-LinuxAbi.EBADF, FileSyscalls.posixFallocate(-1, 0, 8192));
        FileSyscalls.close(fd);
    }

    @Test
    void shouldCreateModifyAndRemovePaths() throws IOException {
        final String sub = dir.resolve("sub").toString();
        Files.createDirectory(Path.of(sub));
        final String a = sub + "/a";
        final int fd = FileSyscalls.open(a, LinuxAbi.O_WRONLY | LinuxAbi.O_CREAT, 0600);
        assertEquals(0, FileSyscalls.chmod(a, 0640));
        assertEquals("rw-r-----", mode(a));
        assertEquals(-LinuxAbi.ENOENT, FileSyscalls.chmod(sub + "/none", 0640));
        assertEquals(0, FileSyscalls.fchmod(fd, 0604));
        assertEquals("rw----r--", mode(a));
        assertEquals(-LinuxAbi.EBADF, FileSyscalls.fchmod(-1, 0604));
        assertEquals(0, FileSyscalls.chown(a, -1, ProcessSyscalls.getegid()));
        assertEquals(-LinuxAbi.ENOENT, FileSyscalls.chown(sub + "/none", -1, -1));
        assertEquals(0, FileSyscalls.fchown(fd, ProcessSyscalls.geteuid(), -1));
        assertEquals(-LinuxAbi.EBADF, FileSyscalls.fchown(-1, -1, -1));
        FileSyscalls.close(fd);
        assertEquals(-LinuxAbi.ENOTEMPTY, FileSyscalls.rmdir(sub));
        assertEquals(0, FileSyscalls.unlink(a));
        assertEquals(-LinuxAbi.ENOENT, FileSyscalls.unlink(a));
        assertEquals(0, FileSyscalls.rmdir(sub));
        assertEquals(-LinuxAbi.ENOENT, FileSyscalls.rmdir(sub));
    }

    @Test
    void shouldMakeATemporaryDirectory() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment template = arena.allocateFrom(dir + "/t-XXXXXX");
            assertEquals(0, FileSyscalls.mkdtemp(template));
            assertTrue(template.getString(0).startsWith(dir + "/t-"));
            assertEquals("rwx------", mode(template.getString(0)));
            assertEquals(-LinuxAbi.EINVAL, FileSyscalls.mkdtemp(arena.allocateFrom(dir + "/t")));
        }
    }

    @Test
    void shouldControlDescriptors() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment pipe = arena.allocate(8, 4);
            assertEquals(0, FileSyscalls.pipe2(pipe, LinuxAbi.O_NONBLOCK));
            assertEquals(-LinuxAbi.EINVAL, FileSyscalls.pipe2(pipe, 1));
            final int reader = pipe.get(ValueLayout.JAVA_INT, 0);
            final int writer = pipe.get(ValueLayout.JAVA_INT, 4);
            assertEquals(-LinuxAbi.EAGAIN, FileSyscalls.read(reader, pipe, 0, 1));

            final MemorySegment poll = arena.allocate(2L * LinuxAbi.SIZEOF_POLLFD, 4);
            FileSyscalls.setPollFd(poll, 0, reader, LinuxAbi.POLLIN);
            FileSyscalls.setPollFd(poll, 1, writer, LinuxAbi.POLLOUT);
            assertEquals(1, FileSyscalls.poll(poll, 0));
            assertEquals(0, FileSyscalls.pollEvents(poll, 0));
            assertEquals(LinuxAbi.POLLOUT, FileSyscalls.pollEvents(poll, 1));
            assertEquals(1, FileSyscalls.ppoll(poll, arena.allocate(LinuxAbi.SIZEOF_TIMESPEC, 8)));
            assertEquals(3, FileSyscalls.write(writer, arena.allocate(3), 0, 3));
            assertEquals(2, FileSyscalls.poll(poll, 0));
            final MemorySegment waiting = arena.allocate(4);
            assertEquals(0, FileSyscalls.ioctl(reader, FIONREAD, waiting));
            assertEquals(3, waiting.get(ValueLayout.JAVA_INT, 0));
            assertEquals(-LinuxAbi.EBADF, FileSyscalls.ioctl(-1, FIONREAD, waiting));

            FileSyscalls.close(reader);
            assertEquals(-LinuxAbi.EPIPE, FileSyscalls.write(writer, waiting, 0, 1));
            FileSyscalls.close(writer);
            FileSyscalls.setPollFd(poll, 0, writer, LinuxAbi.POLLIN);
            FileSyscalls.poll(poll, 0);
            assertEquals(LinuxAbi.POLLNVAL, FileSyscalls.pollEvents(poll, 0));
        }
    }

    private static String mode(final String path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(path)));
    }
}
