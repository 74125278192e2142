package org.gatun.coordination.client;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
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
public final class ClientSession {
    public final String key;
    /** Completes when the session has a lease. */
    public final CompletableFuture<Reply> opened;

    private final StoreClient client;
    private final CompletableFuture<GatunException> cause = new CompletableFuture<>();
    private final GatunException closed = new GatunException("the session is closed", CsError.CONTEXT_NOT_FOUND);
    private final Set<CompletableFuture<?>> bound = ConcurrentHashMap.newKeySet();
    /** Guards the deadline, so that it is never extended after a caller has seen it pass. */
    private final Object clock = new Object();

    private boolean hasDeadline;
    private long deadlineNs;

    /** Opens a session without blocking. Later writes of this client may use it at once. */
    public ClientSession(final StoreClient client) {
        this.client = client;
        key = ReservedKeys.session(client.self(), client.sequence.incrementAndGet());
        client.sessions.add(this);
        opened = requestLease(Op.OPEN);
    }

    private CompletableFuture<Reply> requestLease(final Op op) {
        final long sentNs = System.nanoTime();
        return bind(client.call(new Request(op, key, 0))).whenComplete((reply, failure) -> {
            if (failure == null) {
                onLease(sentNs, reply.number());
            } else {
                end(Reply.unwrap(failure));
            }
        });
    }

    private void onLease(final long sentNs, final long leaseMs) {
        synchronized (clock) {
            if (isOpen()) {
                hasDeadline = true;
                deadlineNs = sentNs + LeaseTiming.heldForNs(leaseMs);
            }
        }
        final long elapsedNs = System.nanoTime() - sentNs;
        client.scheduler.runAfter(LeaseTiming.heldForNs(leaseMs) - elapsedNs, this::endIfLapsed);
        client.scheduler.runAfter(LeaseTiming.renewAfterNs(leaseMs) - elapsedNs, () -> {
            if (isOpen()) {
                requestLease(Op.RENEW);
            }
        });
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

    /** Runs an action when the session has ended, with whether {@link #close} has ended it. */
    public void whenEnded(final Consumer<Boolean> action, final Executor executor) {
        cause.thenAcceptAsync(reason -> action.accept(reason.equals(closed)), executor);
    }

    /** Ends the session, and returns the deletion of its keys. */
    public CompletableFuture<Reply> close() {
        end(closed);
        return client.remove(key);
    }
}
