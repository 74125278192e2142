package org.gatun.ipc.client;

import java.lang.foreign.MemorySegment;

/**
 * The client side of a connection's request, response and event channels. One thread at a time may send requests and
 * receive responses, and one thread at a time, possibly another, may receive events. Results are non-negative on
 * success, or a negative errno.
 */
public interface ClientChannels {
    /**
     * Sends a request made of a head and a body.
     *
     * @return 0, -EAGAIN if the channel is full, or -ENOTCONN
     */
    int send(MemorySegment head, long headOffset, int headLength, MemorySegment body, long bodyOffset, int bodyLength);

    /**
     * Reserves space for the next request in {@link #requestSegment}. Another claim or a send replaces it.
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
     * @return its length; -ENOBUFS if it exceeds {@code capacity} and remains queued; -ETIMEDOUT or -EAGAIN on timeout
     */
    int receiveResponse(MemorySegment buffer, long offset, int capacity, int timeoutMs);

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

    /**
     * Wakes threads blocked on these channels, which then see a broken connection. Call after shutting down the
     * {@code ControlChannel}. Thread-safe.
     */
    void interrupt();

    /**
     * Closes the client's side of the request, response and event channels.
     *
     * @param serverDied whether the server has crashed, so that the client must remove the server's files
     */
    void close(boolean serverDied);
}
