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
    /** The failures of a state up to the end of a prefix. */
    record Mark(LogPrefix prefix, Failures failures) {
        static final Mark NONE = new Mark(LogPrefix.EMPTY, Failures.NONE);
        static final int LENGTH = LogPrefix.LENGTH + Failures.LENGTH;

        static Mark get(final ByteBuffer buffer) {
            return new Mark(LogPrefix.get(buffer), Failures.get(buffer));
        }

        ByteBuffer put(final ByteBuffer buffer) {
            return failures.put(prefix.put(buffer));
        }

        long index() {
            return prefix.index();
        }
    }

    /** Limits the memory for a state machine that throws often. A report from before that many failures is ignored. */
    private static final int MAX_HISTORY = 1024;

    /** The local failures from each index onwards. */
    private final TreeMap<Long, Mark> history = new TreeMap<>();
    /** The index up to which each member has had the same failures. */
    private final Map<Member, Long> agreed = new HashMap<>();

    private long confirmed;

    /** Creates a check for a state that is confirmed up to the mark. */
    DivergenceCheck(final Mark start) {
        history.put(start.index(), start);
        confirmed = start.index();
    }

    /** Returns the local failures up to a prefix that has been applied, or the oldest known if those are forgotten. */
    Mark markAt(final LogPrefix prefix) {
        final Map.Entry<Long, Mark> entry = history.floorEntry(prefix.index());
        return entry == null ? history.firstEntry().getValue() : new Mark(prefix, entry.getValue().failures);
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
                    + " commands up to index " + before.index() + ", and for " + before.failures.count()
                    + " before the restart. Start the former release, or this replica alone with an empty directory");
        }
        confirmed = before.index();
    }

    /** Records that the last command of the mark has thrown. */
    void onFailure(final Mark mark) {
        history.put(mark.index(), mark);
        if (history.size() > MAX_HISTORY) {
            history.pollFirstEntry();
        }
    }

    /** Returns the mark of the last failure, or of the start if there has been none since. */
    Mark last() {
        return history.lastEntry().getValue();
    }

    Failures failures() {
        return last().failures;
    }

    /** Returns the index that must be confirmed before the current state is trusted, or 0. */
    long lastFailureIndex() {
        return failures().count() == 0 ? 0 : history.lastKey();
    }

    /** Accepts all failures so far without a quorum. */
    void confirm() {
        confirmed = Math.max(confirmed, lastFailureIndex());
    }

    boolean isConfirmed(final long index) {
        return index <= confirmed;
    }

    /**
     * Handles a member's failures up to an index that the local state machine has reached.
     *
     * @return false if the sender has diverged, so that its report is no evidence
     * @throws IllegalStateException if that member has applied a command for which the local state machine threw
     */
    boolean onReport(final Member from, final Mark report, final VoterSet voters) {
        final long index = report.index();
        final Failures theirs = report.failures;
        final Map.Entry<Long, Mark> own = history.floorEntry(index);
        if (own == null) {
            return true;
        }
        if (theirs.count() > own.getValue().failures.count()) {
            // The sender stops when its own check is answered.
            return false;
        }
        if (!theirs.equals(own.getValue().failures)) {
            throw new IllegalStateException(
                    "the state machine is not deterministic: it threw for a command at or before index " + own.getKey()
                            + " that the replica " + from + " has applied");
        }
        agreed.merge(from, index, Math::max);
        for (final long candidate : agreed.values()) {
            if (candidate > confirmed && voters.isFormerQuorum(nodesThatAgreeUpTo(candidate))) {
                confirmed = candidate;
            }
        }
        agreed.values().removeIf(this::isConfirmed);
        return true;
    }

    private Set<Integer> nodesThatAgreeUpTo(final long index) {
        return agreed.keySet().stream()
                .filter(member -> agreed.get(member) >= index)
                .map(Member::nodeId)
                .collect(Collectors.toSet());
    }
}
