package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.config.cmap.ConfigValue;

/** A connected client, as seen by a service. Confined to the service thread. */
public interface ClientSession {
    /** Returns the process id from the peer credentials. */
    int pid();

    /** Returns the user id from the peer credentials. */
    int uid();

    /** Returns the group id from the peer credentials. */
    int gid();

    /** Returns the service's per-client state, as set by {@link #attach}. */
    Object attachment();

    /** Attaches the service's per-client state to this session. */
    void attach(Object state);

    /** Sends the response to the current request, or to an earlier one that is still pending. The bytes are copied. */
    void respond(MemorySegment message, long offset, int length);

    /**
     * Sends an event made of a head and a possibly empty body. Events stay in order and are queued per client for a
     * slow reader. The bytes are copied.
     */
    void event(
            MemorySegment head, long headOffset, int headLength, MemorySegment body, long bodyOffset, int bodyLength);

    /** Returns a counter that the IPC server keeps for this connection, by the last part of its {@code stats.ipcs} key. */
    default ConfigValue statistic(final String name) {
        return ConfigValue.ofU64(0);
    }

    /** Resets the IPC server's counters for this connection. */
    default void clearStatistics() {}

    /** Closes the connection. */
    void close();
}
