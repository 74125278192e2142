package org.gatun.tools.why;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Damage;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.FormerName;
import org.gatun.engine.journal.JournalEntry.Link;
import org.gatun.engine.journal.JournalEntry.Now;
import org.gatun.engine.journal.JournalEntry.Refusal;
import org.gatun.engine.journal.JournalEntry.Reload;
import org.gatun.engine.journal.JournalEntry.Saved;
import org.gatun.engine.journal.JournalEntry.Stall;
import org.gatun.engine.journal.JournalEntry.Start;
import org.gatun.engine.journal.JournalEntry.Votes;
import org.gatun.engine.journal.VoteState;
import org.gatun.engine.totem.RingId;
import org.gatun.natives.linux.Clock;

/** Merges the journals of several nodes into one list of events, each told once. Not thread-safe. */
public final class Timeline {
    /** The longest time for which a starting node may be alone before that is worth a line. */
    private static final long START_MS = 30_000;
    /** Entries of different nodes that say the same within this time are one event. */
    private static final long SAME_MS = 3000;

    private static final long CLOCK_DIFFERENCE_MS = 2000;

    /**
     * Something that has happened to the cluster.
     *
     * @param ring the ring that it led to or happened in, or an empty string
     * @param at when it began; for a crash that no other node saw, the latest possible time
     * @param involvedNodes the nodes that joined, left, lost quorum or contributed to it
     * @param text one sentence
     * @param details further sentences
     */
    public record Event(String ring, Instant at, Set<Integer> involvedNodes, String text, List<String> details) {}

    /** An event with the entry of the first journal that belongs to it, or else the one that dates it. */
    private record Dated(Observation by, long orderMs, Event event) {}

    private final Map<Integer, Journal> journals;
    private final List<Observation> all;
    private final List<Observation> formerNames;
    /** The entries about links, in the order of their onsets. */
    private final List<Observation> linkChanges;

    private final HostNames names;
    private final List<Dated> events = new ArrayList<>();

    /**
     * Merges journals.
     *
     * @param journals by node id; times are given by the clock of the first
     * @param configured the present names, which may be empty, of nodes that the journals may not name
     */
    public Timeline(final Map<Integer, Journal> journals, final Map<Integer, String> configured) {
        this.journals = journals;
        all = Observation.of(journals);
        formerNames = select(one -> one.is(FormerName.class) && one.entry.node().isPresent());
        linkChanges = select(one -> one.is(Link.class)).stream()
                .sorted(Comparator.comparingLong(LinkFaults::onsetMs))
                .toList();
        final Map<Integer, String> known = new HashMap<>(configured);
        known.values().removeIf(String::isEmpty);
        journals.values().forEach(journal -> journal.names().forEach(known::putIfAbsent));
        formerNames.reversed().forEach(one -> known.putIfAbsent(one.entry.node().orElseThrow(), one.entry.text()));
        names = new HostNames(known);

        final Map<Object, List<Observation>> outages = group(
                select(OutageEvidence::endsRing), one -> one.oldRing.equals(Observation.Ring.NONE) ? one : one.oldRing);
        for (final List<Observation> reports : outages.values()) {
            final OutageEvidence evidence = new OutageEvidence(reports);
            final LinkFaults links = linkFaultsDuring(evidence.first(), reports);
            add(evidence.first(), reports, new Outage(evidence, links, namesAt(reports.getFirst())).explain());
        }
        group(select(one -> one.membership.hasJoined() && !isBriefStart(one)), one -> one.ring)
                .values()
                .forEach(this::addArrival);
        group(
                        select(one -> !one.isPrelude() && !one.is(Link.class) && !isPartOfOutage(one, outages)),
                        one -> List.of(one.entry.getClass(), one.ring, one.entry.text(), one.quorumChange()))
                .values()
                .forEach(this::addOccurrences);
        addLinkChanges();
        events.sort(Comparator.comparingLong(Dated::orderMs));
    }

    /** Returns the events, oldest first. */
    public List<Event> events() {
        return events.stream().map(Dated::event).toList();
    }

    /** Returns the events that belong to an entry of the first journal. */
    public List<Event> eventsOf(final JournalEntry entry) {
        return events.stream()
                .filter(dated -> dated.by.entry == entry)
                .map(Dated::event)
                .toList();
    }

    /** Returns the present or last names of nodes, as in {@code alpha and beta}. */
    public String name(final Collection<Integer> nodes) {
        return names.of(nodes);
    }

