package org.gatun;

/** A subscription to events, active until closed. */
public interface Watch extends AutoCloseable {
    /**
     * Cancels the subscription. The watcher is not called afterwards, but a call in progress completes. Idempotent. May
     * be called from any thread, including from a watcher.
     */
    @Override
    void close();
}
