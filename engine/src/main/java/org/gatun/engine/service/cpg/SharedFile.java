package org.gatun.engine.service.cpg;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.client.IpcEndpoint;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.queue.MappedFaults;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.Files;
import org.gatun.natives.linux.Memory;
import org.gatun.natives.linux.Processes;
import org.gatun.natives.linux.UserFiles;

/**
 * Maps a zero-copy file named by a client, using only that client's permissions. Stateless.
 *
 * <p>Must be called on a platform thread that is allowed to block: users can stall operations on the whole directory,
 * and removing the last mapping of a very large file is slow.
 */
final class SharedFile {
    /**
     * The directory in which client libraries create these files and their IPC files. It is memory-backed, and only
     * root can replace it.
     */
    private static final String DIRECTORY = IpcEndpoint.SHARED_MEMORY + "/";

    private SharedFile() {}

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
            return -Errno.EINVAL;
        }
        final int fd = openAsClient(name, uid, gid);
        if (fd < 0) {
            return fd;
        }
        final long address = Memory.mmap(0, length, Memory.PROT_READ | Memory.PROT_WRITE, Memory.MAP_SHARED, fd, 0);
        Files.close(fd);
        return address < 0 ? address : writeToken(Memory.segment(address, length), token);
    }

    private static long writeToken(final MemorySegment memory, final long token) {
        try {
            Marshal.putLong(memory, ZeroCopyBuffers.TOKEN, token);
            MappedFaults.throwIfPending();
            return memory.address();
        } catch (final InternalError e) {
            unmap(memory);
            return -Errno.EFAULT;
        }
    }

    static void unmap(final MemorySegment memory) {
        Memory.munmap(memory.address(), memory.byteSize());
    }

    /**
     * Opens and unlinks the file with the client's credentials.
     *
     * @return a file descriptor, or a negative errno
     */
    private static int openAsClient(final String name, final int uid, final int gid) {
        final int directory = Files.open(DIRECTORY, Files.O_PATH | Files.O_DIRECTORY | Files.O_CLOEXEC, 0);
        if (directory < 0) {
            return directory;
        }
        final int dumpable = Processes.prctl(Processes.PR_GET_DUMPABLE, 0, 0, 0, 0);
        try {
            return UserFiles.setfsgid(gid) && UserFiles.setfsuid(uid) ? openAndUnlink(directory, name) : -Errno.EPERM;
        } finally {
            UserFiles.setfsuid(Processes.geteuid());
            UserFiles.setfsgid(Processes.getegid());
            Processes.prctl(Processes.PR_SET_DUMPABLE, dumpable, 0, 0, 0);
            Files.close(directory);
        }
    }

    private static int openAndUnlink(final int directory, final String name) {
        // O_NONBLOCK avoids blocking on a FIFO or on a lease held by the client, which cannot take a new lease while
        // the file is open. NO_XDEV is needed because users can mount their own file system over their own file.
        final int fd = UserFiles.openat2(
                directory,
                name,
                Files.O_RDWR | Files.O_NONBLOCK | Files.O_CLOEXEC,
                UserFiles.RESOLVE_BENEATH | UserFiles.RESOLVE_NO_SYMLINKS | UserFiles.RESOLVE_NO_XDEV);
        if (fd < 0) {
            return fd;
        }
        final int unlinked = UserFiles.unlinkat(directory, name);
        if (unlinked < 0) {
            Files.close(fd);
            return unlinked;
        }
        return fd;
    }
}
