package org.gatun.coordination;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.coordination.Request.Op;

/**
 * The claim of a process to the keys that it {@linkplain Write#ownedBy owns}. The store deletes them when the session is
 * closed, its process provably exits, or its {@linkplain StoreServer.Options#withLease lease} expires.
 *
 * <p>The library renews the lease on a thread of its own. If no renewal succeeds for three quarters of the lease, the session
 * ends. The last quarter is the <i>margin</i>, in which the store still keeps its keys. A session survives shorter outages,
 * such as a restart of its engine or its server. Once it has ended, it never resumes. Thread-safe.
 */
// The dependent actions do not throw, and futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
public final class StoreSession implements AutoCloseable {
    static final String PREFIX = StoreMachine.RESERVED + "session/";

    final String key;
    /** Completes when the session has a lease. */
    final CompletableFuture<Reply> opened;

    private final StoreClient client;
    private final Duration timeout;
    private final CompletableFuture<GatunException> cause = new CompletableFuture<>();
    private final GatunException closed = new SessionEndedException("the session is closed");
    private final Set<CompletableFuture<?>> bound = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    /** Guards the deadline, so that it is never extended after a caller has seen it pass. */
    private final Object clock = new Object();

    private boolean hasDeadline;
    private long deadlineNs;

    /** Opens a session without blocking. Later writes of this client may use it at once. */
    StoreSession(final StoreClient client, final Duration timeout) {
        this.client = client;
        this.timeout = timeout;
        final Member self = client.self();
        key = prefixOf(self.incarnation()) + Integer.toUnsignedString(self.nodeId()) + "." + self.pid() + "."
                + client.sequence.incrementAndGet();
        client.sessions.add(this);
        opened = requestLease(Op.OPEN);
    }

    /** Returns the prefix of the keys of one client's sessions. */
    static String prefixOf(final long incarnation) {
        return PREFIX + Long.toUnsignedString(incarnation, Character.MAX_RADIX) + ".";
    }

    static String idOf(final String key) {
        return key.substring(PREFIX.length());
    }

    static Member memberOf(final String key) {
        final String[] parts = idOf(key).split("\\.", -1);
        return new Member(
                Integer.parseUnsignedInt(parts[1]),
                Integer.parseInt(parts[2]),
                Long.parseUnsignedLong(parts[0], Character.MAX_RADIX));
    }

    private CompletableFuture<Reply> requestLease(final Op op) {
        final long sentNs = System.nanoTime();
        return bind(client.call(new Request(op, key, 0))).whenComplete((reply, failure) -> {
            if (failure == null) {
                onLease(sentNs, reply.number());
            } else {
                end(Store.unwrap(failure));
            }
        });
    }

    private void onLease(final long sentNs, final long leaseMs) {
        synchronized (clock) {
            if (isOpen()) {
                hasDeadline = true;
                deadlineNs = sentNs + Lease.heldForNs(leaseMs);
            }
        }
        final long elapsedNs = System.nanoTime() - sentNs;
        client.scheduler.runAfter(Lease.heldForNs(leaseMs) - elapsedNs, this::endIfLapsed);
        client.scheduler.runAfter(Lease.renewAfterNs(leaseMs) - elapsedNs, () -> {
            if (isOpen()) {
                requestLease(Op.RENEW);
            }
        });
    }

    void endIfLapsed() {
        if (!isOpen() && !cause.isDone()) {
            end(new SessionEndedException(
                    "the lease was not renewed in time: this process was paused, or " + client.describeDelay()));
        }
    }

    /** Throws the reason if the session has ended. */
    void checkOpen() {
        endIfLapsed();
        if (cause.isDone()) {
            throw Store.withCallerStack(cause.join());
        }
    }

    /** Makes a future fail when this session ends, and returns it. */
    <T> CompletableFuture<T> bind(final CompletableFuture<T> future) {
        bound.add(future);
        future.whenComplete((result, failure) -> bound.remove(future));
        if (cause.isDone()) {
            future.completeExceptionally(cause.join());
        }
        return future;
    }

    /** Ends the session in this process. The store keeps it for the margin, in which its holders stop. Idempotent. */
    void end(final GatunException reason) {
        if (cause.complete(reason)) {
            bound.forEach(future -> future.completeExceptionally(reason));
            client.sessions.remove(this);
        }
    }

    /** Returns whether the session has not ended. This reads the clock, so it is right even just after a pause. */
    public boolean isOpen() {
        synchronized (clock) {
            return !cause.isDone() && (!hasDeadline || System.nanoTime() - deadlineNs < 0);
        }
    }

    /**
     * Returns a new future that completes, on a thread of its own, when the session has ended. It is cancelled if {@link
     * #close} has ended it.
     */
    public CompletableFuture<Void> whenEnded() {
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        cause.thenApplyAsync(
                reason -> reason.equals(closed) ? ended.cancel(false) : ended.complete(null), Store.LOSS_CALLBACKS);
        return ended;
    }

    /** Ends the session, and waits for the deletion of its keys like {@link LockGrant#close}. Idempotent. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            endIfLapsed();
            final boolean wasOpen = isOpen();
            end(closed);
            Store.awaitRelease(client.remove(key), wasOpen ? timeout : Duration.ZERO);
        }
    }
}
