package org.gatun.coordination;

import java.util.List;

/**
 * The keys with one prefix at one moment. Immutable.
 *
 * @param entries the entries, sorted by key
 * @param revision the store's revision at that moment, after which a {@linkplain Store#watch watch} continues
 */
public record Listing(List<Entry> entries, long revision) {
    /** Creates a listing with a copy of the list. */
    public Listing {
        entries = List.copyOf(entries);
    }
}
