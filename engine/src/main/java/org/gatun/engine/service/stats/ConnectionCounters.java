package org.gatun.engine.service.stats;

/** The IPC server's counters for one client connection. Read on the service thread. */
public interface ConnectionCounters {
    /** Returns the client's command name, at most 15 characters, or an empty string if it is unknown. */
    String processName();

    /** Returns whether events are being buffered in memory because the client's queue is full. */
    boolean isQueueing();

    /** Returns the number of events buffered in memory. */
    int queued();

    /** Returns the number of events written to the client's queue. */
    int sent();

    long requests();

    long responses();

    /** Returns the number of events accepted for the client. */
    long dispatched();

    long sendRetries();

    long receiveRetries();

    /** Returns the flow control value that the client sees: 0, 1 or 2. */
    int flowControl();

    /** Returns how often the flow control value has changed. */
    long flowControlChanges();

    /** Resets the counters to 0. */
    void clear();
}
