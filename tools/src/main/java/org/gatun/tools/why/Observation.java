package org.gatun.tools.why;

import static org.gatun.engine.journal.JournalField.AT;
import static org.gatun.engine.journal.JournalField.BEFORE;
import static org.gatun.engine.journal.JournalField.DEVICE;
import static org.gatun.engine.journal.JournalField.EXPECTED;
import static org.gatun.engine.journal.JournalField.GAP;
import static org.gatun.engine.journal.JournalField.JOINED;
import static org.gatun.engine.journal.JournalField.LAGGING;
import static org.gatun.engine.journal.JournalField.MEMBERS;
import static org.gatun.engine.journal.JournalField.MISSING;
import static org.gatun.engine.journal.JournalField.NEEDED;
import static org.gatun.engine.journal.JournalField.PAUSE;
import static org.gatun.engine.journal.JournalField.QUORUM;
import static org.gatun.engine.journal.JournalField.RING;
import static org.gatun.engine.journal.JournalField.STOPPED;
import static org.gatun.engine.journal.JournalField.VOTES;
import static org.gatun.engine.journal.JournalField.WAS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Kind;
import org.gatun.engine.journal.VoteState;

/**
 * An entry in the context of its journal. Clocks may differ and be stepped, so journals are aligned at the rings that
 * they have in common: all members finish a synchronisation at nearly the same moment. Not thread-safe.
 */
final class Observation {
    private static final long MS_PER_S = 1000;

    final int node;
    final JournalEntry entry;
    /** The neighbours in the journal. Entries about links are skipped, and have none. */
    Observation previous;

    Observation next;
    /** The entry's ring id, made unique: ring ids repeat if all nodes lose their state. */
    String ring;
    /** The same for the ring that a new ring has replaced. Equal to {@link #ring} in other entries. */
    String oldRing;
    /** The time on a scale that is common to all journals and is never stepped. */
    long orderMs;
    /** The time since the epoch, by the clock of the first journal if the two can be aligned. */
    long clockMs;

    /** The {@link #clockMs} at which the entry was written. It differs if the entry {@link #isUndated}. */
    long writtenMs;

    private long elapsedMs;
    private int run;
    /** Whether entries may be missing between {@link #previous} and this one. */
    private boolean followsGap;

    private Observation(final int node, final JournalEntry entry) {
        this.node = node;
        this.entry = entry;
    }

    /** Returns all entries, one journal after the other, aligned with the first. */
    static List<Observation> of(final Map<Integer, Journal> journals) {
        final List<Observation> all = new ArrayList<>();
        final Map<String, Observation> anchors = new HashMap<>();
        journals.forEach((node, journal) -> {
            final List<Observation> own = link(node, journal.entries());
            final List<Observation> rings = own.stream()
                    .filter(one -> one.is(Kind.FORMED) && one.entry.has(QUORUM))
                    .toList();
            final List<Observation> shared =
                    rings.stream().filter(one -> anchors.containsKey(one.ring)).toList();
            own.forEach(one -> one.align(shared, anchors));
            own.forEach(Observation::moveToLatestTime);
            rings.forEach(one -> anchors.putIfAbsent(one.ring, one));
            all.addAll(own);
        });
        return all;
    }

    private static List<Observation> link(final int node, final List<JournalEntry> entries) {
        final List<Observation> own = new ArrayList<>();
        Observation previous = null;
        boolean hasGap = false;
        for (final JournalEntry entry : entries) {
            final Observation one = new Observation(node, entry);
            one.elapsedMs = entry.number(AT);
            if (!own.isEmpty()) {
                one.elapsedMs = own.getLast().elapsedMs + entry.msSince(own.getLast().entry);
                one.run = own.getLast().run + (one.is(Kind.START) ? 1 : 0);
            }
            hasGap |= entry.has(GAP);
            if (!one.is(Kind.LINK)) {
                one.follow(previous);
                one.followsGap = hasGap;
                hasGap = false;
                previous = one;
            }
            own.add(one);
        }
        final Map<String, String> reuses = new HashMap<>();
        for (final Observation one : own.reversed()) {
            final String id = one.entry.text(RING);
            final String oldId = one.is(Kind.FORMED) ? one.entry.text(BEFORE) : id;
            one.ring = id + reuses.getOrDefault(id, "");
            one.oldRing = oldId + reuses.getOrDefault(oldId, "");
            if (one.is(Kind.FORMED)) {
                reuses.merge(id, "'", String::concat);
            }
        }
        return own;
    }

    private void follow(final Observation earlier) {
        previous = earlier;
        if (earlier != null) {
            earlier.next = this;
        }
    }

    private void align(final List<Observation> shared, final Map<String, Observation> anchors) {
        orderMs = elapsedMs;
        clockMs = entry.number(AT);
        shared.stream()
                .min(Comparator.comparing((final Observation one) -> one.run != run)
                        .thenComparingLong(one -> Math.abs(msSince(one))))
                .ifPresent(nearest -> {
                    orderMs = anchors.get(nearest.ring).orderMs + msSince(nearest);
                    clockMs = anchors.get(nearest.ring).clockMs + msSince(nearest);
                });
    }

