package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * Bindings for system calls on files, pipes and file descriptors. Calls return a value ≥ 0 or the negated errno. Calls
 * that take a path or a struct allocate temporary memory; {@link #read} and {@link #write} do not. Thread-safe.
 */
public final class FileSyscalls {
    private static final CFunction OPEN = Libc.function("open");
    private static final CFunction CLOSE = Libc.function("close");
    private static final CFunction READ = Libc.function("read");
    private static final CFunction WRITE = Libc.function("write");
    private static final CFunction FTRUNCATE = Libc.function("ftruncate");
    private static final CFunction POSIX_FALLOCATE = Libc.function("posix_fallocate");
    private static final CFunction UNLINK = Libc.function("unlink");
    private static final CFunction RMDIR = Libc.function("rmdir");
    private static final CFunction MKDTEMP = Libc.function("mkdtemp");
    private static final CFunction CHMOD = Libc.function("chmod");
    private static final CFunction CHOWN = Libc.function("chown");
    private static final CFunction FCHMOD = Libc.function("fchmod");
    private static final CFunction FCHOWN = Libc.function("fchown");
    private static final CFunction IOCTL = Libc.function("ioctl");
    private static final CFunction PIPE2 = Libc.function("pipe2");
    private static final CFunction POLL = Libc.function("poll");
    private static final CFunction PPOLL = Libc.function("ppoll");

    private FileSyscalls() {}

    /**
     * Calls {@code open(2)}. May block on devices and FIFOs.
     *
     * @param mode permissions for O_CREAT, subject to the umask
     * @return a file descriptor, or -errno (ENOENT, EACCES, EEXIST, EMFILE and others)
     */
    public static int open(final String path, final int flags, final int mode) {
        return callWithPath(OPEN, path, flags, mode);
    }

    /**
     * Calls {@code close(2)}. The descriptor is closed even after EINTR or EIO, so never retry.
     *
     * @return 0, or -errno (EBADF, EINTR, EIO)
     */
    public static int close(final int fd) {
        return Libc.result((int) CLOSE.call(fd));
    }

    /**
     * Calls {@code read(2)}. May block.
     *
     * @return the number of bytes read, 0 at end of file, or -errno (EAGAIN, EINTR, EBADF)
     */
    public static long read(final int fd, final MemorySegment buffer, final long offset, final long length) {
        return Libc.result(READ.call(fd, Libc.address(buffer, offset, length), length), buffer);
    }

    /**
     * Calls {@code write(2)}. May block.
     *
     * @return the number of bytes written, or -errno (EAGAIN, EINTR, EBADF, ENOSPC; EPIPE, since the JVM ignores
     *     SIGPIPE)
     */
    public static long write(final int fd, final MemorySegment buffer, final long offset, final long length) {
        return Libc.result(WRITE.call(fd, Libc.address(buffer, offset, length), length), buffer);
    }

    /** Calls {@code ftruncate(2)}. Returns 0 or -errno (EINVAL, EBADF, EFBIG). */
    public static int ftruncate(final int fd, final long length) {
        return Libc.result((int) FTRUNCATE.call(fd, length));
    }

    /**
     * Calls {@code posix_fallocate(3)}. Returns 0 or -errno (ENOSPC, EBADF, EINVAL, ENODEV), although the C function
     * returns a positive error number.
     */
    public static int posixFallocate(final int fd, final long offset, final long length) {
        return -(int) POSIX_FALLOCATE.call(fd, offset, length);
    }

    /** Calls {@code unlink(2)}. Returns 0 or -errno (ENOENT, EACCES, EISDIR). */
    public static int unlink(final String path) {
        return callWithPath(UNLINK, path, 0, 0);
    }

    /** Calls {@code rmdir(2)}. Returns 0 or -errno (ENOENT, ENOTEMPTY, ENOTDIR). */
    public static int rmdir(final String path) {
        return callWithPath(RMDIR, path, 0, 0);
    }

    /**
     * Creates a temporary directory with mode 0700 by calling {@code mkdtemp(3)}.
     *
     * @param template a C string, overwritten with the name of the new directory
     * @return 0, or -errno (EINVAL if the template does not end with XXXXXX)
     */
    public static int mkdtemp(final MemorySegment template) {
        final long name = MKDTEMP.call(Libc.address(template));
        return Libc.result(name == 0 ? -1 : 0, template);
    }

    /** Calls {@code chmod(2)}. Returns 0 or -errno (ENOENT, EPERM). */
    public static int chmod(final String path, final int mode) {
        return callWithPath(CHMOD, path, mode, 0);
    }

    /** Calls {@code chown(2)}. An id of -1 is left unchanged. Returns 0 or -errno (ENOENT, EPERM). */
    public static int chown(final String path, final int user, final int group) {
        return callWithPath(CHOWN, path, user, group);
    }

    /** Calls {@code fchmod(2)}. Returns 0 or -errno (EBADF, EPERM). */
    public static int fchmod(final int fd, final int mode) {
        return Libc.result((int) FCHMOD.call(fd, mode));
    }

    /** Calls {@code fchown(2)}. An id of -1 is left unchanged. Returns 0 or -errno (EBADF, EPERM). */
    public static int fchown(final int fd, final int user, final int group) {
        return Libc.result((int) FCHOWN.call(fd, user, group));
    }

    /**
     * Calls {@code ioctl(2)} with a pointer argument. Returns a value ≥ 0 or -errno (EBADF, ENOTTY, EINVAL, or a
     * driver-specific error).
     */
    public static int ioctl(final int fd, final long request, final MemorySegment argument) {
        return Libc.result((int) IOCTL.call(fd, request, Libc.address(argument)), argument);
    }

    /**
     * Calls {@code pipe2(2)}. Returns 0 or -errno (EMFILE, EINVAL).
     *
     * @param descriptors 8 bytes that receive the read end at offset 0 and the write end at offset 4
     */
    public static int pipe2(final MemorySegment descriptors, final int flags) {
        return Libc.result((int) PIPE2.call(Libc.address(descriptors), flags), descriptors);
    }

    /** Fills entry {@code index} of an array of {@code struct pollfd}. */
    public static void setPollFd(final MemorySegment descriptors, final int index, final int fd, final int events) {
        descriptors.set(ValueLayout.JAVA_INT, (long) LinuxAbi.SIZEOF_POLLFD * index + LinuxAbi.POLLFD_FD, fd);
        descriptors.set(
                ValueLayout.JAVA_SHORT, (long) LinuxAbi.SIZEOF_POLLFD * index + LinuxAbi.POLLFD_EVENTS, (short) events);
    }

    /** Returns the {@code revents} field (POLL* bits) of the entry at {@code index}. */
    public static int pollEvents(final MemorySegment descriptors, final int index) {
        return descriptors.get(ValueLayout.JAVA_SHORT, (long) LinuxAbi.SIZEOF_POLLFD * index + LinuxAbi.POLLFD_REVENTS);
    }

    /**
     * Calls {@code poll(2)}. The size of the segment determines {@code nfds}. Blocks for up to {@code timeoutMs}, or
     * indefinitely if that is -1. Does not allocate if it is 0.
     *
     * @return the number of descriptors with events, 0 on timeout, or -EINTR
     */
    public static int poll(final MemorySegment descriptors, final int timeoutMs) {
        final long count = descriptors.byteSize() / LinuxAbi.SIZEOF_POLLFD;
        final long address = Libc.address(descriptors);
        final long rc =
                timeoutMs == 0 ? POLL.callRepeatable(address, count, 0, 0) : POLL.call(address, count, timeoutMs);
        return Libc.result((int) rc, descriptors);
    }

    /**
     * Calls {@code ppoll(2)}, which is {@link #poll} with a nanosecond timeout.
     *
     * @param timeout 16 bytes filled by {@link Clock#setTimespec}
     */
    public static int ppoll(final MemorySegment descriptors, final MemorySegment timeout) {
        final long count = descriptors.byteSize() / LinuxAbi.SIZEOF_POLLFD;
        final long rc = PPOLL.call(Libc.address(descriptors), count, Libc.address(timeout));
        return Libc.result((int) rc, descriptors, timeout);
    }

    /**
     * Calls a C function that takes a path and up to two integers. A function with fewer parameters ignores the rest.
     */
    private static int callWithPath(final CFunction function, final String path, final int a, final int b) {
        try (Arena arena = Arena.ofConfined()) {
            return Libc.result((int) function.call(Libc.address(arena.allocateFrom(path)), a, b));
        }
    }
}
