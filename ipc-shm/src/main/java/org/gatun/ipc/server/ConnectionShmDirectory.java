package org.gatun.ipc.server;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.ProcessSyscalls;

/**
 * The directory that holds a connection's shared-memory files: {@code qb-<server pid>-<client pid>-<socket>-<6 random
 * characters>}.
 *
 * <p>Only the engine has access while the files are created, so that a client cannot plant a symlink. Ownership then
 * passes to the client.
 */
final class ConnectionShmDirectory {
    private static final int MODE = 0770;

    private final String path;
    private final PeerCredentials peer;
    private final Deque<Runnable> releases = new ArrayDeque<>();

    ConnectionShmDirectory(final PeerCredentials peer, final int socket) throws IpcException {
        this.peer = peer;
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment name = arena.allocateFrom(IpcEndpoint.SHARED_MEMORY + "/qb-" + ProcessSyscalls.getpid()
                    + "-" + peer.pid() + "-" + socket + "-XXXXXX");
            final int rc = FileSyscalls.mkdtemp(name);
            path = name.getString(0);
            IpcException.check("mkdtemp " + path, rc);
        }
    }

    String path(final String file) {
        return path + "/" + file;
    }

    /**
     * Transfers ownership of the directory to the client. An engine that is not allowed to do so can serve only its own
     * user.
     */
    void transferOwnership() throws IpcException {
        IpcException.check("chmod " + path, FileSyscalls.chmod(path, MODE));
        final int owned = FileSyscalls.chown(path, peer.uid(), peer.gid());
        if (owned < 0 && owned != -LinuxAbi.EPERM) {
            throw new IpcException("chown " + path, owned);
        }
    }

    /** Registers the action that releases a file or socket named in this directory. */
    void onRemove(final Runnable release) {
        releases.addFirst(release);
    }

    /** Releases the files and sockets, newest first, and removes the directory if it is then empty. */
    void remove() {
        releases.forEach(Runnable::run);
        FileSyscalls.rmdir(path);
    }
}
