package org.gatun.coordination;

import java.util.concurrent.CompletableFuture;

/**
 * One acquisition of a {@link DistributedLock}. It is lost whenever a {@link StoreSession} of this process would end, and
 * is never regained. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
public final class LockGrant implements AutoCloseable {
    /** Completes normally at the release, and exceptionally at the loss. */
    final CompletableFuture<Boolean> released;
    /** The key in the lock's queue. */
    final String key;

    private final Store store;
    private final StoreSession session;
    private final long fencingToken;

    LockGrant(final Store store, final StoreSession session, final String key, final long fencingToken) {
        this.store = store;
        this.session = session;
        this.key = key;
        this.fencingToken = fencingToken;
        released = session.bind(new CompletableFuture<>());
    }

    /**
     * Returns a positive number that is greater than that of every earlier grant of this lock. That also holds after the
     * store has lost its state; see {@link org.gatun.StateMachine#apply}. To fence the store's own keys, use {@link
     * Store#whileHeld}.
     */
    public long fencingToken() {
        return fencingToken;
    }

    /** Returns whether the grant is neither released nor lost, as far as this process knows. */
    public boolean isHeld() {
        return !released.isDone() && session.isOpen();
    }

    /**
     * Returns a new future that completes, on a virtual thread, when another process may receive the lock although this
     * one has not released it. It is cancelled at the release.
     */
    public CompletableFuture<Void> whenLost() {
        final CompletableFuture<Void> lost = new CompletableFuture<>();
        released.handleAsync(
                (value, failure) -> failure == null ? lost.cancel(false) : lost.complete(null), Store.CALLBACKS);
        return lost;
    }

    /**
     * Releases the lock. Waits for the commit for up to five seconds, or the store's timeout if that is shorter; the release
     * continues after that, and after an interrupt. Idempotent, and never throws.
     */
    @Override
    public void close() {
        if (released.complete(true)) {
            store.awaitQuietly(session.remove(key));
        }
    }
}
