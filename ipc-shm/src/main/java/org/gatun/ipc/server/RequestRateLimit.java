package org.gatun.ipc.server;

/** The rate at which a service's requests are served, and the flow control value published to its clients. */
public enum RequestRateLimit {
    FAST(50, 0),
    NORMAL(5, 0),
    SLOW(1, 0),
    /** Requests are not read, and no client may send. */
    OFF(0, 1),
    /**
     * Requests are not read. Clients that opted in to this level may not send; the requests of others wait in their
     * queues.
     */
    OFF_2(0, 2);

    /** The maximum number of requests served per connection and duty cycle. */
    final int batch;
    /** The flow control value published to clients in the request queue. */
    public final int flowControl;

    RequestRateLimit(final int batch, final int flowControl) {
        this.batch = batch;
        this.flowControl = flowControl;
    }
}
