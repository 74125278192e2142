package org.gatun.coordination;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.gatun.coordination.Reply.Status;
import org.jspecify.annotations.Nullable;

/** The latest changes of a store, from which watches resume. It is part of the replicated state. Not thread-safe. */
final class ChangeHistory {
    /** The {@linkplain Entry#footprint footprint} of the changes that are kept. */
    static final long MAX_BYTES = 16 * 1024 * 1024;
    /** A watch without a match advances after this much, so that its revision stays in the history. */
    static final long PROGRESS_BYTES = MAX_BYTES / 4;

    private final Deque<Entry> changes = new ArrayDeque<>();
    private long bytes;
    private long compacted;

    /** Creates a history that has all changes after a revision. */
    ChangeHistory(final long compacted, final List<Entry> changes) {
        this.compacted = compacted;
        changes.forEach(this::add);
    }

    void add(final Entry change) {
        changes.add(change);
        bytes += change.footprint();
        while (bytes > MAX_BYTES) {
            compacted = changes.getFirst().revision();
            bytes -= changes.removeFirst().footprint();
        }
    }

    /** Returns the revision of the last change that was dropped, or 0. */
    long compacted() {
        return compacted;
    }

    /** Returns the revision of the last change, or 0. */
    long revision() {
        return changes.isEmpty() ? compacted : changes.getLast().revision();
    }

    List<Entry> copy() {
        return List.copyOf(changes);
    }

    /**
     * Returns the changes after a revision. That revision or the next must be in the history, which rejects one that
     * only a lost state has had: the indexes of a recovered state begin far above it.
     *
     * @return the reply to the watch, or {@code null} if it has to wait
     */
    @Nullable
    Reply after(final long revision, final Predicate<String> isWatched) {
        final List<Entry> matches = new ArrayList<>();
        boolean isKnown = revision == compacted;
        long skippedBytes = 0;
        for (final Entry change : changes.reversed()) {
            isKnown |= change.revision() == revision || change.revision() == revision + 1;
            if (change.revision() <= revision) {
                break;
            }
            skippedBytes += change.footprint();
            if (isWatched.test(change.key())) {
                matches.add(change);
            }
        }
        if (revision < compacted || !isKnown) {
            return Reply.failure(
                    Status.REVISION_UNAVAILABLE,
                    "revision " + revision + " is not among those of the store's history, from " + compacted + " to "
                            + revision());
        }
        return matches.isEmpty() && skippedBytes < PROGRESS_BYTES ? null : Reply.of(revision(), matches.reversed());
    }
}
