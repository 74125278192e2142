package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;

/** A connected client, as seen by a service: an {@link IpcConnection} or a simulated one. Not thread-safe. */
public interface ConnectedClient {
    /** Returns the process id from the peer credentials, or 0 if the client is in another PID namespace. */
    int pid();

    /** Returns whether the client is known to run in the engine's own process. */
    default boolean isInEngineProcess() {
        return false;
    }

    /** Returns a test that is true only if the client's process has exited. It does not block, and outlives the connection. */
    default BooleanSupplier exitCheck() {
        return () -> false;
    }

    /** Returns the user id from the peer credentials. */
    int uid();

    /** Returns the group id from the peer credentials. Supplementary groups are not available. */
    int gid();

    /** Returns the service's per-client state, as set by {@link #attach}. */
    Object attachment();

    /** Attaches the service's per-client state to this client. */
    void attach(Object state);

    /** Sends the response to the current request, or to an earlier one that is still pending. The bytes are copied. */
    void respond(MemorySegment message, long offset, int length);

    /**
     * Sends an event made of a head and a possibly empty body. Events stay in order and are queued per client for a
     * slow reader. The bytes are copied.
     */
    void event(
            MemorySegment head, long headOffset, int headLength, MemorySegment body, long bodyOffset, int bodyLength);

    /** Returns whether the client reads so slowly that its events are being queued. */
    default boolean isQueueing() {
        return false;
    }

    /** Returns the number of events in the overflow queue. */
    default int queued() {
        return 0;
    }

    /** Returns the memory of the overflow queue, as a share of that at which the client is evicted: 0 to 1. */
    default double backlogShare() {
        return 0;
    }

    /** Returns the number of events that have been passed to the client since its statistics were last cleared. */
    default long dispatchedEvents() {
        return 0;
    }

    /** Stops reading the client's requests, which then wait in its queue. */
    default void suspendRequests() {}

    /** Reads the client's requests again. */
    default void resumeRequests() {}

    /** Returns whether the client has not read all events that were sent to it. The client can forge the result. */
    boolean hasUnreadEvents();

    /** Closes the connection. */
    void close();
}
