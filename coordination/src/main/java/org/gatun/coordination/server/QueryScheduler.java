package org.gatun.coordination.server;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.jspecify.annotations.Nullable;

/**
 * The queries of one server that have no reply. A query is <i>due</i> once its linearizable read has completed, or it waits
 * for a change. A command only makes waiting queries due, so its cost does not depend on their evaluation.
 *
 * <p><b>Invariant:</b> the clients take turns, one query each, and one that does not read its replies gets no turn. So a client
 * delays others by one query, and holds a bounded number of replies. Thread-safe, and calls nothing while it holds its monitor.
 */
final class QueryScheduler {
    /** The due queries of one client. */
    static final class ClientQueue {
        /** These come first, because the reply to a ping says that no earlier watch has a change left to report. */
        private final SequencedSet<Query> woken = new LinkedHashSet<>();

        private final SequencedSet<Query> fresh = new LinkedHashSet<>();
        private boolean isPaused;
    }

    /** A query, which is compared by identity. */
    static final class Query {
        final CompletableFuture<Reply> reply;
        /** Confined to the state machine's thread, except for its key. */
        volatile Call call;

        private final ClientQueue queue;
        private boolean hasWaited;

        private Query(final Call call, final CompletableFuture<Reply> reply, final ClientQueue queue) {
            this.call = call;
            this.reply = reply;
            this.queue = queue;
        }
    }

    /** The clients that may have due queries, in the order of their turns. */
    private final SequencedSet<ClientQueue> turns = new LinkedHashSet<>();
    /** By the prefix whose change they wait for. */
    private final PrefixIndex<Query> waiting = new PrefixIndex<>();

    /** Returns a query that is neither due nor waiting. It is forgotten when its future completes. */
    @SuppressWarnings("FutureReturnValueIgnored") // The dependent action does not throw.
    Query create(final Call call, final CompletableFuture<Reply> reply, final ClientQueue queue) {
        final Query query = new Query(call, reply, queue);
        reply.whenComplete((result, failure) -> remove(query));
        return query;
    }

    private synchronized void remove(final Query query) {
        query.queue.fresh.remove(query);
        query.queue.woken.remove(query);
        if (query.hasWaited) {
            waiting.remove(query.call.request().key(), query);
        }
    }

    /** Makes a new query due. The caller must evaluate it, or call {@link #signal}. */
    synchronized void add(final Query query) {
        if (!query.reply.isDone()) {
            query.queue.fresh.add(query);
            turns.add(query.queue);
        }
    }

    /** Removes and returns the next due query, or returns {@code null}. */
    synchronized @Nullable Query poll() {
        while (!turns.isEmpty()) {
            final ClientQueue queue = turns.removeFirst();
            final SequencedSet<Query> due = queue.woken.isEmpty() ? queue.fresh : queue.woken;
            if (!queue.isPaused && !due.isEmpty()) {
                turns.add(queue);
                return due.removeFirst();
            }
        }
        return null;
    }

    /** Lets a query wait for a change of a key with its prefix. */
    synchronized void await(final Query query) {
        if (!query.reply.isDone()) {
            query.hasWaited = true;
            waiting.add(query.call.request().key(), query);
        }
    }

    /** Makes the queries due that wait for these changes, given the revision before them. */
    synchronized void wake(final List<KeyValue> changes, final long revision) {
        for (final KeyValue change : changes) {
            waiting.drainMatching(change.key(), query -> makeDue(query, revision));
        }
    }

    /** Makes all waiting queries due, given a revision up to which nothing has affected them. */
    synchronized void wakeAll(final long revision) {
        waiting.drainAll(query -> makeDue(query, revision));
    }

    private void makeDue(final Query query, final long revision) {
        query.call = query.call.with(query.call.request().withArgument(revision));
        query.queue.woken.add(query);
        turns.add(query.queue);
        signal();
    }

    /** Gives a client no turn until it is resumed. */
    synchronized void pause(final ClientQueue queue) {
        queue.isPaused = true;
    }

    synchronized void resume(final ClientQueue queue) {
        queue.isPaused = false;
        turns.add(queue);
        signal();
    }

    /** Ends {@link #awaitDue} if any query may be due. */
    synchronized void signal() {
        if (!turns.isEmpty()) {
            notifyAll();
        }
    }

    /** Blocks until a query may be due. */
    synchronized void awaitDue() throws InterruptedException {
        while (turns.isEmpty()) {
            wait();
        }
    }
}
