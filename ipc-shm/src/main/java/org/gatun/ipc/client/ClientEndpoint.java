package org.gatun.ipc.client;

import org.gatun.ipc.IpcException;

/**
 * The address at which clients reach an engine's services: Unix sockets ({@link IpcEndpoint}) or the same process
 * ({@code InProcessEndpoint}). Thread-safe.
 */
public interface ClientEndpoint {
    /**
     * Connects to a service, blocking until the engine responds.
     *
     * @param maxMessageSize the maximum size of a message in either direction, in bytes; the engine may grant more
     * @throws IpcException with ECONNREFUSED or ENOENT if no engine is listening, EAGAIN if it is not ready, EACCES if
     *     access is denied, ENOSYS if the service is not loaded, or ENOTCONN if the engine closed the connection
     *     without responding
     */
    IpcClient connect(String service, int maxMessageSize) throws IpcException;

    /**
     * Returns an equivalent endpoint whose {@link #connect} throws an {@link IpcException} with ETIMEDOUT if the engine
     * does not respond in time.
     */
    default ClientEndpoint withConnectTimeout(final int timeoutMs) {
        return this;
    }

    /** Returns whether the engine has stopped and no other engine can ever appear at this endpoint. */
    boolean isClosed();
}
