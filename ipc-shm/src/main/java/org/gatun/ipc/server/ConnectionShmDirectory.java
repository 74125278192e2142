package org.gatun.ipc.server;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.natives.linux.Errno;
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

    private ConnectionShmDirectory(final String path, final PeerCredentials peer) {
        this.path = path;
        this.peer = peer;
    }

    static ConnectionShmDirectory create(final PeerCredentials peer, final int socket) throws IpcException {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment name = arena.allocateFrom(IpcEndpoint.SHARED_MEMORY + "/qb-" + ProcessSyscalls.getpid()
                    + "-" + peer.pid() + "-" + socket + "-XXXXXX");
            final int rc = FileSyscalls.mkdtemp(name);
            if (rc < 0) {
                throw new IpcException("mkdtemp " + name.getString(0), rc);
            }
            return new ConnectionShmDirectory(name.getString(0), peer);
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
        if (owned < 0 && owned != -Errno.EPERM) {
            throw new IpcException("chown " + path, owned);
        }
    }

    /** Removes the directory if it is empty. */
    void remove() {
        FileSyscalls.rmdir(path);
    }
}
