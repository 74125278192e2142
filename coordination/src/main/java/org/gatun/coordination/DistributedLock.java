package org.gatun.coordination;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.gatun.Member;
import org.gatun.coordination.client.ClientSession;
import org.gatun.coordination.client.LockRequest;
import org.gatun.coordination.client.StoreClient;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;

/**
 * A fair lock among the processes of a {@link Store}. Waiters receive it in the order in which the store has committed
 * their requests; one whose {@linkplain StoreSession session} ends queues again. The lock belongs to no thread, and is
 * not reentrant. Thread-safe.
 *
 * <p>A holder may be paused between its check of {@link LockGrant#isHeld} and its action. A resource is safe from that if it
 * rejects a {@linkplain LockGrant#fencingToken fencing token} below the highest that it has seen.
 *
 * <p>The algorithm is that of ZooKeeper (Hunt et al., "ZooKeeper: Wait-free coordination for Internet-scale systems",
 * section 2.4): each request is a key of a session, and waits for the deletion of the one before it.
 */
public final class DistributedLock {
    /** The time that a request has for its commit, even if it does not wait for a holder. */
    private static final long MIN_CALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Store store;
    private final String prefix;

    DistributedLock(final Store store, final String name) {
        this.store = store;
        prefix = ReservedKeys.queue(name);
    }

    /** Waits for the lock like {@link #tryAcquire}, without a timeout. */
    public LockGrant acquire() throws InterruptedException {
        return tryAcquire(Store.FOREVER).orElseThrow();
    }

    /**
     * Waits for the lock. After a timeout or an interrupt, the request leaves the queue.
     *
     * @param timeout how long to wait for other holders. The store itself gets the first second to commit the request, and
     *     a second to remove it
     * @return the grant, which the caller must close, or an empty value if others were ahead until the timeout
     * @throws org.gatun.GatunException TIMEOUT if the store has not committed the request, for example without a majority;
     *     or if it is closed or its state is lost
     */
    public Optional<LockGrant> tryAcquire(final Duration timeout) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        final long startNs = System.nanoTime();
        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        while (true) {
            final ClientSession session = store.client.lockSession();
            try {
                return tryAcquire(session, startNs, timeoutNs);
            } catch (final SessionEndedException e) {
                session.end(e);
            }
        }
    }

    private Optional<LockGrant> tryAcquire(final ClientSession session, final long startNs, final long timeoutNs)
            throws InterruptedException {
        final LockRequest request = new LockRequest(session, prefix);
        long token = 0;
        try {
            Reply place = await(session, request.enqueue(), startNs, Math.max(timeoutNs, MIN_CALL_TIMEOUT_NS));
            token = place.number();
            while (!place.entries().isEmpty()) {
                final String previous = place.entries().getFirst().key();
                place = await(session, store.client.call(Request.await(previous, request.key)), startNs, timeoutNs);
            }
            // The replies may be old, so only the lease shows that the request still exists.
            Store.await(session.opened, MIN_CALL_TIMEOUT_NS);
            Store.checkOpen(session);
            return Optional.of(new LockGrant(store, session, request, token));
        } catch (final TimeoutException e) {
            final CompletableFuture<?> removed = request.release();
            if (token == 0) {
                throw store.timedOut();
            }
            // Otherwise this request could still be ahead of a later one, which would then miss a free lock.
            StoreClient.awaitQuietly(removed, MIN_CALL_TIMEOUT_NS);
            return Optional.empty();
        } catch (final InterruptedException | RuntimeException | Error e) {
            final CompletableFuture<?> _ = request.release();
            throw e;
        }
    }

    /** Returns the process that holds the lock, if any does. */
    public Optional<Member> holder() {
        return store.call(new Request(Op.HOLDER, prefix, 0)).entries().stream()
                .findFirst()
                .map(Entry::new)
                .flatMap(Entry::owner);
    }

    private static Reply await(
            final ClientSession session, final CompletableFuture<Reply> call, final long startNs, final long timeoutNs)
            throws InterruptedException, TimeoutException {
        try {
            return Store.await(session.bind(call), timeoutNs - (System.nanoTime() - startNs));
        } finally {
            call.cancel(false);
        }
    }
}
