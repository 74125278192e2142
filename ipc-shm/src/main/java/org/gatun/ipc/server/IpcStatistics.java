package org.gatun.ipc.server;

/**
 * The counters of one connection, named as in the stats map ({@code stats.ipcs.service*}). Confined to the thread that
 * drives the server.
 */
public final class IpcStatistics {
    long sent;
    long requests;
    long responses;
    long dispatched;
    long sendRetries;
    long recvRetries;
    long flowControlCount;

    IpcStatistics() {}

    /** Returns the number of events sent since the connection last started queueing. */
    public long sent() {
        return sent;
    }

    public long requests() {
        return requests;
    }

    public long responses() {
        return responses;
    }

    /** Returns the total number of events sent. */
    public long dispatched() {
        return dispatched;
    }

    /** Returns how often an event or response could not be sent because the channel was full. */
    public long sendRetries() {
        return sendRetries;
    }

    /** Returns how often the server was woken but found no request. */
    public long recvRetries() {
        return recvRetries;
    }

    /** Returns how often the flow control value has changed. */
    public long flowControlCount() {
        return flowControlCount;
    }

    /** Resets all counters to 0 ({@code stats.clear.ipc}). */
    public void clear() {
        sent = 0;
        requests = 0;
        responses = 0;
        dispatched = 0;
        sendRetries = 0;
        recvRetries = 0;
        flowControlCount = 0;
    }
}
