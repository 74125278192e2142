package org.gatun.replica;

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
 * replica that threw returns no results.
 */
final class DivergenceCheck {
    /** Limits the memory for a state machine that throws often. A report from before that many failures is ignored. */
    private static final int MAX_HISTORY = 1024;

    /** The local failures from each index onwards. */
    private final TreeMap<Long, Failures> history = new TreeMap<>();
    /** The index up to which each member has had the same failures. */
    private final Map<Member, Long> agreed = new HashMap<>();

    private long confirmed;

    /** Creates a check for a state that has these failures at this index. */
    DivergenceCheck(final long index, final Failures failures) {
        history.put(index, failures);
    }

    /** Records that the command with this index has thrown. */
    void onFailure(final long index) {
        history.put(index, failures().plus(index));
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

    boolean isConfirmed(final long index) {
        return index <= confirmed;
    }

    /**
     * Handles a member's failures up to an index that the local state machine has reached.
     *
     * @throws IllegalStateException if that member has applied a command for which the local state machine threw
     */
    void onReport(final Member from, final long index, final Failures theirs, final VoterSet voters) {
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
            if (candidate > confirmed && voters.isQuorum(nodesThatAgreeUpTo(candidate))) {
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
