package org.gatun.session;

/**
 * An open connection that delivers events to a listener. One thread at a time may dispatch. Any thread may close it,
 * which aborts calls that are blocked in other threads.
 */
public interface EventSourcePort extends AutoCloseable {
    /**
     * Delivers events to the listener, in order.
     *
     * @param timeoutMs how long to wait for the first event, or 0 not to wait
     * @return the number of events, or a negative value if the connection is dead and all its events have been
     *     delivered
     */
    int dispatch(int maxEvents, int timeoutMs);

    /** Like {@link #dispatch} without waiting, for a caller that will not sleep before its next call. */
    default int poll(final int maxEvents) {
        return dispatch(maxEvents, 0);
    }

    @Override
    void close();
}
