package org.gatun.engine.runtime.loop;

/** The I/O wait of an {@link AgentLoop}. Confined to the loop's thread, except for {@link #wake}. */
public interface IoWaitStrategy extends AutoCloseable {
    /**
     * Waits up to {@code timeoutNs} and dispatches ready descriptors to their owners; 0 does not wait.
     *
     * @return the number of ready descriptors
     */
    int poll(long timeoutNs);

    /** Returns the time on the loop's clock at which the last non-empty {@link #poll} started dispatching. */
    long lastDispatchNs();

    /** Makes a blocked {@link #poll} return, or else the next one that would block. Thread-safe. */
    void wake();

    @Override
    void close();
}