    /** Returns sentences about what limits the evidence: full journals, disks and clocks. */
    public List<String> notes() {
        final List<String> notes = new ArrayList<>();
        final List<Observation> drops = select(one -> one.entry.stamp().dropped() != 0);
        if (!drops.isEmpty()) {
            final long most = group(drops, one -> one.node).values().stream()
                    .mapToLong(own -> own.stream()
                            .mapToLong(one -> one.entry.stamp().dropped())
                            .sum())
                    .max()
                    .orElseThrow();
            final long lastMs =
                    drops.stream().mapToLong(one -> one.clockMs).max().orElseThrow();
            notes.add("The journal is full on " + names.of(nodes(drops)) + ": up to " + most
                    + " old or repeated entries before " + time(Instant.ofEpochMilli(lastMs)) + " were dropped.");
        }
        for (final Observation one : select(one -> one.is(Now.class))) {
            if (!one.entry.text().isEmpty()) {
                notes.add(names.of(one.node) + " cannot save its journal: " + one.entry.text() + '.');
            }
            final List<JournalEntry> reference =
                    journals.get(all.getFirst().node).entries();
            final long aheadMs =
                    one.entry.stamp().atMs() - reference.getLast().stamp().atMs();
            // A reply may also be late, which would not show in the alignment.
            if (Math.min(Math.abs(aheadMs), Math.abs(one.entry.stamp().atMs() - one.clockMs)) > CLOCK_DIFFERENCE_MS) {
                notes.add("The clock of " + names.of(one.node) + " is " + Observation.duration(Math.abs(aheadMs))
                        + (aheadMs > 0 ? " ahead" : " behind") + ". Times are by that of "
                        + names.of(all.getFirst().node) + '.');
            }
        }
        return notes;
    }

