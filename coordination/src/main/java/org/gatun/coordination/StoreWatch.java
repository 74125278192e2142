package org.gatun.coordination;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.gatun.GatunException;
import org.gatun.coordination.Request.Op;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/**
 * The changes of the keys with one prefix; see {@link Store#watch}. It returns each change once and in order, or throws
 * {@link RevisionUnavailableException}. One thread at a time may take changes, and any may close the watch.
 */
public final class StoreWatch implements AutoCloseable {
    private final Store store;
    private final String prefix;

    private volatile long revision;
    private @Nullable CompletableFuture<Reply> next;
    private boolean isClosed;

    StoreWatch(final Store store, final String prefix, final long afterRevision) {
        this.store = store;
        this.prefix = prefix;
        revision = afterRevision;
    }

    /** Waits like {@link #poll}, without a timeout. */
    public List<Entry> take() throws InterruptedException {
        return poll(Store.FOREVER);
    }

    /**
     * Waits for the next changes. The deletions at the end of a session share one revision, and are returned together.
     *
     * @return the changes in the order of their revisions, or an empty list after the timeout
     * @throws RevisionUnavailableException if the store no longer has all changes after {@link #revision}
     * @throws GatunException BAD_HANDLE if this watch is closed; see also {@link Store}
     */
    public List<Entry> poll(final Duration timeout) throws InterruptedException {
        final long startNs = System.nanoTime();
        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        while (true) {
            final Reply reply;
            try {
                reply = store.await(request(), timeoutNs - (System.nanoTime() - startNs));
            } catch (final TimeoutException e) {
                return List.of();
            } catch (final CancellationException e) {
                throw closed();
            } catch (final GatunException e) {
                forgetRequest();
                throw e;
            }
            revision = reply.number();
            forgetRequest();
            if (!reply.entries().isEmpty()) {
                return List.copyOf(reply.entries());
            }
        }
    }

    private synchronized CompletableFuture<Reply> request() {
        if (isClosed) {
            throw closed();
        }
        if (next == null) {
            next = store.client.call(new Request(Op.WATCH, prefix, revision));
        }
        return next;
    }

    private synchronized void forgetRequest() {
        next = null;
    }

    private GatunException closed() {
        return new GatunException("the watch of " + prefix + " is closed", CsError.BAD_HANDLE);
    }

    /** Returns the revision up to which all changes have been returned. A new watch can resume after it. */
    public long revision() {
        return revision;
    }

    /** Ends the watch, and any wait for it. Idempotent. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (next != null) {
            next.cancel(false);
        }
    }
}
