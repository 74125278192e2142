package org.gatun.coordination;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.gatun.GatunException;
import org.gatun.coordination.client.PendingCalls;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/**
 * The changes of the keys with one prefix; see {@link Store#watch}. It returns each change once and in order, or throws
 * {@link RevisionUnavailableException}. One thread at a time may take changes, and any may close the watch.
 */
public final class StoreWatch implements AutoCloseable {
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Store store;
    private final String prefix;

    private volatile long revision;
    private PendingCalls.@Nullable Pending next;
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
     * Waits for the next changes. They come in pages of about 256 KiB, but those of one revision always come together.
     *
     * @return the changes in the order of their revisions, or an empty list after the timeout
     * @throws RevisionUnavailableException if the store no longer has all changes after {@link #revision}
     * @throws GatunException TIMEOUT if this process has been cut off from the store for a lease, so that it may be
     *     missing changes. The watch remains valid. BAD_HANDLE if this watch is closed; see also {@link Store}
     */
    public List<Entry> poll(final Duration timeout) throws InterruptedException {
        final long startNs = System.nanoTime();
        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        while (true) {
            final PendingCalls.Pending call = request();
            final long remainingNs = timeoutNs - (System.nanoTime() - startNs);
            final Reply reply;
            try {
                reply = Store.await(call, Math.min(remainingNs, CHECK_INTERVAL_NS));
            } catch (final TimeoutException e) {
                revision = call.request.argument();
                if (store.client.isCutOff()) {
                    throw new GatunException(
                            "the watch of " + prefix + " is cut off: " + store.client.describeDelay(), CsError.TIMEOUT);
                }
                if (remainingNs <= CHECK_INTERVAL_NS) {
                    return List.of();
                }
                continue;
            } catch (final CancellationException e) {
                throw closed();
            } catch (final GatunException e) {
                forget(call, revision);
                throw e;
            }
            final List<Entry> changes = Entry.listOf(reply);
            synchronized (this) {
                forget(call, reply.number());
                revision = reply.number();
            }
            return changes;
        }
    }

    synchronized void checkOpen() {
        if (isClosed) {
            throw closed();
        }
    }

    private synchronized PendingCalls.Pending request() {
        checkOpen();
        if (next == null) {
            next = store.client.call(new Request(Op.WATCH, prefix, revision), this::onPage);
        }
        return next;
    }

    private void onPage(final PendingCalls.Pending call) {
        if (call.isCompletedExceptionally()) {
            return;
        }
        synchronized (this) {
            if (call == next) {
                final long bytes = KeyValue.footprintOf(call.resultNow().entries());
                store.client.untakenPages.add(this, bytes, () -> forget(call, call.request.argument()));
            }
        }
        store.client.untakenPages.trim();
    }

    /** Makes the next poll send a new request, for the changes after a revision. */
    private synchronized void forget(final PendingCalls.Pending call, final long after) {
        if (call == next) {
            next = null;
            revision = after;
            store.client.untakenPages.remove(this);
        }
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
    public void close() {
        final PendingCalls.Pending call;
        synchronized (this) {
            isClosed = true;
            call = next;
        }
        if (call != null) {
            forget(call, revision);
            call.cancel(false);
        }
    }
}
