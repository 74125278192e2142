package org.gatun.engine.service.cpg;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.queue.MappedMemoryFaults;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.MemorySyscalls;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.linux.UserFileAccess;

/**
 * Maps a zero-copy file named by a client, using only that client's permissions. Stateless.
 *
 * <p>Must be called on a platform thread that is allowed to block: users can stall operations on the whole directory,
 * and removing the last mapping of a very large file is slow.
 */
final class ZeroCopyFileMapper {
    /**
     * The directory in which client libraries create these files and their IPC files. It is memory-backed, and only
     * root can replace it.
     */
    private static final String DIRECTORY = IpcEndpoint.SHARED_MEMORY + "/";

    private ZeroCopyFileMapper() {}

    /**
     * Maps a client's file and unlinks it.
     *
     * @param length the number of bytes to map
     * @param token the buffer id to write into the file
     * @return the address, or a negative errno
     */
    static long map(final String fileName, final long length, final long token, final int uid, final int gid) {
        final String name = fileName.startsWith(DIRECTORY) ? fileName.substring(DIRECTORY.length()) : "";
        // Reject subdirectories: a client could swap them concurrently, or point to a file system that hangs.
        if (name.isEmpty() || name.indexOf('/') >= 0) {
            return -LinuxAbi.EINVAL;
        }
        final int fd = openAsClient(name, uid, gid);
        if (fd < 0) {
            return fd;
        }
        final long address =
                MemorySyscalls.mmap(0, length, LinuxAbi.PROT_READ | LinuxAbi.PROT_WRITE, LinuxAbi.MAP_SHARED, fd, 0);
        FileSyscalls.close(fd);
        return address < 0 ? address : writeToken(MemorySyscalls.segment(address, length), token);
    }

    private static long writeToken(final MemorySegment memory, final long token) {
        try {
            Marshal.putLong(memory, ZeroCopyBuffers.TOKEN, token);
            MappedMemoryFaults.throwIfPending();
            return memory.address();
        } catch (final InternalError e) {
            unmap(memory);
            return -LinuxAbi.EFAULT;
        }
    }

    static void unmap(final MemorySegment memory) {
        MemorySyscalls.munmap(memory.address(), memory.byteSize());
    }

    /**
     * Opens and unlinks the file with the client's credentials.
     *
     * @return a file descriptor, or a negative errno
     */
    private static int openAsClient(final String name, final int uid, final int gid) {
        final int directory =
                FileSyscalls.open(DIRECTORY, LinuxAbi.O_PATH | LinuxAbi.O_DIRECTORY | LinuxAbi.O_CLOEXEC, 0);
        if (directory < 0) {
            return directory;
        }
        final int dumpable = ProcessSyscalls.prctl(LinuxAbi.PR_GET_DUMPABLE, 0, 0, 0, 0);
        try {
            return UserFileAccess.setfsgid(gid) && UserFileAccess.setfsuid(uid)
                    ? openAndUnlink(directory, name)
                    : -LinuxAbi.EPERM;
        } finally {
            UserFileAccess.setfsuid(ProcessSyscalls.geteuid());
            UserFileAccess.setfsgid(ProcessSyscalls.getegid());
            ProcessSyscalls.prctl(LinuxAbi.PR_SET_DUMPABLE, dumpable, 0, 0, 0);
            FileSyscalls.close(directory);
        }
    }

    private static int openAndUnlink(final int directory, final String name) {
        // O_NONBLOCK avoids blocking on a FIFO or on a lease held by the client, which cannot take a new lease while
        // the file is open. NO_XDEV is needed because users can mount their own file system over their own file.
        final int fd = UserFileAccess.openat2(
                directory,
                name,
                LinuxAbi.O_RDWR | LinuxAbi.O_NONBLOCK | LinuxAbi.O_CLOEXEC,
                LinuxAbi.RESOLVE_BENEATH | LinuxAbi.RESOLVE_NO_SYMLINKS | LinuxAbi.RESOLVE_NO_XDEV);
        if (fd < 0) {
            return fd;
        }
        final int unlinked = UserFileAccess.unlinkat(directory, name);
        if (unlinked < 0) {
            FileSyscalls.close(fd);
            return unlinked;
        }
        return fd;
    }
}
