package org.gatun.coordination;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.gatun.GatunException;
import org.gatun.coordination.wire.Reply;
import org.jspecify.annotations.Nullable;

/**
 * The content of a {@link DistributedMap} at one revision, followed by each later change once and in order. Applying them all to
 * an empty map keeps a copy. Methods fail like those of {@link StoreWatch}. One thread at a time may take changes, and any may
 * close the watch.
 *
 * @param <V> the type of the values
 */
public final class MapWatch<V> implements AutoCloseable {
    /**
     * A key of the map as one write has left it. Immutable.
     *
     * @param <V> the type of the value
     */
    public static final class Change<V> {
        private final DistributedMap<V> map;
        private final Entry entry;

        private Change(final DistributedMap<V> map, final Entry entry) {
            this.map = map;
            this.entry = entry;
        }

        /** Returns the key within the map. */
        public String key() {
            return map.keyOf(entry);
        }

        /**
         * Decodes the new value, or returns nothing if the key was removed.
         *
         * @throws GatunException MESSAGE_ERROR if the codec fails, which affects no other change
         */
        public Optional<V> value() {
            return entry.isDeleted() ? Optional.empty() : Optional.of(map.decode(entry));
        }

        /** Returns the revision of the write. */
        public long revision() {
            return entry.revision();
        }

        @Override
        public String toString() {
            return entry.toString();
        }
    }

    private final DistributedMap<V> map;
    private final Listing content;
    private final StoreWatch changes;

    /** The last page of the content that was fetched. */
    private @Nullable Reply page;
    /** What a poll has fetched, until it has built its result. The next poll returns it if the heap was full in between. */
    private List<Entry> unreturned = List.of();

    MapWatch(final DistributedMap<V> map, final Listing content, final StoreWatch changes) {
        this.map = map;
        this.content = content;
        this.changes = changes;
    }

    /** Waits like {@link #poll}, without a timeout. */
    public List<Change<V>> take() throws InterruptedException {
        return poll(Store.FOREVER);
    }

    /**
     * Returns the next page of the content, or after that waits for changes like {@link StoreWatch#poll}.
     *
     * @param timeout how long to wait for a change. Fetching a page has the timeout of the store
     */
    public List<Change<V>> poll(final Duration timeout) throws InterruptedException {
        changes.checkOpen();
        if (unreturned.isEmpty() && (page == null || page.hasMore())) {
            final Reply next = page == null ? content.firstPage : content.pageAfter(page);
            unreturned = Entry.listOf(next);
            page = next;
        }
        if (unreturned.isEmpty()) {
            unreturned = changes.poll(timeout);
        }
        final List<Change<V>> result =
                unreturned.stream().map(entry -> new Change<>(map, entry)).toList();
        unreturned = List.of();
        return result;
    }

    /** Ends the watch, and any wait for a change. Idempotent. */
    @Override
    public void close() {
        changes.close();
    }
}
