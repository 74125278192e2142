package org.gatun.coordination;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;

/**
 * The keys with one prefix at one revision, sorted. It holds only the first page, of about 256 KiB. An iteration fetches the
 * others one by one, and so blocks and fails like the calls of the {@link Store}. It throws {@link
 * RevisionUnavailableException} once 16 MiB of entries have been replaced since that revision, and may do so after a change to a
 * server that has started since. Thread-safe, but its iterators are not.
 */
public final class Listing implements Iterable<Entry> {
    final Reply firstPage;

    private final Store store;
    private final String prefix;

    Listing(final Store store, final String prefix) {
        this.store = store;
        this.prefix = prefix;
        firstPage = store.call(Request.page(prefix, Request.ANY, ""));
    }

    /** Returns the store's revision, after which a {@linkplain Store#watch watch} continues. */
    public long revision() {
        return firstPage.number();
    }

    Reply pageAfter(final Reply page) {
        return store.call(
                Request.page(prefix, revision(), page.entries().getLast().key()));
    }

    @Override
    public Iterator<Entry> iterator() {
        return new Iterator<>() {
            private Reply page = firstPage;
            private int index;

            @Override
            public boolean hasNext() {
                if (index == page.entries().size() && page.hasMore()) {
                    page = pageAfter(page);
                    index = 0;
                }
                return index < page.entries().size();
            }

            @Override
            public Entry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return new Entry(page.entries().get(index++));
            }
        };
    }

    /** Returns the entries as a stream, which fetches pages as it needs them. */
    public Stream<Entry> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
    }

    /** Fetches all entries into an immutable list, which must fit into the heap. */
    public List<Entry> entries() {
        return stream().toList();
    }
}
