package org.gatun.coordination.client;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.gatun.GatunException;
import org.gatun.coordination.wire.LeaseTiming;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/** A session as its client sees it: it renews the lease, and ends when that lapses. Thread-safe. */
// The dependent actions do not throw, and futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
public final class SessionLease {
    private static final long RELEASE_POLL_NS = 5_000_000L;

    public final String key;
    /** Completes when the session has a lease. */
    public final CompletableFuture<Reply> opened = new CompletableFuture<>();

    /** The lock requests that the store may have. */
    final Set<LockRequest> requests = ConcurrentHashMap.newKeySet();

    final StoreClient client;
    private final CompletableFuture<GatunException> cause = new CompletableFuture<>();
    private final GatunException closed = new GatunException("the session is closed", CsError.CONTEXT_NOT_FOUND);
    private final Set<CompletableFuture<?>> bound = ConcurrentHashMap.newKeySet();
    /** The number of the last renewal. Only that one schedules the next. */
    private final AtomicLong renewals = new AtomicLong();
    /** Guards the deadline, so that it is never extended after a caller has seen it pass. */
    private final Object clock = new Object();

    private boolean hasDeadline;
    private long deadlineNs;
    private volatile long marginNs;

    /** Opens a session without blocking. Later writes of this client may use it at once. */
    public SessionLease(final StoreClient client) {
        this.client = client;
        key = ReservedKeys.session(client.self(), client.sequence.incrementAndGet());
        client.sessions.add(this);
        bind(opened);
        requestLease(Op.OPEN, 0);
    }

    private void requestLease(final Op op, final long renewal) {
        final long sentNs = System.nanoTime();
        bind(client.call(new Request(op, key, 0), call -> {
            if (call.isCompletedExceptionally()) {
                end(Reply.unwrap(call.exceptionNow()));
            } else {
                onLease(sentNs, call.resultNow().number(), renewal);
                opened.complete(call.resultNow());
            }
        }));
    }

    private void onLease(final long sentNs, final long durationMs, final long renewal) {
        final long grantedNs = sentNs + LeaseTiming.heldForNs(durationMs);
        synchronized (clock) {
            if (isOpen() && (!hasDeadline || grantedNs - deadlineNs > 0)) {
                hasDeadline = true;
                deadlineNs = grantedNs;
                marginNs = LeaseTiming.marginNs(durationMs);
            }
        }
        final long elapsedNs = System.nanoTime() - sentNs;
        client.scheduler.runAfter(LeaseTiming.heldForNs(durationMs) - elapsedNs, this::endIfLapsed);
        client.scheduler.runAfter(LeaseTiming.renewAfterNs(durationMs) - elapsedNs, () -> renewAfter(renewal));
    }

    private void renewAfter(final long renewal) {
        if (isOpen() && renewals.compareAndSet(renewal, renewal + 1)) {
            requestLease(Op.RENEW, renewal + 1);
        }
    }

    /** Repeats whatever a full heap may have interrupted: the end, the timers, a renewal and the deletion of requests. */
    void repair() {
        final GatunException reason = endReason();
        if (reason != null) {
            end(reason);
            return;
        }
        requests.forEach(LockRequest::repair);
        final long remainingNs;
        synchronized (clock) {
            if (!hasDeadline) {
                // A renewal would overtake the call that opens the session.
                return;
            }
            remainingNs = deadlineNs - System.nanoTime();
        }
        client.scheduler.runAfter(remainingNs, this::endIfLapsed);
        renewAfter(renewals.get());
    }

    public void endIfLapsed() {
        if (!isOpen() && !cause.isDone()) {
            end(new GatunException(
                    "the lease was not renewed in time: this process was paused, or " + client.describeDelay(),
                    CsError.CONTEXT_NOT_FOUND));
        }
    }

    /** Returns why the session has ended, or {@code null} if it is open. */
    public @Nullable GatunException endReason() {
        endIfLapsed();
        return cause.getNow(null);
    }

    /** Makes a future fail when this session ends, and returns it. */
    public <T> CompletableFuture<T> bind(final CompletableFuture<T> future) {
        bound.add(future);
        future.whenComplete((result, failure) -> bound.remove(future));
        if (cause.isDone()) {
            future.completeExceptionally(cause.join());
        }
        return future;
    }

    /** Ends the session in this process. The store keeps it for the margin, in which its holders stop. Idempotent. */
    public void end(final GatunException reason) {
        try {
            cause.complete(reason);
            bound.forEach(future -> future.completeExceptionally(cause.join()));
            if (requests.isEmpty()) {
                client.sessions.remove(this);
            } else {
                // A shutdown must still wait for its holders.
                client.scheduler.runAfter(marginNs, () -> client.sessions.remove(this));
            }
        } catch (final Error e) {
            client.onFullHeap(e);
        }
    }

    /** Returns whether the session has not ended. This reads the clock, so it is right even just after a pause. */
    public boolean isOpen() {
        synchronized (clock) {
            return !cause.isDone() && (!hasDeadline || System.nanoTime() - deadlineNs < 0);
        }
    }

    /** Waits until all locks are released, and returns false if the margin since the end of the session passes first. */
    boolean awaitHolders(final long endedNs) {
        while (!requests.stream().allMatch(LockRequest::isReleased)) {
            if (System.nanoTime() - endedNs >= marginNs) {
                return false;
            }
            LockSupport.parkNanos(RELEASE_POLL_NS);
        }
        return true;
    }

    /** Runs an action when the session has ended, with whether {@link #close} has ended it. */
    public void whenEnded(final Consumer<Boolean> action, final Executor executor) {
        cause.thenAcceptAsync(reason -> action.accept(reason.equals(closed)), executor);
    }

    /** Ends the session, and returns the deletion of its keys. */
    public CompletableFuture<Reply> close() {
        end(closed);
        return client.remove(key, () -> {});
    }
}
