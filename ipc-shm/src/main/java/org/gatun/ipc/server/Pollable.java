package org.gatun.ipc.server;

/** A handler for a server descriptor that is registered with the owner's epoll instance. */
interface Pollable {
    /**
     * Called when the descriptor is ready.
     *
     * @param events the EPOLL* bits
     */
    void ready(int events, long nowNs);
}
