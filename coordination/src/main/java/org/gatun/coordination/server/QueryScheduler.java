package org.gatun.coordination.server;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SplittableRandom;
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
    private static final int FILTER_BITS = 1 << 20;
    /** The filter is rebuilt when it has this many more prefixes than are waiting. */
    private static final int MAX_STALE_PREFIXES = FILTER_BITS / 32;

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
        /** Set once the query has waited. */
        private @Nullable Prefix prefix;

        private Query(final Call call, final CompletableFuture<Reply> reply, final ClientQueue queue) {
            this.call = call;
            this.reply = reply;
            this.queue = queue;
        }
    }

    /**
     * The first characters of a string. The hash of each is derived from that of the previous one, so looking up all prefixes of a key
     * takes time in proportion to its length, whatever the watches are.
     */
    private record Prefix(String text, int length, long hash) {
        /** Random, so that no set of prefixes always collides. */
        private static final long MULTIPLIER = new SplittableRandom().nextLong() | 1;

        static Prefix whole(final String text) {
            long hash = 0;
            for (int i = 0; i < text.length(); i++) {
                hash = extend(hash, text.charAt(i));
            }
            return new Prefix(text, text.length(), hash);
        }

        static long extend(final long hash, final char next) {
            return Long.rotateLeft((hash + next + 1) * MULTIPLIER, 29);
        }

        @Override
        public boolean equals(final @Nullable Object other) {
            return other instanceof final Prefix that
                    && length == that.length
                    && text.regionMatches(0, that.text, 0, length);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(hash);
        }
    }

    /** The clients that may have due queries, in the order of their turns. */
    private final SequencedSet<ClientQueue> turns = new LinkedHashSet<>();
    /** By the prefix whose change they wait for. */
    private final Map<Prefix, Set<Query>> waiting = new LinkedHashMap<>();
    /** A Bloom filter of the prefixes that are or were waiting, which spares most lookups. */
    private final BitSet filter = new BitSet();

    private int addedToFilter;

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
        if (query.prefix != null) {
            waiting.computeIfPresent(
                    query.prefix, (prefix, queries) -> queries.remove(query) && queries.isEmpty() ? null : queries);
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
            query.prefix = Prefix.whole(query.call.request().key());
            waiting.computeIfAbsent(query.prefix, prefix -> new LinkedHashSet<>())
                    .add(query);
            if (++addedToFilter > waiting.size() + MAX_STALE_PREFIXES) {
                filter.clear();
                waiting.keySet().forEach(prefix -> filter.set(bitOf(prefix.hash)));
                addedToFilter = waiting.size();
            }
            filter.set(bitOf(query.prefix.hash));
        }
    }

    private static int bitOf(final long hash) {
        return (int) hash & (FILTER_BITS - 1);
    }

    /** Makes the queries due that wait for these changes, given the revision before them. */
    synchronized void wake(final List<KeyValue> changes, final long revision) {
        for (final KeyValue change : changes) {
            final String key = change.key();
            if (KeySpace.matches("", key)) {
                wake(new Prefix(key, 0, 0), revision);
            }
            long hash = 0;
            for (int i = 0; i < key.length(); i++) {
                hash = Prefix.extend(hash, key.charAt(i));
                if (filter.get(bitOf(hash))) {
                    wake(new Prefix(key, i + 1, hash), revision);
                }
            }
        }
    }

    private void wake(final Prefix prefix, final long revision) {
        final Set<Query> queries = waiting.remove(prefix);
        if (queries != null) {
            makeDue(queries, revision);
        }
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
