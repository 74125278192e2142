package org.gatun.coordination.server;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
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

        private Query(final Call call, final CompletableFuture<Reply> reply, final ClientQueue queue) {
            this.call = call;
            this.reply = reply;
            this.queue = queue;
        }
    }

    /** The clients that may have due queries, in the order of their turns. */
    private final SequencedSet<ClientQueue> turns = new LinkedHashSet<>();
    /** By the prefix whose change they wait for. */
    private final NavigableMap<String, Set<Query>> waiting = new TreeMap<>();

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
        waiting.computeIfPresent(
                query.call.request().key(),
                (prefix, queries) -> queries.remove(query) && queries.isEmpty() ? null : queries);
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
            waiting.computeIfAbsent(query.call.request().key(), prefix -> new LinkedHashSet<>())
                    .add(query);
        }
    }

    /** Makes the queries due that wait for these changes, given the revision before them. */
    synchronized void wake(final List<KeyValue> changes, final long revision) {
        for (final KeyValue change : changes) {
            // Any prefix of the key that sorts before another string is also a prefix of that.
            String bound = change.key();
            for (String found = waiting.floorKey(bound); found != null; found = waiting.floorKey(bound)) {
                if (bound.startsWith(found)) {
                    makeDue(Objects.requireNonNull(waiting.remove(found)), revision);
                }
                bound = commonPrefix(bound, found);
            }
        }
    }

    private static String commonPrefix(final String first, final String second) {
        final int mismatch = Arrays.mismatch(first.toCharArray(), second.toCharArray());
        return mismatch < 0 ? first : first.substring(0, mismatch);
    }

    /** Makes all waiting queries due, given a revision up to which nothing has affected them. */
    synchronized void wakeAll(final long revision) {
        waiting.values().forEach(queries -> makeDue(queries, revision));
        waiting.clear();
    }

    private void makeDue(final Set<Query> queries, final long revision) {
        for (final Query query : queries) {
            query.call = query.call.with(query.call.request().withArgument(revision));
            query.queue.woken.add(query);
            turns.add(query.queue);
        }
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
