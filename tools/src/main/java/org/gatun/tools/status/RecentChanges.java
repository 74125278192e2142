package org.gatun.tools.status;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.gatun.client.CmapValue;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.service.journal.RingChange;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.TerminalText;
import org.gatun.tools.why.MembershipTimeline;
import org.gatun.tools.why.NodeIdFormat;

/**
 * The local node's membership history. It comes from the engine if it records one, as Gatun does, and otherwise from
 * the snapshots passed to {@link #observe}. Not thread-safe.
 */
public final class RecentChanges {
    private static final int MAX_OBSERVED = 32;
    private static final int MAX_LINES = 3;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());

    /** A membership change, with the time at which the new ring was formed or first observed. */
    public record Change(String ring, Instant at, List<Integer> members, String text) {}

    private final Deque<Change> observed = new ArrayDeque<>();

    /** Records the snapshot's ring if it has changed. */
    public void observe(final EngineState state, final Instant now) {
        final String ring = state.ring().map(RingId::toString).orElse("");
        final List<Integer> members = List.copyOf(state.members());
        final Change last = observed.peekLast();
        if (last == null) {
            observed.add(new Change(ring, now, members, "first observed, with " + NodeIdFormat.named(members) + '.'));
        } else if (!last.ring().equals(ring) || !last.members().equals(members)) {
            final String text =
                    difference(last.members(), members, " left; ") + difference(members, last.members(), " joined; ");
            observed.add(new Change(ring, now, members, text + newRing(members)));
            if (observed.size() > MAX_OBSERVED) {
                observed.remove();
            }
        }
    }

    private static String difference(final List<Integer> nodes, final List<Integer> others, final String verb) {
        final List<Integer> rest =
                nodes.stream().filter(id -> !others.contains(id)).toList();
        return rest.isEmpty() ? "" : NodeIdFormat.named(rest) + verb;
    }

    private static String newRing(final List<Integer> members) {
        return "new ring of " + NodeIdFormat.named(members) + '.';
    }

    /** Returns the changes up to a snapshot, oldest first. */
    public List<Change> upTo(final EngineState state) {
        final List<Change> recorded = recorded(state);
        return recorded.isEmpty() ? List.copyOf(observed) : recorded;
    }

    /** Returns the engine's latest consecutive changes since it started, oldest first. C corosync records none. */
    public static List<Change> recorded(final EngineState state) {
        final CmapValue history = state.statistics().get(MemberReport.JOURNAL.key(state.localNodeId()));
        if (history == null) {
            return List.of();
        }
        final List<RingChange> changes = new ArrayList<>();
        for (final RingChange change : RingChange.parseAll(history.toString())) {
            if (!changes.isEmpty() && !changes.getLast().ring().equals(change.before())) {
                changes.clear();
            }
            if (!change.members().isEmpty()) {
                changes.add(change);
            }
        }
        final Map<String, String> texts = MembershipTimeline.of(Map.of(state.localNodeId(), changes)).stream()
                .collect(Collectors.toMap(entry -> entry.ring().toString(), MembershipTimeline.Entry::text));
        return changes.stream()
                .map(change -> new Change(
                        change.ring().toString(),
                        Instant.ofEpochMilli(change.atMs()),
                        change.members(),
                        texts.getOrDefault(change.ring().toString(), newRing(change.members()))))
                .toList();
    }

    /** Returns one printable line for each of the last few changes, newest first. */
    public static List<String> lines(final List<Change> changes) {
        return changes.reversed().stream()
                .limit(MAX_LINES)
                .map(change -> TerminalText.printable(TIME.format(change.at()) + ' ' + change.text()))
                .toList();
    }
}
