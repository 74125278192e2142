package org.gatun.coordination;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.gatun.Member;
import org.gatun.coordination.Request.Op;

/**
 * A fair lock among the processes of a {@link Store}. Waiters receive it in the order in which the store has committed
 * their requests; one whose {@linkplain StoreSession session} ends queues again. The lock belongs to no thread, and is
 * not reentrant. Thread-safe.
 *
 * <p>A holder that is cut off or paused may learn late that it has lost the lock. A resource is safe from that if it
 * rejects a {@linkplain LockGrant#fencingToken fencing token} below the highest that it has seen.
 *
 * <p>The algorithm is that of ZooKeeper (Hunt et al., "ZooKeeper: Wait-free coordination for Internet-scale systems",
 * section 2.4): each request is a key of a session, and waits for the deletion of the one before it.
 */
public final class DistributedLock {
    /** The time that a request has for its round trips, even if it does not wait for a holder. */
    private static final long MIN_CALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Comparator<Entry> BY_AGE = Comparator.comparingLong(Entry::revision);

    private final Store store;
    private final String prefix;

    DistributedLock(final Store store, final String name) {
        this.store = store;
        prefix = StoreMachine.RESERVED + name + StoreMachine.RESERVED;
    }

    /** Waits for the lock like {@link #tryAcquire}, without a timeout. */
    public LockGrant acquire() throws InterruptedException {
        return tryAcquire(Store.FOREVER).orElseThrow();
    }

    /**
     * Waits for the lock. After a timeout or an interrupt, the request leaves the queue.
     *
     * @param timeout how long to wait for other holders. The store itself gets at least a second to respond
     * @return the grant, which the caller must close, or an empty value after the timeout
     * @throws org.gatun.GatunException if the store is closed or its state is lost
     */
    public Optional<LockGrant> tryAcquire(final Duration timeout) throws InterruptedException {
        store.client.checkMayBlock();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        final long startNs = System.nanoTime();
        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        while (true) {
            final Attempt attempt = new Attempt(store.lockSession(), startNs, timeoutNs);
            LockGrant grant = null;
            try {
                grant = new LockGrant(store, attempt.session, attempt.key, attempt.awaitTurn());
                return Optional.of(grant);
            } catch (final SessionEndedException e) {
                attempt.session.end(e);
            } catch (final TimeoutException e) {
                return Optional.empty();
            } finally {
                if (grant == null && attempt.session.isOpen()) {
                    store.client.remove(attempt.key, new CompletableFuture<>());
                }
            }
        }
    }

    /** Returns the process that holds the lock, if any does. */
    public Optional<Member> holder() {
        return store.call(new Request(Op.LIST, prefix, 0)).entries().stream()
                .min(BY_AGE)
                .flatMap(Entry::owner);
    }

    /** One place in the queue. */
    private final class Attempt {
        private final StoreSession session;
        private final String key;
        private final long startNs;
        private final long timeoutNs;

        Attempt(final StoreSession session, final long startNs, final long timeoutNs) {
            this.session = session;
            this.startNs = startNs;
            this.timeoutNs = timeoutNs;
            key = prefix + session.key + "/" + StoreSession.SEQUENCE.incrementAndGet();
        }

        /** Returns the revision of the key, once it is the oldest. */
        long awaitTurn() throws InterruptedException, TimeoutException {
            final long callTimeoutNs = Math.max(timeoutNs, MIN_CALL_TIMEOUT_NS);
            final CompletableFuture<Reply> queued = call(new Request(Op.PUT, key, 0, session.key, Wire.EMPTY));
            // This read shares the write's round trip, and is repeated if it has overtaken it.
            CompletableFuture<Reply> listing = call(new Request(Op.LIST, prefix, 0));
            try {
                final long token = await(queued, callTimeoutNs).number();
                while (true) {
                    final Reply queue = await(listing, callTimeoutNs);
                    final Optional<Entry> previous = queue.entries().stream()
                            .filter(entry -> entry.revision() < token)
                            .max(BY_AGE);
                    if (previous.isPresent()) {
                        await(
                                call(new Request(
                                        Op.AWAIT,
                                        previous.get().key(),
                                        previous.get().revision())),
                                timeoutNs);
                    } else if (queue.entries().stream()
                            .anyMatch(entry -> entry.key().equals(key))) {
                        return token;
                    } else if (queue.number() > token) {
                        throw new SessionEndedException("the store has removed the session");
                    }
                    listing = call(new Request(Op.LIST, prefix, 0));
                }
            } finally {
                listing.cancel(false);
            }
        }

        private CompletableFuture<Reply> call(final Request request) {
            return session.bind(store.client.call(request));
        }

        private Reply await(final CompletableFuture<Reply> call, final long limitNs)
                throws InterruptedException, TimeoutException {
            try {
                return store.await(call, limitNs - (System.nanoTime() - startNs));
            } finally {
                call.cancel(false);
            }
        }
    }
}
