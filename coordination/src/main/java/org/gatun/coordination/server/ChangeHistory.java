package org.gatun.coordination.server;

import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Reply.Status;

/** Entries for each of the latest revisions of a store. Not thread-safe. */
final class ChangeHistory {
    /** The {@linkplain KeyValue#footprint footprint} of the entries that are kept. */
    static final long MAX_BYTES = 16 * 1024 * 1024;

    /** How many entries of the index a search may visit. With more, a scan of the revisions costs about as little. */
    private static final int MAX_INDEX_VISITS = 256;

    /** A key that a revision has changed. */
    private record Change(String key, long revision) implements Comparable<Change> {
        @Override
        public int compareTo(final Change other) {
            final int byKey = key.compareTo(other.key);
            return byKey != 0 ? byKey : Long.compare(revision, other.revision);
        }
    }

    private final NavigableSet<Change> index = new TreeSet<>();
    private final NavigableMap<Long, List<KeyValue>> revisions = new TreeMap<>();
    private long bytes;
    private long compacted;

    /** Creates an empty history that begins after a revision. */
    ChangeHistory(final long compacted) {
        this.compacted = compacted;
    }

    void add(final long revision, final List<KeyValue> entries) {
        revisions.put(revision, List.copyOf(entries));
        entries.forEach(entry -> index.add(new Change(entry.key(), revision)));
        bytes += KeyValue.footprintOf(entries);
        while (bytes > MAX_BYTES) {
            compacted = revisions.firstKey();
            final List<KeyValue> dropped = revisions.pollFirstEntry().getValue();
            dropped.forEach(entry -> index.remove(new Change(entry.key(), compacted)));
            bytes -= KeyValue.footprintOf(dropped);
        }
    }

    /** Returns the last revision that was dropped. */
    long compacted() {
        return compacted;
    }

    long revision() {
        return revisions.isEmpty() ? compacted : revisions.lastKey();
    }

    /** Returns whether the history has everything after a revision. */
    boolean covers(final long revision) {
        return compacted <= revision && revision <= revision();
    }

    /** Returns a view of the entries of each later revision, the oldest first. */
    Collection<List<KeyValue>> after(final long revision) {
        return revisions.tailMap(revision, false).values();
    }

    /** Returns those of the later revisions that may have changed a key with a prefix. For a quiet prefix, that takes no scan. */
    Collection<List<KeyValue>> after(final long revision, final String prefix) {
        if (revision() - revision < MAX_INDEX_VISITS) {
            return after(revision);
        }
        final NavigableMap<Long, List<KeyValue>> found = new TreeMap<>();
        int visits = 0;
        for (final Change change : index.tailSet(new Change(prefix, 0))) {
            if (!change.key.startsWith(prefix)) {
                break;
            }
            if (++visits > MAX_INDEX_VISITS) {
                return after(revision);
            }
            if (change.revision > revision) {
                found.put(change.revision, revisions.get(change.revision));
            }
        }
        return found.values();
    }

    Reply unavailable(final long revision) {
        return Reply.failure(
                Status.REVISION_UNAVAILABLE,
                "revision " + revision + " is not among those of the store's history, from " + compacted + " to "
                        + revision() + ". List the keys again");
    }
}
