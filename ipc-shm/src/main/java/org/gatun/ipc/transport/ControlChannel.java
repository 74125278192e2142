package org.gatun.ipc.transport;

/**
 * The client's handle on a connection's liveness, separate from its data channels. Each side uses it to detect that the
 * other has disconnected. Thread-safe.
 */
public interface ControlChannel {
    /** Returns whether the engine has closed the connection or crashed. */
    boolean isPeerClosed();

    /** Returns whether the engine process has exited and thus cannot remove its files. May block for about 40 ms. */
    boolean isServerDead();

    /** Returns the engine's process id, or 0 if it is in another PID namespace. */
    int serverPid();

    /** Signals the disconnect to the engine without freeing resources, because other threads may still be in a call. */
    void shutdown();

    /** Closes the channel and frees its resources. Must be called only once. */
    void close();
}
