package org.gatun.ipc.api;

/**
 * The address at which clients reach an engine's services: Unix sockets ({@link IpcEndpoint}) or the endpoint of
 * an embedded engine. Applications must not implement this interface. Thread-safe.
 */
public interface ClientEndpoint {
    /** Returns an equivalent endpoint at which connecting fails if the engine does not respond in time. */
    default ClientEndpoint withConnectTimeout(final int timeoutMs) {
        return this;
    }

    /** Returns whether the engine has stopped and no other engine can ever appear at this endpoint. */
    boolean isClosed();
}
