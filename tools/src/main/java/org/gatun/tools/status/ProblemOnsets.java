package org.gatun.tools.status;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Start;
import org.gatun.engine.service.MemberReport;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.why.Timeline;

/**
 * Since when problems have lasted. The engine's journal dates missing nodes, the loss of quorum and that of the device's vote.
 * For other problems, only repeated assessments give a bound. Not thread-safe.
 */
public final class ProblemOnsets {
    /**
     * The start of a problem.
     *
     * @param isExact false if the problem may be older
     */
    public record Onset(Instant at, boolean isExact) {
        /** Returns an indented line to print below the problem. */
        public String line() {
            return (isExact ? "  since " : "  at least since ") + Timeline.time(at);
        }
    }

    private Map<String, Instant> firstSeen = Map.of();

    /** Records an assessment, and returns when each of its problems was first seen without interruption. */
    public Map<Problem, Onset> observe(final ClusterHealth health, final Instant now) {
        final Map<String, Instant> seen = new HashMap<>();
        final Map<Problem, Onset> onsets = new HashMap<>();
        for (final Problem problem : health.problems()) {
            // A duration in the text changes while the problem lasts.
            final String key = problem.nodes() + problem.text().replaceAll("[\\d.]+ m?s\\b", "");
            seen.put(key, firstSeen.getOrDefault(key, now));
            onsets.put(problem, new Onset(seen.get(key), /* isExact= */ false));
        }
        firstSeen = seen;
        return Map.copyOf(onsets);
    }

    /** Returns the onset of a problem according to the local engine's journal. C corosync has none. */
    public static Optional<Onset> recorded(final Problem problem, final EngineState state) {
        return switch (problem.id()) {
            case "node-missing" -> missing(journal(state), problem.nodes());
            case "no-quorum" -> {
                final Journal journal = journal(state);
                yield journal.noQuorumSince()
                        .map(at -> onset(
                                journal, at, entry -> entry.quorum().state().isSound()));
            }
            case "qdevice-not-voting" -> {
                final Journal journal = journal(state);
                yield journal.noDeviceVoteSince()
                        .filter(_ -> problem.nodes().contains(state.localNodeId()))
                        .map(at -> onset(
                                journal, at, entry -> entry.quorum().device().isSound()));
            }
            default -> Optional.empty();
        };
    }

    private static Journal journal(final EngineState state) {
        return Journal.parse(
                Objects.toString(state.statistics().get(MemberReport.JOURNAL.key(state.localNodeId())), ""));
    }

    /** Returns since when all the nodes have been missing. */
    private static Optional<Onset> missing(final Journal journal, final List<Integer> nodes) {
        final List<Onset> onsets = nodes.stream()
                .flatMap(id -> journal.missingSince(id).stream()
                        .map(at -> onset(
                                journal,
                                at,
                                entry -> entry.membership().members().contains(id))))
                .toList();
        return onsets.stream()
                .max(Comparator.comparing(Onset::at))
                .filter(_ -> onsets.size() == nodes.size())
                .map(last ->
                        new Onset(last.at(), last.isExact() && onsets.stream().allMatch(last::equals)));
    }

    /** A time is exact if the journal reaches back, without a restart or gap, to an entry without the problem. */
    private static Onset onset(final Journal journal, final Instant at, final Predicate<JournalEntry> isSound) {
        final boolean isExact = journal.entries().reversed().stream()
                .filter(isSound.or(
                        entry -> entry instanceof Start || entry.stamp().followsGap()))
                .limit(1)
                .anyMatch(isSound);
        return new Onset(at, isExact);
    }
}