    /** Formats a time in the local zone, to the second. */
    public static String time(final Instant at) {
        return DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).format(Clock.localTime(at));
    }

    /** Returns the names at the time of an entry. A node id may have been given to another host since. */
    private HostNames namesAt(final Observation when) {
        HostNames then = names;
        for (final Observation one : formerNames.reversed()) {
            if (one.node == when.node && one.orderMs >= when.orderMs) {
                then = then.with(one.entry.node().orElseThrow(), one.entry.text());
            }
        }
        return then;
    }

    /**
     * Returns whether an entry is a stall of which the ring's end tells too. A node that resumes may get one more token, although another
     * has already given up the ring.
     */
    private static boolean isPartOfOutage(final Observation stall, final Map<Object, List<Observation>> outages) {
        if (!stall.is(Stall.class)) {
            return false;
        }
        final List<Observation> ends = outages.getOrDefault(stall.ring, List.of()).stream()
                .filter(end -> end.is(Formed.class))
                .toList();
        final boolean keepsCause = !stall.interruption.hasPaused()
                || ends.stream().anyMatch(end -> end.node == stall.node && end.interruption.hasPaused());
        return keepsCause
                && ends.stream().anyMatch(end -> end.orderMs - end.stoppedMs() < stall.orderMs - stall.stoppedMs() / 2);
    }

    /** Returns whether this is the ring that a starting node forms alone, shortly before it finds others. */
    private static boolean isBriefStart(final Observation one) {
        Observation next = one.next;
        while (next != null && !next.is(Formed.class)) {
            next = next.next;
        }
        return one.membership.before().equals(RingId.NONE)
                && one.membership.members().size() == 1
                && next != null
                && next.oldRing.equals(one.ring)
                && next.membership.hasJoined()
                && next.msSince(one) <= START_MS;
    }

    /** Returns the node's first ring if it has started just before this one, otherwise {@code null}. */
    private static Observation start(final Observation one) {
        Observation before = one.previous;
        while (before != null && !before.is(Formed.class)) {
            before = before.previous;
        }
        return one.membership.before().equals(RingId.NONE)
                ? one
                : before != null && isBriefStart(before) ? before : null;
    }

    /** Tells a ring from the perspective of the largest group that was running before. */
    private void addArrival(final List<Observation> reports) {
        final Observation main = Collections.max(
                reports,
                Comparator.comparing((final Observation one) -> start(one) == null)
                        .thenComparingInt(one -> one.survivors().size()));
        final HostNames then = namesAt(main);
        final List<Observation> starts =
                reports.stream().map(Timeline::start).filter(Objects::nonNull).toList();
        final List<Integer> others = new ArrayList<>(main.membership.joined());
        others.removeAll(nodes(starts));
        final List<String> clauses = new ArrayList<>();
        if (!starts.isEmpty()) {
            clauses.add(then.of(nodes(starts)) + " started");
        }
        if (!others.isEmpty()) {
            clauses.add(start(main) == null ? then.of(others) + " joined" : "formed a ring with " + then.of(others));
        }
        final List<String> details = new ArrayList<>(List.of(main.ringDetail()));
        final List<Observation> fresh = starts.stream()
                .map(one -> one.previous)
                .filter(one -> one != null
                        && one.is(Start.class)
                        && one.previous == null
                        && one.entry.stamp().dropped() == 0)
                .toList();
        if (!fresh.isEmpty()) {
            details.add("No earlier journal was read on " + then.of(nodes(fresh)) + '.');
        }
        others.addAll(nodes(starts));
        final String quorum = switch (main.quorum.state()) {
            case YES -> main.quorum.was() == VoteState.YES ? "" : "; the ring gained quorum";
            case NO -> "; the ring had no quorum";
            case NONE -> "";
            case UNKNOWN -> "; the ring had not synchronised";
        };
        final String delay = start(main) == null
                        && !OutageEvidence.endsRing(main)
                        && main.quorum.was() != VoteState.NO
                        && main.stoppedMs() > SAME_MS
                ? "; service stopped for " + main.downtime()
                : "";
        events.add(new Dated(
                own(main, reports),
                main.orderMs,
                new Event(
                        main.entry.stamp().ringText(),
                        Instant.ofEpochMilli(main.clockMs),
                        new TreeSet<>(others),
                        HostNames.and(clauses) + quorum + delay + '.',
                        details)));
    }

    /** Splits entries that say the same into the occasions on which they were recorded. */
    private void addOccurrences(final List<Observation> same) {
        final List<Observation> occasion = new ArrayList<>();
        for (final Observation one : same.stream()
                .sorted(Comparator.comparingLong(each -> each.orderMs))
                .toList()) {
            if (!occasion.isEmpty()
                    && (one.orderMs - occasion.getFirst().orderMs > SAME_MS
                            || nodes(occasion).contains(one.node))) {
                addWithinRing(occasion);
                occasion.clear();
            }
            occasion.add(one);
        }
        addWithinRing(occasion);
    }

    private void addWithinRing(final List<Observation> reports) {
        final Observation first = reports.getFirst();
        final HostNames then = namesAt(first);
        final String who = then.of(nodes(reports));
        final String text = first.entry.text();
        final List<String> details = new ArrayList<>();
        final String sentence = switch (first.entry) {
            case Votes _ -> {
                details.add("Ring " + first.entry.stamp().ringText() + ": " + first.votes() + '.');
                yield voteChange(reports, who);
            }
            case Stall _ -> {
                details.addAll(Symptoms.details(reports, then));
                yield stall(reports, then);
            }
            case Reload _ -> who + " reloaded the configuration" + (text.isEmpty() ? "" : " (" + text + ')');
            case Refusal _ -> who + " refused a reload: " + text;
            case Damage _ -> who + " could not read the earlier journal: " + text;
            case Saved _ -> "last entry in the journal of " + who;
            default -> "";
        };
        if (!sentence.isEmpty() && !OutageEvidence.endsRing(first)) {
            final List<Integer> involved = new ArrayList<>(nodes(reports));
            involved.addAll(Symptoms.lagging(reports));
            add(first, reports, event(first, involved, sentence, details));
        }
    }

    /** Explains a stall by the links first, because a failed link also makes healthy nodes miss messages. */
    private String stall(final List<Observation> reports, final HostNames then) {
        final Observation first = reports.getFirst();
        final Optional<String> links = linkFaultsDuring(first, reports).clause(then);
        final List<String> causes = new ArrayList<>(links.stream().toList());
        causes.addAll(Symptoms.ownFaults(reports, then));
        if (causes.isEmpty()) {
            causes.add(Symptoms.lagClause(reports, then).orElse("the token was late"));
        }
        return HostNames.and(causes) + "; members and quorum did not change; service stopped for "
                + Observation.duration(first.stoppedMs())
                + (links.isPresent() ? "" : Symptoms.onLagging(reports, then));
    }

    /** Returns the faults of links in the time for which service had stopped before an entry. */
    private LinkFaults linkFaultsDuring(final Observation end, final List<Observation> reports) {
        final long fromMs = end.orderMs - end.stoppedMs();
        final List<Observation> evidence = new ArrayList<>(reports);
        linkChanges.stream()
                .filter(one -> one.orderMs >= fromMs)
                .filter(one -> LinkFaults.onsetMs(one) <= end.orderMs + LinkFaults.DETECTION_MS)
                .forEach(evidence::add);
        return new LinkFaults(evidence, pausedBetween(fromMs, end.orderMs), Set.of());
    }

    private List<Integer> pausedBetween(final long fromMs, final long toMs) {
        return nodes(select(one -> one.interruption.hasPaused()
                && one.orderMs + LinkFaults.DETECTION_MS >= fromMs
                && one.orderMs - one.stoppedMs() <= toMs));
    }

    /** Adds an event for each occasion on which links failed, and for each on which some of those recovered. */
    private void addLinkChanges() {
        final Set<LinkFaults.Path> faulty = new HashSet<>();
        for (int from = 0, to = 0; from < linkChanges.size(); from = to) {
            long endMs = linkChanges.get(from).orderMs;
            while (to < linkChanges.size() && LinkFaults.onsetMs(linkChanges.get(to)) <= endMs + SAME_MS) {
                endMs = Math.max(endMs, linkChanges.get(to++).orderMs);
            }
            final List<Observation> occasion = linkChanges.subList(from, to);
            final HostNames then = namesAt(occasion.getFirst());
            final LinkFaults faults =
                    new LinkFaults(occasion, pausedBetween(LinkFaults.onsetMs(occasion.getFirst()), endMs), faulty);
            faulty.addAll(faults.faulty());
            faults.firstReport()
                    .ifPresent(first -> addLinkEvent(
                            first,
                            occasion,
                            faults.faulty(),
                            faults.clause(then).orElseThrow() + faults.consequence()));
            final Set<LinkFaults.Path> recovered = recovered(occasion);
            recovered.retainAll(faulty);
            faulty.removeAll(recovered);
            LinkFaults.byLink(recovered)
                    .forEach(same -> addLinkEvent(
                            occasion.getLast(), occasion, same, LinkFaults.describe(same, "recovered", then)));
        }
    }

    /** Returns the links that were up after an occasion, by the last report about each. */
    private static Set<LinkFaults.Path> recovered(final List<Observation> occasion) {
        final Set<LinkFaults.Path> up = new HashSet<>();
        for (final Observation one : occasion) {
            LinkFaults.paths(List.of(one), entry -> entry.links().up()).forEach(path -> up.add(path.undirected()));
            LinkFaults.failedPaths(one).forEach(path -> up.remove(path.undirected()));
        }
        return up;
    }

    private void addLinkEvent(
            final Observation by,
            final List<Observation> occasion,
            final Collection<LinkFaults.Path> paths,
            final String sentence) {
        final Instant at = Instant.ofEpochMilli(by.clockMs - by.entry.links().silentMs());
        final Set<Integer> involved = new TreeSet<>(LinkFaults.ends(paths));
        events.add(new Dated(
                own(by, occasion),
                LinkFaults.onsetMs(by),
                new Event(by.entry.stamp().ringText(), at, involved, sentence + '.', List.of())));
    }

    private static String voteChange(final List<Observation> reports, final String who) {
        final Observation last = Collections.max(reports, Comparator.comparingLong(one -> one.recovery().orderMs));
        final boolean followsReload = reports.stream()
                .anyMatch(one -> one.previous != null
                        && (one.previous.is(Reload.class) || one.previous.is(Refusal.class))
                        && one.msSince(one.previous) < SAME_MS);
        return last.entry.text() + (followsReload ? " after a reload" : "") + "; " + who + ' ' + last.quorumChange()
                + (last.serves() || last.quorum.was() == VoteState.NO
                        ? ""
                        : "; service stopped for " + last.downtime());
    }

    /** Returns the first journal's counterpart of an entry, among the reports of one event. Without one, it returns the entry. */
    private Observation own(final Observation by, final List<Observation> reports) {
        return reports.stream()
                .filter(one -> one.node == all.getFirst().node && one.node != by.node)
                .min(Comparator.comparing(one -> !one.is(by.entry.getClass())))
                .orElse(by);
    }

    private void add(final Observation by, final List<Observation> reports, final Event event) {
        // The last token may be older than the previous ring's entry.
        final boolean followsRing = by.previous != null
                && by.previous.is(Formed.class)
                && by.previous.quorum.state().isKnown();
        events.add(new Dated(
                own(by, reports),
                Math.max(by.orderMs - by.stoppedMs(), followsRing ? by.previous.orderMs + 1 : Long.MIN_VALUE),
                event));
    }

    /** Returns an event that began when service stopped for an entry's node. */
    static Event event(
            final Observation by, final Collection<Integer> nodes, final String sentence, final List<String> details) {
        return new Event(
                by.entry.stamp().ringText(),
                Instant.ofEpochMilli(by.clockMs - by.stoppedMs()),
                new TreeSet<>(nodes),
                sentence + '.',
                details);
    }

    private List<Observation> select(final Predicate<Observation> test) {
        return all.stream().filter(test).toList();
    }

    static List<Integer> nodes(final List<Observation> reports) {
        return reports.stream().map(one -> one.node).toList();
    }

    /** Groups items in the order of their first occurrence. */
    static <K, T> Map<K, List<T>> group(final List<T> items, final Function<T, K> key) {
        return items.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }
}
