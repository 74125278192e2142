package org.gatun.coordination.server;

import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Reply.Status;

/** Entries for each of the latest revisions of a store. Not thread-safe. */
final class ChangeHistory {
    /** The {@linkplain KeyValue#footprint footprint} of the entries that are kept. */
    static final long MAX_BYTES = 16 * 1024 * 1024;

    private final NavigableMap<Long, List<KeyValue>> revisions = new TreeMap<>();
    private long bytes;
    private long compacted;

    /** Creates an empty history that begins after a revision. */
    ChangeHistory(final long compacted) {
        this.compacted = compacted;
    }

    void add(final long revision, final List<KeyValue> entries) {
        revisions.put(revision, List.copyOf(entries));
        bytes += KeyValue.footprintOf(entries);
        while (bytes > MAX_BYTES) {
            compacted = revisions.firstKey();
            bytes -= KeyValue.footprintOf(revisions.pollFirstEntry().getValue());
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

    Reply unavailable(final long revision) {
        return Reply.failure(
                Status.REVISION_UNAVAILABLE,
                "revision " + revision + " is not among those of the store's history, from " + compacted + " to "
                        + revision() + ". List the keys again");
    }
}
