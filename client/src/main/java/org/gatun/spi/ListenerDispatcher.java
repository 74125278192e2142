package org.gatun.spi;

import java.util.concurrent.CompletableFuture;

/** The event loop that calls listeners, as seen by a replica. Thread-safe. */
public interface ListenerDispatcher {
    /** Returns whether the caller is a listener of this loop, or runs on the event thread of any session. */
    boolean isInListener();

    /**
     * Dispatches events until the future completes or the timeout expires. Returns immediately if a dedicated thread
     * dispatches them.
     */
    void pollFor(CompletableFuture<?> event, long timeoutNs);
}
