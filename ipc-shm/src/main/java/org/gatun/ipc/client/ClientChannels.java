package org.gatun.ipc.client;

import java.lang.foreign.MemorySegment;

/**
 * The client side of a connection's request, response and event channels. One thread at a time may send requests and
 * receive responses, and one thread at a time, possibly another, may receive events. Results are non-negative on
 * success, or a negative errno.
 */
public interface ClientChannels {

    /**
     * Reserves space for the next request in {@link #requestSegment}. Another claim replaces it.
     *
     * @return its offset, -EAGAIN if the channel is full, or -ENOTCONN
     */
    long claim(int length);

    /**
     * Sends the claimed request.
     *
     * @return 0, -EAGAIN if the channel turns out to be full, or -ENOTCONN
     */
    int commit(int length);

    /** Returns the segment that holds the claimed request. */
    MemorySegment requestSegment();

    /** Returns the server's flow control value (0 if the client may send), or -ENOTCONN. */
    int flowControl();

    /** Returns a value that changes whenever the server takes a request, provided that none is sent meanwhile. */
    int requestProgress();

    /**
     * Receives a response.
     *
     * @return its length; -ENOBUFS if it exceeds the buffer; -ETIMEDOUT or -EAGAIN on timeout
     */
    int receiveResponse(MemorySegment buffer, int timeoutMs);

    /**
     * Waits for the oldest event, which remains queued until {@link #releaseEvent}.
     *
     * @return its length, -EAGAIN on timeout, or -ENOTCONN
     */
    int peekEvent(int timeoutMs);

    /**
     * Like {@link #peekEvent} without waiting, but need not ask the server for a wake-up. {@link #fd} may therefore stay
     * readable although no event is pending.
     */
    default int pollEvent() {
        return peekEvent(0);
    }

    /** Returns whether {@link #pollEvent} works without system calls. */
    default boolean hasOnDemandWakeUps() {
        return false;
    }

    /** Returns the segment that holds the peeked event. */
    MemorySegment eventSegment();

    /** Returns the offset of the peeked event in {@link #eventSegment}. */
    long eventOffset();

    void releaseEvent();

    /** Returns a file descriptor that is readable while events are pending. */
    int fd();

    /** Returns a file descriptor that becomes readable when the engine disconnects, or -1 if {@link #fd} does. */
    default int hangUpFd() {
        return -1;
    }

    /** Returns whether the engine has closed the connection or crashed. Thread-safe. */
    boolean isPeerClosed();

    /**
     * Signals the disconnect to the engine and wakes threads blocked on these channels, which then see a broken
     * connection. Frees no resources, because other threads may still be in a call. Thread-safe.
     */
    void shutdown();

    /**
     * Disconnects and frees the resources. Must be called only once.
     *
     * @param isBroken whether the server may have crashed, in which case the client removes the server's files
     */
    void close(boolean isBroken);
}
