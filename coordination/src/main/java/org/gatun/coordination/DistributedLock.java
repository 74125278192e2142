package org.gatun.coordination;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.gatun.Member;
import org.gatun.coordination.client.LockRequest;
import org.gatun.coordination.client.SessionLease;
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

    final String prefix;
    private final Store store;
    private final Request holderQuery;

    DistributedLock(final Store store, final String name) {
        this.store = store;
        prefix = ReservedKeys.queue(name);
        holderQuery = new Request(Op.HOLDER, prefix, 0);
    }

    /** Waits for the lock like {@link #tryAcquire}, without a timeout. */
    public LockGrant acquire() throws InterruptedException {
        return tryAcquire(Store.FOREVER).orElseThrow();
    }

    /**
     * Waits for the lock. After a timeout or an interrupt, the request leaves the queue. The lock is refused only while another
     * process has it, and without a timeout the request then does not queue.
     *
     * @param timeout how long to wait for other holders. The store itself gets the first second to commit the request, and
     *     a second for each step of its removal
     * @return the grant, which the caller must close, or an empty value if others were ahead until the timeout
     * @throws org.gatun.GatunException TIMEOUT if the store has not committed the request, for example without a majority;
     *     or if it is closed or its state is lost
     */
    public Optional<LockGrant> tryAcquire(final Duration timeout) throws InterruptedException {
        return tryAcquire(timeout, _ -> {});
    }

    /** Also runs an action with the grant. If that throws, the lock is released. */
    Optional<LockGrant> tryAcquire(final Duration timeout, final Consumer<LockGrant> onGrant)
            throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        final long startNs = System.nanoTime();
        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        while (true) {
            final SessionLease session = store.client.lockSession();
            try {
                return tryAcquire(session, startNs, timeoutNs, onGrant);
            } catch (final SessionEndedException e) {
                session.end(e);
            }
        }
    }

    private Optional<LockGrant> tryAcquire(
            final SessionLease session, final long startNs, final long timeoutNs, final Consumer<LockGrant> onGrant)
            throws InterruptedException {
        final LockRequest request = new LockRequest(session, prefix);
        long token = 0;
        try {
            if (timeoutNs == 0
                    && !await(session, store.client.call(holderQuery), startNs, MIN_CALL_TIMEOUT_NS)
                            .entries()
                            .isEmpty()) {
                return Optional.empty();
            }
            final Reply place = await(session, request.enqueue(), startNs, Math.max(timeoutNs, MIN_CALL_TIMEOUT_NS));
            token = place.number();
            if (!awaitTurn(session, request, place, startNs, timeoutNs)) {
                return Optional.empty();
            }
            // The replies may be old, so only the lease shows that the request still exists.
            Store.await(session.opened, MIN_CALL_TIMEOUT_NS);
            Store.checkOpen(session);
            final LockGrant grant = new LockGrant(store, session, request, token);
            onGrant.accept(grant);
            return Optional.of(grant);
        } catch (final TimeoutException e) {
            final CompletableFuture<?> _ = request.release();
            if (token == 0) {
                throw store.timedOut();
            }
            return Optional.empty();
        } catch (final InterruptedException | RuntimeException | Error e) {
            final CompletableFuture<?> _ = request.release();
            throw e;
        }
    }

    /** Returns true when a request is the first, or false when it has left the queue after the timeout. */
    private boolean awaitTurn(
            final SessionLease session,
            final LockRequest request,
            final Reply first,
            final long startNs,
            final long timeoutNs)
            throws InterruptedException, TimeoutException {
        for (Reply place = first; !place.entries().isEmpty(); ) {
            final Request next = Request.await(place.entries().getFirst().key(), request.key);
            try {
                place = await(session, store.client.call(next), startNs, timeoutNs);
            } catch (final TimeoutException e) {
                if (leaveBehind(session, request, next.key())) {
                    return false;
                }
                place = await(session, store.client.call(next), System.nanoTime(), MIN_CALL_TIMEOUT_NS);
            }
        }
        return true;
    }

    /**
     * Removes a request, unless its predecessor is gone. So the first request of a queue always gets the lock. Otherwise requests that are
     * about to leave could refuse each other for ever.
     */
    private boolean leaveBehind(final SessionLease session, final LockRequest request, final String predecessor)
            throws InterruptedException, TimeoutException {
        try {
            final Request deletion = new Request(Op.DELETE, request.key, Request.ANY).guardedBy(predecessor);
            await(session, store.client.call(deletion), System.nanoTime(), MIN_CALL_TIMEOUT_NS);
            request.onDeleted();
            return true;
        } catch (final SessionEndedException e) {
            // This is how the store refuses a write without its guard.
            Store.checkOpen(session);
            return false;
        }
    }

    Reply askHolder() {
        return store.call(holderQuery);
    }

    /** Returns the process that holds the lock, if any does. */
    public Optional<Member> holder() {
        return askHolder().entries().stream().findFirst().map(Entry::new).flatMap(Entry::owner);
    }

    private static Reply await(
            final SessionLease session, final CompletableFuture<Reply> call, final long startNs, final long timeoutNs)
            throws InterruptedException, TimeoutException {
        try {
            return Store.await(session.bind(call), timeoutNs - (System.nanoTime() - startNs));
        } finally {
            call.cancel(false);
        }
    }
}
