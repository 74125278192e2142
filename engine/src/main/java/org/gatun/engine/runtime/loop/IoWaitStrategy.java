package org.gatun.engine.runtime.loop;

/** The clock and the I/O wait of an {@link AgentLoop}. Confined to the loop's thread, except for {@link #wake}. */
public interface IoWaitStrategy extends AutoCloseable {
    /**
     * Waits up to {@code timeoutNs} and dispatches ready descriptors to their owners; 0 does not wait.
     *
     * @return the number of ready descriptors plus the amount of work found in the clients' queues, or 0 if idle
     */
    int poll(long timeoutNs);

    /** Returns the monotonic time in nanoseconds. */
    long nanoTime();

    /** Returns the time at which the last {@link #poll} ended its wait. */
    long waitEndNs();

    /** Returns whether {@link #wake} has been called since the last call of this method. */
    boolean takeWakeUp();

    /** Makes a blocked {@link #poll} return, or else the next one that would block. Thread-safe. */
    void wake();

    @Override
    void close();
}
