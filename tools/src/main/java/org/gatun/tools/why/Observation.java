package org.gatun.tools.why;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.journal.Interruption;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Crash;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.Link;
import org.gatun.engine.journal.JournalEntry.Now;
import org.gatun.engine.journal.JournalEntry.Stall;
import org.gatun.engine.journal.JournalEntry.Start;
import org.gatun.engine.journal.MembershipChange;
import org.gatun.engine.journal.QuorumChange;
import org.gatun.engine.journal.VoteState;
import org.gatun.engine.totem.RingId;

/**
 * An entry in the context of its journal. Clocks may differ and be stepped, so journals are aligned at the rings that
 * they have in common: all members finish a synchronisation at nearly the same moment. Not thread-safe.
 */
final class Observation {
    private static final long MS_PER_S = 1000;

    /** Identifies a ring. Its id does not, because ids repeat if all nodes lose their state. */
    record Ring(RingId id, int laterRingsWithId) {
        static final Ring NONE = new Ring(RingId.NONE, 0);
    }

    final int node;
    final JournalEntry entry;
    final MembershipChange membership;
    final Interruption interruption;
    final QuorumChange quorum;
    /** The neighbours in the journal. Entries about links are skipped, and have none. */
    Observation previous;

    Observation next;
    /** The entry's ring. */
    Ring ring;
    /** The ring that a new ring has replaced. Equal to {@link #ring} in other entries. */
    Ring oldRing;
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
        membership = entry.membership();
        interruption = entry.interruption();
        quorum = entry.quorum();
    }

    /** Returns all entries, one journal after the other, aligned with the first. */
    static List<Observation> of(final Map<Integer, Journal> journals) {
        final List<Observation> all = new ArrayList<>();
        final Map<Ring, Observation> anchors = new HashMap<>();
        journals.forEach((node, journal) -> {
            final List<Observation> own = link(node, journal.entries());
            final List<Observation> rings = own.stream()
                    .filter(one -> one.is(Formed.class) && one.quorum.state().isKnown())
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
            one.elapsedMs = entry.stamp().atMs();
            if (!own.isEmpty()) {
                one.elapsedMs = own.getLast().elapsedMs + entry.msSince(own.getLast().entry);
                one.run = own.getLast().run + (one.is(Start.class) ? 1 : 0);
            }
            hasGap |= entry.stamp().followsGap();
            if (!one.is(Link.class)) {
                one.follow(previous);
                one.followsGap = hasGap;
                hasGap = false;
                previous = one;
            }
            own.add(one);
        }
        final Map<RingId, Integer> laterRings = new HashMap<>();
        for (final Observation one : own.reversed()) {
            final RingId id = one.entry.stamp().ring();
            final RingId oldId = one.is(Formed.class) ? one.membership.before() : id;
            one.ring = new Ring(id, laterRings.getOrDefault(id, 0));
            one.oldRing = new Ring(oldId, laterRings.getOrDefault(oldId, 0));
            if (one.is(Formed.class)) {
                laterRings.merge(id, 1, Integer::sum);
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

    private void align(final List<Observation> shared, final Map<Ring, Observation> anchors) {
        orderMs = elapsedMs;
        clockMs = entry.stamp().atMs();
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
        return is(Crash.class) && !interruption.hasStopped();
    }

    private void moveToLatestTime() {
        writtenMs = clockMs;
        if (isUndated()) {
            clockMs = next == null ? System.currentTimeMillis() : next.clockMs;
            orderMs = Math.max(orderMs + 1, next == null ? orderMs + clockMs - writtenMs : next.orderMs - 1);
        }
    }

    boolean is(final Class<? extends JournalEntry> kind) {
        return kind.isInstance(entry);
    }

    /** Returns the time since another entry of the same journal. */
    long msSince(final Observation other) {
        return elapsedMs - other.elapsedMs;
    }

    /** Returns whether this is a pause after which service did not resume: the node has only read a queued token. */
    boolean isPrelude() {
        return is(Stall.class)
                && interruption.hasPaused()
                && next != null
                && next.membership.hasMissing()
                && next.msSince(this) - next.interruption.stoppedMs() < MS_PER_S;
    }

    /** Returns how long the ring had not worked at the time of this entry. */
    long stoppedMs() {
        return previous != null && previous.isPrelude()
                ? msSince(previous) + previous.stoppedMs()
                : interruption.stoppedMs();
    }

    /** Returns the nodes that moved to a new ring together with this one. For other entries, that is only itself. */
    Set<Integer> survivors() {
        final Set<Integer> nodes = new HashSet<>(membership.members());
        membership.joined().forEach(nodes::remove);
        nodes.add(node);
        return nodes;
    }

    /** Returns a new list of the members of this entry's ring if that is known to have had quorum, or else an empty one. */
    List<Integer> quorateMembers() {
        VoteState last = VoteState.UNKNOWN;
        for (Observation one = previous; one != null && one.ring.equals(ring); one = one.previous) {
            last = last.isKnown() ? last : one.quorum.state();
            if (one.is(Formed.class) && last == VoteState.YES) {
                return new ArrayList<>(one.membership.members());
            }
        }
        return new ArrayList<>();
    }

    /** Returns whether the entry proves service: a synchronised ring, with quorum if there is a provider. */
    boolean serves() {
        return quorum.state().isSound();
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
        if (serves() && interruption.lagging() != 0 && !survivors().contains(interruption.lagging())) {
            // While another member lacks a message, this side delivers for as long as flow control allows.
            return "at most " + time;
        }
        return end.serves() ? time : end.is(Now.class) ? time + " so far" : "at least " + time;
    }

    /** Returns text such as {@code 2 of 3 votes, 2 needed}. */
    String votes() {
        if (quorum.expected() == 0) {
            return quorum.state().isKnown() ? "no quorum provider" : "not synchronised";
        }
        return quorum.votes() + " of " + quorum.expected() + " votes"
                + (!quorum.device().isKnown()
                        ? ""
                        : (quorum.device() == VoteState.NO ? " without" : " with") + " the quorum device")
                + ", " + quorum.needed() + " needed";
    }

    /** Returns what happened to the quorum, as in {@code kept quorum}. */
    String quorumChange() {
        final boolean had = quorum.was() == VoteState.YES;
        return switch (quorum.state()) {
            case YES -> had ? "kept quorum" : "gained quorum";
            case NO -> had ? "lost quorum" : "had no quorum";
            case NONE -> "went on without a quorum provider";
            case UNKNOWN -> "formed a ring that had not synchronised";
        };
    }

    /** Describes a new ring with node ids, as the log does. */
    String ringDetail() {
        return "Ring " + entry.stamp().ringText() + ": "
                + (membership.left().isEmpty() ? "" : NodeIdFormat.named(membership.left()) + " left; ")
                + "members " + NodeIdFormat.ids(membership.members()) + "; " + votes() + '.';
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
