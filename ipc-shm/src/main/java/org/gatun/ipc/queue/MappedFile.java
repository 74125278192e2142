package org.gatun.ipc.queue;

import static org.gatun.ipc.IpcException.check;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.MemorySyscalls;

/**
 * A memory-mapped shared file. It can be mapped twice back to back, so that data that wraps around the end of the file
 * is contiguous. The segment must not be used after {@link #unmap}, which only one thread may call.
 */
public final class MappedFile {
    /** How often the file is mapped. */
    public enum Mapping {
        SINGLE,
        /** Twice, back to back. */
        DOUBLE
    }

    private static final int MODE = 0600;
    private static final int FALLOCATE_ATTEMPTS = 5;
    private static final int SHARED = LinuxAbi.MAP_SHARED;
    private static final int READ_WRITE = LinuxAbi.PROT_READ | LinuxAbi.PROT_WRITE;

    private final String path;
    private final MemorySegment segment;
    private boolean mapped = true;

    private MappedFile(final String path, final long address, final long size) {
        this.path = path;
        segment = MemorySyscalls.segment(address, size);
    }

    /** Creates and maps a zero-filled, fully allocated file with mode 0600, owned by the given user and group. */
    public static MappedFile create(
            final String path, final long size, final Mapping mapping, final int uid, final int gid)
            throws IpcException {
        final int fd = openFile(path, LinuxAbi.O_CREAT | LinuxAbi.O_EXCL | LinuxAbi.O_TRUNC);
        try {
            resize(path, fd, size);
            // Change the owner by descriptor, because the path may have been replaced. Tolerate EPERM: an unprivileged
            // engine serves only its own user.
            final int owned = FileSyscalls.fchown(fd, uid, gid);
            if (owned != -LinuxAbi.EPERM) {
                check("fchown " + path, owned);
            }
            check("fchmod " + path, FileSyscalls.fchmod(fd, MODE));
            return map(path, fd, size, mapping);
        } catch (final IpcException e) {
            FileSyscalls.unlink(path);
            throw e;
        } finally {
            FileSyscalls.close(fd);
        }
    }

    /** Opens and maps a file that the other side created. As in libqb, it is first resized to the expected size. */
    public static MappedFile open(final String path, final long size, final Mapping mapping) throws IpcException {
        final int fd = openFile(path, 0);
        try {
            resize(path, fd, size);
            return map(path, fd, size, mapping);
        } finally {
            FileSyscalls.close(fd);
        }
    }

    private static int openFile(final String path, final int flags) throws IpcException {
        return (int) check("open " + path, FileSyscalls.open(path, LinuxAbi.O_RDWR | LinuxAbi.O_CLOEXEC | flags, MODE));
    }

    private static void resize(final String path, final int fd, final long size) throws IpcException {
        check("ftruncate " + path, FileSyscalls.ftruncate(fd, size));
        // Allocate now, so that a full file system causes an error here instead of SIGBUS later.
        int rc = FileSyscalls.posixFallocate(fd, 0, size);
        for (int i = 1; rc == -LinuxAbi.EINTR && i < FALLOCATE_ATTEMPTS; i++) {
            rc = FileSyscalls.posixFallocate(fd, 0, size);
        }
        check("posix_fallocate " + path, rc);
    }

    private static MappedFile map(final String path, final int fd, final long size, final Mapping mapping)
            throws IpcException {
        if (mapping == Mapping.SINGLE) {
            return new MappedFile(
                    path, check("mmap " + path, MemorySyscalls.mmap(0, size, READ_WRITE, SHARED, fd, 0)), size);
        }
        final int anonymous = LinuxAbi.MAP_PRIVATE | LinuxAbi.MAP_ANONYMOUS;
        final long address =
                check("mmap " + path, MemorySyscalls.mmap(0, 2 * size, LinuxAbi.PROT_NONE, anonymous, -1, 0));
        for (long half = address; half < address + 2 * size; half += size) {
            final long rc = MemorySyscalls.mmap(half, size, READ_WRITE, SHARED | LinuxAbi.MAP_FIXED, fd, 0);
            if (rc < 0) {
                MemorySyscalls.munmap(address, 2 * size);
                throw new IpcException("mmap " + path, (int) rc);
            }
        }
        return new MappedFile(path, address, 2 * size);
    }

    /** Returns the mapping, which is twice the file size if the file was mapped twice. */
    public MemorySegment segment() {
        return segment;
    }

    public String path() {
        return path;
    }

    /** Removes the file if it still exists. */
    public void unlink() {
        FileSyscalls.unlink(path);
    }

    /** Unmaps the file. Idempotent. */
    public void unmap() {
        if (mapped) {
            mapped = false;
            MemorySyscalls.munmap(segment.address(), segment.byteSize());
        }
    }
}
