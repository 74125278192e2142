package org.gatun.coordination;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.gatun.coordination.client.LockRequest;
import org.gatun.coordination.client.SessionLease;
import org.gatun.coordination.runtime.StoreLog;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.ipc.api.CsError;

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

    /** Whether its job has been asked to stop. The store keeps the lock until it has. */
    volatile boolean isResigning;

    private final Store store;
    final SessionLease session;
    private final LockRequest request;
    private final long fencingToken;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    LockGrant(final Store store, final SessionLease session, final LockRequest request, final long fencingToken) {
        this.store = store;
        this.session = session;
        this.request = request;
        key = request.key;
        this.fencingToken = fencingToken;
        released = session.bind(new CompletableFuture<>());
        released.whenComplete((value, loss) -> {
            if (loss != null && Reply.unwrap(loss).error() != CsError.BAD_HANDLE) {
                StoreLog.log(
                        Level.WARNING,
                        store.client.name,
                        "this process has lost " + ReservedKeys.lockOf(key) + " with the token " + fencingToken + ": "
                                + Reply.descriptionOf(Reply.unwrap(loss)));
            }
        });
    }

    /**
     * Returns a positive number below 2^53 that is greater than that of every earlier grant of this lock. That also holds after the
     * store has lost its state; see {@link org.gatun.StateMachine#apply}. To fence the store's own keys, use {@link
     * Store#whileHeld}.
     */
    public long fencingToken() {
        return fencingToken;
    }

    /**
     * Returns whether the grant is neither released nor lost. For one lock, that is never true in two processes at once,
     * provided that {@link System#nanoTime} keeps counting in both. It may not while a host or a virtual machine is suspended.
     */
    public boolean isHeld() {
        return !isResigning && !isGone();
    }

    /** Returns whether the grant is released or lost. This needs no heap, and no other thread. */
    boolean isGone() {
        return isClosed.get() || released.isDone() || !session.isOpen();
    }

    /**
     * Returns a new future that completes, on a thread of its own, when the lock is lost. Unless this process was paused or has
     * closed the store, it then has a quarter of the lease to stop before another can receive the lock.
     * The future is cancelled at the release.
     */
    public CompletableFuture<Void> whenLost() {
        final CompletableFuture<Void> lost = new CompletableFuture<>();
        released.handleAsync(
                (value, failure) -> failure == null ? lost.cancel(false) : lost.complete(null), Store.LOSS_CALLBACKS);
        return lost;
    }

    /**
     * Releases the lock. Waits for the commit for up to five seconds, or the store's timeout if that is shorter; the release
     * continues after that, and after an interrupt. Closing a lost grant does not wait, and lets the lock pass on before the
     * lease has expired. Idempotent, and throws no exception.
     */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            final boolean wasHeld;
            final CompletableFuture<?> removed;
            try {
                session.endIfLapsed();
                wasHeld = released.complete(true);
            } finally {
                removed = request.release();
            }
            Store.awaitRelease(removed, wasHeld ? store.timeout : Duration.ZERO);
        }
    }
}
