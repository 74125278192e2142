package org.gatun.replica;

import java.util.concurrent.CompletableFuture;

/** The event loop that calls listeners, as seen by a replica. Thread-safe. */
public interface ListenerDispatcher {
    /** Returns whether the caller is a listener. */
    boolean isInListener();

    /**
     * Checks that the caller is not a listener, which must not wait for other events.
     *
     * @throws IllegalStateException if called from a listener
     */
    void checkNotInListener();

    /**
     * Dispatches events until the future completes or the timeout expires. Returns immediately if a dedicated thread
     * dispatches them.
     */
    void pollFor(CompletableFuture<?> event, long timeoutNs);
}
