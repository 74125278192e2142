package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;

/**
 * The callbacks through which a service handles its clients. Called on the thread that drives the {@link IpcServer};
 * must not block.
 */
public interface IpcHandler {
    /**
     * Decides whether to accept a connection, based on the peer's socket credentials.
     *
     * @return 0 to accept, or a negative errno to send to the client
     */
    int accept(int pid, int uid, int gid);

    /** Called when the handshake is complete. Events may be sent from now on. */
    void connected(IpcConnection connection);

    /**
     * Handles a request. The bytes are a private copy, valid only during this call. {@code length} equals the size in
     * the header and is at least 16. If the request type has a response, send it with {@link IpcConnection#respond},
     * now or later.
     */
    void request(IpcConnection connection, MemorySegment message, long offset, int length);

    /** Called once when a connection that was {@link #connected} has closed. The connection ignores further calls. */
    void disconnected(IpcConnection connection);
}
