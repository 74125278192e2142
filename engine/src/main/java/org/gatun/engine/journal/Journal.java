package org.gatun.engine.journal;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.engine.journal.JournalEntry.Crash;
import org.gatun.engine.journal.JournalEntry.Saved;
import org.gatun.engine.journal.JournalEntry.Start;

/**
 * What one node has recorded about rings, quorum, reloads, starts and exits. The same text is saved on disk, sent to
 * other members, and published as the statistics key of {@code MemberReport.JOURNAL}. Immutable.
 *
 * @param names the host names of the configured nodes, by node id
 * @param entries the entries, oldest first
 * @param conflicts the node id conflicts since the engine started
 * @param unreadable the number of parts that were invalid or of an unknown kind
 */
public record Journal(
        Map<Integer, String> names, List<JournalEntry> entries, List<NodeIdConflictRecord> conflicts, int unreadable) {
    /** Follows each name, entry and conflict in the text. */
    public static final String SEPARATOR = " | ";

    private static final Pattern NAME = Pattern.compile("name (\\d{1,10}) ([ -~]+)");
    private static final int NAMES_MAX_LENGTH = 4000;

    /** Parses untrusted text, and counts what is invalid or unknown. */
    public static Journal parse(final String text) {
        final Map<Integer, String> names = new HashMap<>();
        final List<JournalEntry> entries = new ArrayList<>();
        final List<NodeIdConflictRecord> conflicts = NodeIdConflictRecord.parseAll(text);
        int others = 0;
        for (final String part : text.split(Pattern.quote(SEPARATOR), -1)) {
            final Matcher name = NAME.matcher(part);
            if (name.matches()) {
                names.put((int) Long.parseLong(name.group(1)), name.group(2));
            } else if (!part.isEmpty()) {
                others++;
                JournalCodec.parse(part).ifPresent(entries::add);
            }
        }
        return new Journal(
                Map.copyOf(names), List.copyOf(entries), conflicts, others - entries.size() - conflicts.size());
    }

    /** Says how many entries could not be read, or returns an empty string. */
    public String problem() {
        return unreadable == 0 ? "" : unreadable + " of its entries cannot be read, and may be from a later release";
    }

    /** Returns the text of as many names as fit into a quarter of a journal. */
    public static String format(final Map<Integer, String> names) {
        final StringBuilder text = new StringBuilder();
        names.forEach((id, name) -> {
            if (text.length() < NAMES_MAX_LENGTH) {
                text.append("name ").append(Integer.toUnsignedString(id)).append(' ');
                text.append(JournalCodec.sanitize(name)).append(SEPARATOR);
            }
        });
        return text.toString();
    }

    /** Returns this saved journal, given that its engine no longer runs: without an exit, it ends with a crash. */
    public Journal ofStoppedEngine() {
        return new Journal(
                names,
                entries.stream()
                        .map(entry -> entry instanceof Saved ? new Crash(entry.stamp(), entry.interruption()) : entry)
                        .toList(),
                conflicts,
                unreadable);
    }

    /** Returns since when a node has not been a member, or empty if it is one. See {@link #noQuorumSince}. */
    public Optional<Instant> missingSince(final int nodeId) {
        return since(
                entry -> !entry.membership().members().isEmpty(),
                entry -> !entry.membership().members().contains(nodeId));
    }

    /**
     * Returns since when this node has had no quorum, or empty if it has quorum. The problem may be older, because the
     * result precedes neither the engine's start nor a gap in the journal.
     */
    public Optional<Instant> noQuorumSince() {
        return since(
                entry -> entry.quorum().state().isKnown(),
                entry -> entry.quorum().state() == VoteState.NO);
    }

    /** Returns since when the quorum device has not voted, or empty if it votes. See {@link #noQuorumSince}. */
    public Optional<Instant> noDeviceVoteSince() {
        return since(
                entry -> entry.quorum().state().isKnown(),
                entry -> entry.quorum().device() == VoteState.NO);
    }

    /** Returns the start of the last run of entries that have the problem, among the relevant ones. */
    private Optional<Instant> since(
            final Predicate<JournalEntry> isRelevant, final Predicate<JournalEntry> hasProblem) {
        Instant since = null;
        for (final JournalEntry entry : entries.reversed()) {
            if (isRelevant.test(entry)) {
                if (!hasProblem.test(entry)) {
                    break;
                }
                final long ageMs =
                        entries.getLast().msSince(entry) + entry.interruption().stoppedMs();
                since = Instant.ofEpochMilli(entries.getLast().stamp().atMs() - ageMs);
            }
            if (entry instanceof Start || entry.stamp().followsGap()) {
                break;
            }
        }
        return Optional.ofNullable(since);
    }
}
