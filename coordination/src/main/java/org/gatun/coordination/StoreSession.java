package org.gatun.coordination;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.coordination.Request.Op;

/**
 * The claim of a process to the keys that it {@linkplain Write#ownedBy owns}. The store deletes them when the session is
 * closed, its process exits, a majority of the voters continue without its node, or the store continues from a lost
 * state. There is no timeout, so a process that hangs keeps its session.
 *
 * <p>A session also ends as soon as any of that may have happened: the process has lost its engine, its engine has hung
 * for the token timeout, a majority of the voters have left its view, or other nodes have and the store does not respond
 * within four seconds and the stall bound. It never resumes. Thread-safe.
 */
// The dependent actions do not throw, and futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
public final class StoreSession implements AutoCloseable {
    static final String PREFIX = StoreMachine.RESERVED + "session/";
    /** Makes the keys of this process's sessions and locks unique. */
    static final AtomicLong SEQUENCE = new AtomicLong();

    final String key;
    /** Completes when the store has the session. */
    final CompletableFuture<Reply> opened;

    private final Store store;
    private final CompletableFuture<GatunException> cause = new CompletableFuture<>();
    private final GatunException closed = new SessionEndedException("the session is closed");
    private final Set<CompletableFuture<?>> bound = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> removed = new CompletableFuture<>();

    /** Opens a session without blocking. Later writes of this process may use it at once. */
    StoreSession(final Store store) {
        this.store = store;
        final StoreClient client = store.client;
        final Member self = client.self();
        key = PREFIX + self.nodeId() + "/" + self.pid() + "/" + self.incarnation() + "/" + SEQUENCE.incrementAndGet();
        synchronized (this) {
            // A concurrent call of end() then deletes the key after this write.
            client.sessions.open.add(this);
            opened = bind(client.call(new Request(Op.PUT, key, Request.ANY)));
        }
        // This wait can only fail, because no key waits behind a session.
        opened.thenCompose(created -> bind(client.call(new Request(Op.AWAIT, key, 0))))
                .whenComplete((reply, failure) -> end(Store.unwrap(failure)));
    }

    static Member memberOf(final String key) {
        final String[] parts = key.substring(PREFIX.length()).split("/", -1);
        return new Member(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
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

    /** Has the store delete a key of this session. The future fails if the session ends, which deletes the key too. */
    CompletableFuture<Boolean> remove(final String ownedKey) {
        final CompletableFuture<Boolean> result = bind(new CompletableFuture<>());
        if (!result.isDone()) {
            store.client.remove(ownedKey, result);
        }
        return result;
    }

    /** Ends the session without blocking, and has the store delete its keys. Idempotent. */
    void end(final GatunException reason) {
        if (cause.complete(reason)) {
            bound.forEach(future -> future.completeExceptionally(reason));
            synchronized (this) {
                store.client.sessions.open.remove(this);
                store.client.remove(key, removed);
            }
        }
    }

    /** Returns whether the session has not ended, as far as this process knows. */
    public boolean isOpen() {
        return !cause.isDone() && !store.client.hasLeft();
    }

    /**
     * Returns a new future that completes, on a virtual thread, when the session has ended. It is cancelled if {@link
     * #close} has ended it.
     */
    public CompletableFuture<Void> whenEnded() {
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        cause.thenApplyAsync(
                reason -> reason.equals(closed) ? ended.cancel(false) : ended.complete(null), Store.CALLBACKS);
        return ended;
    }

    /** Ends the session, and waits for the deletion of its keys like {@link LockGrant#close}. Idempotent. */
    @Override
    public void close() {
        if (isOpen()) {
            end(closed);
            store.awaitQuietly(removed);
        }
    }
}
