package org.gatun.spi;

import java.util.concurrent.locks.LockSupport;

/**
 * The library's policy for a heap that the application has filled. No other code tests for {@link OutOfMemoryError}.
 *
 * <p>A call of the application throws the error. A thread of the library survives it: it waits, and repeats its step. Any other error
 * ends what that thread serves. Stateless.
 */
public final class FullHeap {
    private static final long RETRY_NS = 20_000_000L;

    private FullHeap() {}

    /** Loads this policy, which would not be possible when it is needed. */
    public static void prepare() {
        final boolean _ = isCauseOf(new Error());
    }

    public static boolean isCauseOf(final Throwable failure) {
        return failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError;
    }

    /** Gives the application time to free some of its heap, or else throws an error that has another cause. */
    public static void awaitSpace(final Error error) {
        if (!isCauseOf(error)) {
            throw error;
        }
        LockSupport.parkNanos(RETRY_NS);
    }
}
