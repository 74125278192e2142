package org.gatun.replica;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.gatun.Member;

/**
 * Decides whether the exceptions of the local state machine were deterministic, by comparing them with those that the
 * replicas report. Not thread-safe.
 *
 * <p>A command that throws everywhere leaves the same state everywhere. If it throws only on some replicas, the others
 * may have acknowledged it, so those that threw must stop. Until a quorum has reported the same {@link Failures}, a
 * replica that threw neither returns results nor passes its state on.
 */
final class DivergenceCheck {
    /** The failures of a state up to and including an index. */
    record Mark(long index, Failures failures) {
        static final Mark NONE = new Mark(0, Failures.NONE);
        static final int LENGTH = 3 * Long.BYTES;

        static Mark get(final ByteBuffer buffer) {
            return new Mark(buffer.getLong(), new Failures(buffer.getLong(), buffer.getLong()));
        }

        ByteBuffer put(final ByteBuffer buffer) {
            return buffer.putLong(index).putLong(failures.count()).putLong(failures.checksum());
        }
    }

    /** Limits the memory for a state machine that throws often. A report from before that many failures is ignored. */
    private static final int MAX_HISTORY = 1024;

    /** The local failures from each index onwards. */
    private final TreeMap<Long, Failures> history = new TreeMap<>();
    /** The index up to which each member has had the same failures. */
    private final Map<Member, Long> agreed = new HashMap<>();

    private long confirmed;

    /** Creates a check for a state that is confirmed up to the mark. */
    DivergenceCheck(final Mark start) {
        history.put(start.index, start.failures);
        confirmed = start.index;
    }

    /** Returns the local failures up to an index that has been applied, or {@code null} if they are forgotten. */
    Mark markAt(final long index) {
        final Map.Entry<Long, Failures> entry = history.floorEntry(index);
        return entry == null ? null : new Mark(index, entry.getValue());
    }

    /**
     * Handles the end of the replay of commands that were confirmed before a restart.
     *
     * @throws IllegalStateException if other commands have thrown now than then
     */
    void onReplayed(final Mark before) {
        if (!before.failures.equals(failures())) {
            throw new IllegalStateException("the state machine is not deterministic: it threw for "
                    + failures().count()
                    + " commands up to index " + before.index + ", and for " + before.failures.count()
                    + " before the restart. Start the former release, or this replica alone with an empty directory");
        }
        confirmed = before.index;
    }

    /** Records that the command with this index has thrown, and the failures up to and including it. */
    void onFailure(final long index, final Failures failures) {
        history.put(index, failures);
        if (history.size() > MAX_HISTORY) {
            history.pollFirstEntry();
        }
    }

    Failures failures() {
        return history.lastEntry().getValue();
    }

    /** Returns the index that must be confirmed before the current state is trusted, or 0. */
    long lastFailure() {
        return failures().count() == 0 ? 0 : history.lastKey();
    }

    /** Accepts all failures so far without a quorum. */
    void confirm() {
        confirmed = Math.max(confirmed, lastFailure());
    }

    boolean isConfirmed(final long index) {
        return index <= confirmed;
    }

    /**
     * Handles a member's failures up to an index that the local state machine has reached.
     *
     * @throws IllegalStateException if that member has applied a command for which the local state machine threw
     */
    void onReport(final Member from, final Mark report, final VoterSet voters) {
        final long index = report.index;
        final Failures theirs = report.failures;
        final Map.Entry<Long, Failures> own = history.floorEntry(index);
        if (own == null || theirs.count() > own.getValue().count()) {
            return;
        }
        if (!theirs.equals(own.getValue())) {
            throw new IllegalStateException(
                    "the state machine is not deterministic: it threw for a command at or before" + " index "
                            + own.getKey() + " that the replica " + from + " has applied");
        }
        agreed.merge(from, index, Math::max);
        for (final long candidate : agreed.values()) {
            if (candidate > confirmed && voters.isFormerQuorum(nodesThatAgreeUpTo(candidate))) {
                confirmed = candidate;
            }
        }
        agreed.values().removeIf(this::isConfirmed);
    }

    private Set<Integer> nodesThatAgreeUpTo(final long index) {
        return agreed.keySet().stream()
                .filter(member -> agreed.get(member) >= index)
                .map(Member::nodeId)
                .collect(Collectors.toSet());
    }
}
