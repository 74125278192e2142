package org.gatun.ipc.queue;

/**
 * Forces shared-memory faults to surface inside the intended {@code try} block. If the other process truncates a mapped
 * file, the JVM turns an access into an {@link InternalError}. In compiled code that error is asynchronous and may be
 * thrown only after the block has been left. Stateless and thread-safe.
 */
public final class MappedMemoryFaults {
    private static final Object NOTHING = new Object();

    private MappedMemoryFaults() {}

    /**
     * Throws the pending error of an earlier shared-memory access, if any. Call this last in every {@code try} block
     * that accesses shared memory. It works because the JVM checks for such errors on return from a native method.
     */
    public static void throwIfPending() {
        Thread.holdsLock(NOTHING);
    }
}
