package org.gatun.coordination;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.gatun.coordination.client.SessionLease;

/**
 * The claim of a process to the keys that it {@linkplain Write#ownedBy owns}. The store deletes them when the session is
 * closed, its process provably exits, or its {@linkplain StoreServer.Options#withLease lease} expires.
 *
 * <p>The library renews the lease on a thread of its own. If no renewal succeeds for three quarters of the lease, the session
 * ends. The last quarter is the <i>margin</i>, in which the store still keeps its keys. A session survives shorter outages,
 * such as a restart of its engine or its server. Once it has ended, it never resumes. Thread-safe.
 */
public final class StoreSession implements AutoCloseable {
    final SessionLease session;

    private final Duration timeout;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    StoreSession(final SessionLease session, final Duration timeout) {
        this.session = session;
        this.timeout = timeout;
    }

    /** Returns whether the session has not ended. This reads the clock, so it is right even just after a pause. */
    public boolean isOpen() {
        return session.isOpen();
    }

    /**
     * Returns a new future that completes, on a thread of its own, when the session has ended. It is cancelled if {@link
     * #close} has ended it.
     */
    public CompletableFuture<Void> whenEnded() {
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        session.whenEnded(
                wasClosed -> {
                    final boolean _ = wasClosed ? ended.cancel(false) : ended.complete(null);
                },
                Store.LOSS_CALLBACKS);
        return ended;
    }

    /** Ends the session, and waits for the deletion of its keys like {@link LockGrant#close}. Idempotent. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            final boolean wasOpen = session.endReason() == null;
            Store.awaitRelease(session.close(), wasOpen ? timeout : Duration.ZERO);
        }
    }
}
