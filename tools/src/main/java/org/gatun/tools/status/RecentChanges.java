package org.gatun.tools.status;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.gatun.client.CmapValue;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Refusal;
import org.gatun.engine.journal.JournalEntry.Reload;
import org.gatun.engine.journal.JournalEntry.Start;
import org.gatun.engine.service.MemberReport;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.TerminalText;
import org.gatun.tools.why.NodeIdFormat;
import org.gatun.tools.why.Timeline;

/**
 * The local node's recent changes. They come from the engine if it keeps a journal, as Gatun does, and otherwise from
 * the snapshots passed to {@link #observe}. Not thread-safe.
 */
public final class RecentChanges {
    private static final int MAX_OBSERVED = 32;
    private static final int MAX_LINES = 3;

    /** A change, with the time at which it began or was first observed, and the members and quorum state after it. */
    public record Change(String ring, Instant at, List<Integer> members, boolean isQuorate, String text) {}

    private final Deque<Change> observed = new ArrayDeque<>();

    /** Records the snapshot's ring and quorum state if either has changed. */
    public void observe(final EngineState state, final Instant now) {
        final String ring = state.ring().map(RingId::toString).orElse("");
        final List<Integer> members = List.copyOf(state.members());
        final boolean isQuorate = state.isQuorate();
        final Change last = observed.peekLast();
        if (last == null) {
            observed.add(new Change(
                    ring, now, members, isQuorate, "first observed, with " + NodeIdFormat.named(members) + '.'));
        } else if (!last.ring().equals(ring) || !last.members().equals(members)) {
            final String text =
                    difference(last.members(), members, " left; ") + difference(members, last.members(), " joined; ");
            observed.add(new Change(ring, now, members, isQuorate, text + newRing(members)));
        } else if (last.isQuorate() != isQuorate) {
            observed.add(new Change(ring, now, members, isQuorate, isQuorate ? "quorum gained." : "quorum lost."));
        }
        if (observed.size() > MAX_OBSERVED) {
            observed.remove();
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

    /**
     * Returns the changes of members and votes, and the stalls, since the engine's start or a gap in its journal, oldest
     * first. Their causes come from the journals of all members, as in {@code gatun why}. C corosync records none.
     */
    public static List<Change> recorded(final EngineState state) {
        final CmapValue text = state.statistics().get(MemberReport.JOURNAL.key(state.localNodeId()));
        if (text == null) {
            return List.of();
        }
        final Journal journal = Journal.parse(text.toString());
        final Map<Integer, Journal> journals = new LinkedHashMap<>(Map.of(state.localNodeId(), journal));
        for (final int member : state.members()) {
            final CmapValue other = state.statistics().get(MemberReport.JOURNAL.key(member));
            journals.computeIfAbsent(member, _ -> other == null ? null : Journal.parse(other.toString()));
        }
        final Timeline timeline = new Timeline(journals, state.nodes());
        final List<Change> changes = new ArrayList<>();
        List<Integer> members = List.of();
        boolean isQuorate = false;
        for (final JournalEntry entry : journal.entries()) {
            if (entry instanceof Start || entry.stamp().followsGap()) {
                changes.removeIf(change -> !change.ring().equals(entry.stamp().ringText()));
                members = changes.isEmpty() ? List.of() : members;
            }
            members =
                    !entry.membership().members().isEmpty() ? entry.membership().members() : members;
            isQuorate = entry.quorum().state().isKnown()
                    ? entry.quorum().state().isSound()
                    : isQuorate && !members.isEmpty();
            if (!members.isEmpty() && !(entry instanceof Reload) && !(entry instanceof Refusal)) {
                for (final Timeline.Event event : timeline.eventsOf(entry)) {
                    changes.add(new Change(entry.stamp().ringText(), event.at(), members, isQuorate, event.text()));
                }
            }
        }
        return List.copyOf(changes);
    }

    /** Returns one printable line for each of the last few changes, newest first. */
    public static List<String> lines(final List<Change> changes) {
        return changes.reversed().stream()
                .limit(MAX_LINES)
                .map(change -> TerminalText.printable(Timeline.time(change.at()) + ' ' + change.text()))
                .toList();
    }
}
