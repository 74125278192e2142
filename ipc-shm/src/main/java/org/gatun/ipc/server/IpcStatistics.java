package org.gatun.ipc.server;

/**
 * The counters of one connection, named as in the stats map ({@code stats.ipcs.service*}). Only the server increments
 * them. Confined to the thread that drives the server.
 */
public final class IpcStatistics {
    /** The number of events sent since the connection last started queueing. */
    public long sent;

    public long requests;
    public long responses;
    /** The total number of events sent. */
    public long dispatched;
    /** How often an event or response could not be sent because the channel was full. */
    public long sendRetries;
    /** How often the server was woken but found no request. */
    public long recvRetries;
    /** How often the flow control value has changed. */
    public long flowControlCount;

    IpcStatistics() {}
}