    /** Returns whether this is a crash at any time before the next start, or before now if there is none. */
    boolean isUndated() {
        return is(Kind.CRASH) && !entry.has(STOPPED);
    }

    private void moveToLatestTime() {
        writtenMs = clockMs;
        if (isUndated()) {
            clockMs = next == null ? System.currentTimeMillis() : next.clockMs;
            orderMs = Math.max(orderMs + 1, next == null ? orderMs + clockMs - writtenMs : next.orderMs - 1);
        }
    }

    boolean is(final Kind kind) {
        return entry.kind() == kind;
    }

    /** Returns the time since another entry of the same journal. */
    long msSince(final Observation other) {
        return elapsedMs - other.elapsedMs;
    }

    /** Returns whether this is a pause after which service did not resume: the node has only read a queued token. */
    boolean isPrelude() {
        return is(Kind.STALL)
                && entry.has(PAUSE)
                && next != null
                && next.entry.has(MISSING)
                && next.msSince(this) - next.entry.number(STOPPED) < MS_PER_S;
    }

    /** Returns how long the ring had not worked at the time of this entry. */
    long stoppedMs() {
        return previous != null && previous.isPrelude()
                ? msSince(previous) + previous.stoppedMs()
                : entry.number(STOPPED);
    }

    /** Returns the nodes that moved to a new ring together with this one. For other entries, that is only itself. */
    Set<Integer> survivors() {
        final Set<Integer> nodes = new HashSet<>(entry.nodes(MEMBERS));
        entry.nodes(JOINED).forEach(nodes::remove);
        nodes.add(node);
        return nodes;
    }

    /** Returns a new list of the members of this entry's ring if that is known to have had quorum, or else an empty one. */
    List<Integer> quorateMembers() {
        VoteState quorum = VoteState.UNKNOWN;
        for (Observation one = previous; one != null && one.ring.equals(ring); one = one.previous) {
            quorum = quorum == VoteState.UNKNOWN ? one.entry.state(QUORUM) : quorum;
            if (one.is(Kind.FORMED) && quorum == VoteState.YES) {
                return one.entry.nodes(MEMBERS);
            }
        }
        return new ArrayList<>();
    }

    /** Returns whether the entry proves service: a synchronised ring, with quorum if there is a provider. */
    boolean serves() {
        return entry.has(QUORUM) && !entry.denies(QUORUM);
    }

    /** Returns the first entry from this one on that {@link #serves}, or else the last before a gap or the end. */
    Observation recovery() {
        Observation one = this;
        while (!one.serves() && one.next != null && !one.next.followsGap) {
            one = one.next;
        }
        return one;
    }

    /** Returns how long this node had no service, as in {@code 4.2 s}, {@code 4.2 s so far} or {@code at least 4.2 s}. */
    String downtime() {
        final Observation end = recovery();
        final String time = duration(stoppedMs() + end.msSince(this));
        if (serves() && !survivors().containsAll(entry.nodes(LAGGING))) {
            // While another member lacks a message, this side delivers for as long as flow control allows.
            return "at most " + time;
        }
        return end.serves() ? time : end.is(Kind.NOW) ? time + " so far" : "at least " + time;
    }

    /** Returns text such as {@code 2 of 3 votes, 2 needed}. */
    String votes() {
        if (!entry.has(EXPECTED)) {
            return entry.has(QUORUM) ? "no quorum provider" : "not synchronised";
        }
        return entry.number(VOTES) + " of " + entry.number(EXPECTED) + " votes"
                + (!entry.has(DEVICE) ? "" : (entry.denies(DEVICE) ? " without" : " with") + " the quorum device")
                + ", " + entry.number(NEEDED) + " needed";
    }

    /** Returns what happened to the quorum, as in {@code kept quorum}. */
    String quorumChange() {
        final boolean had = entry.affirms(WAS);
        return switch (entry.state(QUORUM)) {
            case YES -> had ? "kept quorum" : "gained quorum";
            case NO -> had ? "lost quorum" : "had no quorum";
            case NONE -> "went on without a quorum provider";
            case UNKNOWN -> "formed a ring that had not synchronised";
        };
    }

    /** Describes a new ring with node ids, as the log does. */
    String ringDetail() {
        return "Ring " + entry.text(RING) + ": "
                + (entry.left().isEmpty() ? "" : NodeIdFormat.named(entry.left()) + " left; ")
                + "members " + NodeIdFormat.ids(entry.nodes(MEMBERS)) + "; " + votes() + '.';
    }

    static String duration(final long ms) {
        final Duration time = Duration.ofMillis(ms);
        if (time.toMinutes() < 2) {
            return ms < MS_PER_S ? ms + " ms" : String.format(Locale.ROOT, "%.1f s", ms / (double) MS_PER_S);
        }
        return time.toHours() == 0
                ? time.toMinutes() + " min " + time.toSecondsPart() + " s"
                : time.toHours() + " h " + time.toMinutesPart() + " min";
    }
}
