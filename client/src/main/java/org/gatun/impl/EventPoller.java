package org.gatun.impl;

import org.gatun.client.CsException;

/** Waits for events on the connections of an instance. Thread-safe, but only one thread at a time may wait. */
public interface EventPoller extends AutoCloseable {
    /** Makes the events of a connection end {@link #await}, until the connection is closed. */
    void watch(int fd) throws CsException;

    /**
     * Waits until a connection may have events, {@link #wakeup} is called, or the timeout expires. May return early,
     * but never late.
     */
    void await(int timeoutMs);

    /** Makes the current {@link #await} return, or else the next one. Allowed after {@link #close}. */
    void wakeup();

    /** Closes this poller once no thread waits on it. Does not close the connections. */
    @Override
    void close();
}
