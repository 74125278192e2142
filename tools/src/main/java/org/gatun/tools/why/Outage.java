package org.gatun.tools.why;

import static org.gatun.engine.service.journal.JournalField.ANNOUNCED;
import static org.gatun.engine.service.journal.JournalField.DEVICE;
import static org.gatun.engine.service.journal.JournalField.DOWN_LINKS;
import static org.gatun.engine.service.journal.JournalField.EXITED;
import static org.gatun.engine.service.journal.JournalField.EXPECTED;
import static org.gatun.engine.service.journal.JournalField.FAILED_TO_RECEIVE;
import static org.gatun.engine.service.journal.JournalField.JOINED;
import static org.gatun.engine.service.journal.JournalField.LAGGING;
import static org.gatun.engine.service.journal.JournalField.MEMBERS;
import static org.gatun.engine.service.journal.JournalField.MISSING;
import static org.gatun.engine.service.journal.JournalField.MISSING_LINKS;
import static org.gatun.engine.service.journal.JournalField.NEEDED;
import static org.gatun.engine.service.journal.JournalField.NODE;
import static org.gatun.engine.service.journal.JournalField.PAUSE;
import static org.gatun.engine.service.journal.JournalField.QUORUM;
import static org.gatun.engine.service.journal.JournalField.STOPPED;
import static org.gatun.engine.service.journal.JournalField.TEXT;
import static org.gatun.engine.service.journal.JournalField.TOKEN;
import static org.gatun.engine.service.journal.JournalField.WAS;

import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.gatun.engine.service.journal.JournalEntry;
import org.gatun.engine.service.journal.JournalEntry.Kind;

/**
 * Explains the end of one ring: what failed, who kept quorum, and how long service stopped. Every member that has a
 * journal reports how the ring ended for it. Of the others, only what those members saw is stated. Not thread-safe.
 */
final class Outage {
    private static final String NOT_RECEIVED = "failed to receive messages";
    private static final Pattern DOWN_LINK = Pattern.compile("(link \\d+) to nodes? (\\d+(?: \\d+)*)");

    private final List<Observation> reports;
    private final HostNames names;
    /** The reports of new rings, grouped by their outcome. The side that fared best is first. */
    private final List<List<Observation>> sides;

    private final Set<Integer> involved = new TreeSet<>(Integer::compareUnsigned);
    private final List<String> details = new ArrayList<>();
    /** The exits and crashes that the first sentence does not mention. */
    private final List<Observation> exits;

    /** Takes the entries of all nodes that {@link #endsRing end} the same ring. */
    Outage(final List<Observation> reports, final HostNames names) {
        this.reports = reports;
        this.names = names;
        exits = new ArrayList<>(select(one -> one.is(Kind.EXIT) || one.is(Kind.CRASH)));
        sides = Timeline.group(
                        select(one -> one.is(Kind.FORMED)), one -> one.ring + one.survivors() + one.quorumChange())
                .values()
                .stream()
                .sorted(Comparator.comparing(
                        List::getFirst,
                        Comparator.comparing(Outage::isReunited)
                                .thenComparing(one -> !one.serves())
                                .thenComparingInt(one -> -one.survivors().size())))
                .toList();
    }

    /** Returns whether an entry says that its ring ended, or stopped working, other than by a mere arrival. */
    static boolean endsRing(final Observation one) {
        final JournalEntry entry = one.entry;
        return switch (entry.kind()) {
            case FORMED ->
                !entry.left().isEmpty()
                        || entry.has(TOKEN)
                        || !entry.has(JOINED)
                        || entry.text(WAS).equals("yes") && entry.denies(QUORUM);
            case EXIT, CRASH, PEER_EXIT -> true;
            case NOW, SAVED -> entry.has(STOPPED);
            default -> false;
        };
    }

    /**
     * Returns whether this node may have been excluded without noticing: all nodes that left are in its new ring again. A
     * majority that was waiting for one of them has had the token throughout.
     */
    private static boolean isReunited(final Observation one) {
        final List<Integer> left = one.entry.left();
        return !left.isEmpty()
                && one.entry.nodes(MEMBERS).containsAll(left)
                && !(one.entry.has(LAGGING) && one.survivors().size() > left.size());
    }

    private List<Observation> select(final Predicate<Observation> test) {
        return reports.stream().filter(test).toList();
    }

    /** Returns the report that dates the outage. */
    Observation first() {
        return sides.isEmpty()
                ? Collections.min(
                        reports,
                        Comparator.comparing((final Observation one) -> !one.entry.has(STOPPED))
                                .thenComparing(Observation::isUndated)
                                .thenComparingLong(one -> one.isUndated() ? one.orderMs : 0)
                                .thenComparing(one -> !one.recovery().serves())
                                .thenComparingLong(one ->
                                        one.recovery().serves() ? one.recovery().orderMs : -one.recovery().orderMs))
                : sides.getFirst().getFirst();
    }

    Timeline.Event explain() {
        final String sentence = sides.isEmpty() ? withoutNewRing() : cause() + "; " + outcome();
        Timeline.group(exits, Outage::exit).forEach((text, same) -> {
            involved.addAll(Timeline.nodes(same));
            details.add("Then " + names.of(Timeline.nodes(same)) + ' ' + text + '.');
        });
        details.addAll(symptoms(reports, names));
        sides.stream()
                .map(List::getFirst)
                .filter(one -> one == first() || !isReunited(one))
                .forEach(one -> details.add(one.ringDetail()));
        return Timeline.event(first(), involved, sentence, details);
    }

    /** Explains a ring after which no node with a journal has formed another. */
    private String withoutNewRing() {
        final Observation first = first();
        involved.addAll(Timeline.nodes(reports));
        if (first.entry.has(STOPPED)) {
            final List<Integer> stalled = Timeline.nodes(select(one -> one.entry.has(STOPPED)));
            final boolean hasRing =
                    first.previous != null && first.previous.is(Kind.FORMED) && !first.previous.entry.has(QUORUM);
            involved.addAll(lagging(reports));
            return (hasRing
                            ? "synchronisation did not finish on " + names.of(stalled)
                            : lagClause(reports, names).orElse("the token stopped reaching " + names.of(stalled)))
                    + "; no new ring "
                    + (first.is(Kind.NOW) ? "has decided on quorum yet" : "decided on quorum there")
                    + "; service stopped for " + first.downtime() + onLagging(reports, names);
        }
        final List<String> clauses = new ArrayList<>();
        Timeline.group(reports, Outage::exit)
                .forEach((text, same) ->
                        clauses.add(names.of(same.stream().map(Outage::subject).toList()) + ' ' + text + period(same)));
        exits.clear();
        final boolean isBack = !first.isUndated() && !first.is(Kind.PEER_EXIT) && first.next != null;
        final List<Integer> others = first.quorateMembers();
        final boolean hadQuorum =
                others.removeAll(reports.stream().map(Outage::subject).toList());
        if (!others.isEmpty()) {
            details.add("No journal shows whether " + names.of(others) + " kept quorum.");
        }
        return HostNames.and(clauses)
                + (hadQuorum && others.isEmpty() ? "; no member was left to keep quorum" : "")
                + (isBack ? downtime(select(one -> one.next != null && !one.isUndated()), true) : "");
    }

    /** Returns the bounds of crashes that no other node has seen, or an empty string for other exits. */
    private static String period(final List<Observation> same) {
        if (!same.getFirst().isUndated()) {
            return "";
        }
        final long fromMs = same.stream().mapToLong(one -> one.writtenMs).min().orElseThrow();
        final Observation last = Collections.max(same, Comparator.comparingLong(one -> one.clockMs));
        return " at an unknown time between " + Timeline.time(Instant.ofEpochMilli(fromMs)) + " and "
                + (last.next == null ? "now" : Timeline.time(Instant.ofEpochMilli(last.clockMs)));
    }

    /** Returns how long service stopped for the side that fared best, and for the worst of the losers if that differs. */
    private String downtime(final List<Observation> losers, final boolean namesBest) {
        final Observation first = first();
        final Set<Integer> best = first.survivors();
        final List<Observation> later = new ArrayList<>();
        for (final Observation one : losers) {
            if (one == first || !first.serves() && one.recovery().ring.equals(first.recovery().ring)) {
                best.addAll(one.survivors());
            } else {
                later.add(one);
            }
        }
        return "; service stopped for " + first.downtime() + (namesBest ? " on " + names.of(best) : "")
                + later.stream()
                        .max(Comparator.comparingLong(one -> one.recovery().orderMs))
                        .map(one -> ", and for " + one.downtime() + " on " + names.of(one.survivors()))
                        .orElse("");
    }

    private static int subject(final Observation one) {
        return one.entry.has(NODE) ? one.entry.nodes(NODE).getFirst() : one.node;
    }

    private static String exit(final Observation one) {
        return one.is(Kind.CRASH)
                ? "stopped without a recorded exit (crash, kill or reset)"
                : "exited (" + one.entry.text(TEXT) + ')';
    }

    private String cause() {
        final Observation first = first();
        final Map<String, List<Integer>> departures = Timeline.group(first.entry.left(), this::departure);
        final List<Integer> lost = departures.remove("");
        final List<String> clauses = new ArrayList<>();
        departures.forEach((text, nodes) -> clauses.add(names.of(nodes) + ' ' + text));
        involved.addAll(first.entry.left());
        if (lost != null || clauses.isEmpty()) {
            clauses.addAll(ownFaults(sides.getFirst(), names));
            sides.getFirst().stream().filter(one -> !ownFault(one).isEmpty()).forEach(one -> involved.add(one.node));
        }
        if (lost != null) {
            final boolean allRan = lost.stream().allMatch(this::keptRunning);
            // If each node was left alone without quorum, none of them is the one that was lost.
            final List<Integer> alone = Timeline.nodes(
                    select(one -> one.entry.denies(QUORUM) && one.survivors().size() == 1));
            final boolean isMutual = alone.contains(first.node) && alone.containsAll(lost) && clauses.isEmpty();
            clauses.add("contact was lost " + (isMutual ? "between " + names.of(alone) : "with " + names.of(lost))
                    + (allRan
                            ? ", which kept running"
                            : clauses.isEmpty() ? " (host, engine or network failure)" : ""));
            final List<Integer> unknown =
                    lost.stream().filter(node -> !keptRunning(node)).toList();
            final boolean allowsTwoQuorums = 2 * first.entry.number(NEEDED) <= first.entry.number(EXPECTED);
            if (!unknown.isEmpty() && first.entry.has(EXPECTED) && (!first.serves() || allowsTwoQuorums)) {
                details.add("No journal shows whether " + names.of(unknown) + " had quorum.");
            }
        } else if (first.entry.left().isEmpty()) {
            if (clauses.isEmpty()) {
                lagClause(reports, names).ifPresent(clauses::add);
            }
            if (reports.stream().anyMatch(one -> one.entry.has(TOKEN))) {
                clauses.add("the token was lost");
            }
            clauses.add(
                    first.entry.has(JOINED)
                            ? names.of(first.entry.nodes(JOINED)) + " joined"
                            : "the same nodes formed a new ring");
        }
        return HostNames.and(clauses);
    }

    private boolean keptRunning(final int node) {
        return reports.stream()
                .anyMatch(one -> one.survivors().contains(node) && (one.is(Kind.FORMED) || one.entry.has(STOPPED)));
    }

    /** Returns the best evidence of why a node left, or an empty string if there is none. */
    private String departure(final int node) {
        final boolean isAnnounced =
                reports.stream().anyMatch(one -> one.entry.nodes(ANNOUNCED).contains(node));
        final boolean hasExited =
                reports.stream().anyMatch(one -> one.entry.nodes(EXITED).contains(node));
        final List<Observation> own = select(one -> subject(one) == node);
        // An exit after the node had lost the token is a consequence.
        final Optional<Observation> exit = own.stream()
                .filter(one -> exits.contains(one) || one.is(Kind.PEER_EXIT))
                .filter(_ -> isAnnounced || hasExited || !keptRunning(node))
                .min(Comparator.comparing(one -> one.entry.kind()));
        exit.ifPresent(_ -> exits.removeAll(own));
        if (exit.isPresent() && !exit.get().is(Kind.CRASH)) {
            return exit(exit.get());
        } else if (isAnnounced) {
            return "left cleanly";
        } else if (hasExited) {
            return "exited without leaving (engine crashed or killed)";
        }
        final String fault = own.isEmpty() ? "" : ownFault(own.getFirst());
        return exit.map(Outage::exit).orElse(fault.isEmpty() && lagging(reports).contains(node) ? NOT_RECEIVED : fault);
    }

    private String outcome() {
        final Observation first = first();
        final Map<String, List<Integer>> quorum = new LinkedHashMap<>();
        final List<Observation> losers = new ArrayList<>();
        for (final List<Observation> side : sides) {
            final Observation one = side.getFirst();
            // Each node has its own connection to the arbiter.
            final Collection<Integer> nodes = one.entry.has(DEVICE) ? Timeline.nodes(side) : one.survivors();
            final boolean wasExcluded = isReunited(one) && one.serves() && (one != first || one.entry.has(MISSING));
            if (!wasExcluded || one == first) {
                quorum.computeIfAbsent(
                                wasExcluded && one.entry.has(EXPECTED)
                                        ? "had quorum when they met again"
                                        : one.quorumChange()
                                                + (one.entry.denies(QUORUM) && one.entry.denies(DEVICE)
                                                        ? " (no vote from the quorum device)"
                                                        : ""),
                                _ -> new ArrayList<>())
                        .addAll(wasExcluded ? one.entry.nodes(MEMBERS) : nodes);
            }
            if (!one.serves() || wasExcluded) {
                involved.addAll(nodes);
                losers.add(one);
            }
        }
        final String who = quorum.entrySet().stream()
                        .map(side -> names.of(side.getValue()) + ' ' + side.getKey())
                        .collect(Collectors.joining(", "))
                + (sides.stream()
                                .map(List::getFirst)
                                .filter(one -> one.entry.text(QUORUM).equals("yes") && !isReunited(one))
                                .anyMatch(one ->
                                        Collections.disjoint(one.entry.nodes(MEMBERS), first.entry.nodes(MEMBERS)))
                        ? " in separate rings"
                        : "");
        if (first.entry.denies(WAS) && !first.serves()) {
            return who + "; service was already stopped";
        }
        return who + downtime(losers, !first.serves() && first.entry.has(MISSING));
    }

    private static String ownFault(final Observation one) {
        return one.entry.has(PAUSE)
                ? "paused for " + Observation.duration(one.entry.number(PAUSE))
                : one.entry.has(FAILED_TO_RECEIVE) ? NOT_RECEIVED + " that the other nodes received" : "";
    }

    /** Returns the members that lacked a message while the token kept rotating. */
    static List<Integer> lagging(final List<Observation> reports) {
        return reports.stream()
                .flatMap(one -> one.entry.nodes(LAGGING).stream())
                .toList();
    }

    /** Returns a clause about the {@link #lagging} members, if there are any. */
    static Optional<String> lagClause(final List<Observation> reports, final HostNames names) {
        final List<Integer> nodes = lagging(reports);
        return nodes.isEmpty() ? Optional.empty() : Optional.of(names.of(nodes) + ' ' + NOT_RECEIVED);
    }

    /**
     * Returns a clause about the links that were found down from both ends, if there are any. One end is no evidence of a
     * network fault, because its peer may have been paused.
     */
    static Optional<String> linkClause(final List<Observation> reports, final HostNames names) {
        record Path(String link, int from, int to) {}
        final Set<Path> down = new HashSet<>();
        for (final Observation one : reports) {
            DOWN_LINK.matcher(one.entry.text(DOWN_LINKS)).results().forEach(found -> {
                for (final String peer : found.group(2).split(" ")) {
                    down.add(new Path(found.group(1), one.node, new BigInteger(peer).intValue()));
                }
            });
        }
        final List<String> clauses = new ArrayList<>();
        down.stream()
                .filter(path -> down.contains(new Path(path.link, path.to, path.from)))
                .collect(Collectors.groupingBy(Path::link, TreeMap::new, Collectors.toList()))
                .forEach((link, paths) -> {
                    final List<Integer> ends = paths.stream().map(Path::from).toList();
                    // A node that is an end of every failed path has lost its own cable or port.
                    final List<Integer> common = ends.stream()
                            .filter(node -> 2 * Collections.frequency(ends, node) == ends.size())
                            .distinct()
                            .toList();
                    clauses.add(link
                            + (common.size() == 1
                                    ? " of " + names.of(common) + " was down"
                                    : " was down between " + names.of(ends)));
                });
        return clauses.isEmpty() ? Optional.empty() : Optional.of(HostNames.and(clauses));
    }

    /** Returns text such as {@code " on beta"} if service is known to have stopped only on {@link #lagging} members. */
    static String onLagging(final List<Observation> reports, final HostNames names) {
        return lagging(reports).isEmpty() ? "" : " on " + names.of(lagging(reports));
    }

    /** Returns a clause for each fault that nodes have found in themselves. */
    static List<String> ownFaults(final List<Observation> reports, final HostNames names) {
        return clauses(reports, names, Outage::ownFault);
    }

    /** Returns sentences about the links, and about pauses before a crash. */
    static List<String> symptoms(final List<Observation> reports, final HostNames names) {
        final List<String> all = ownFaults(
                reports.stream()
                        .filter(one -> !one.is(Kind.FORMED) && !one.is(Kind.STALL))
                        .toList(),
                names);
        // A paused node finds all pings overdue, and the links of a node that has exited are no news.
        all.addAll(clauses(
                reports,
                names,
                one -> one.entry.has(DOWN_LINKS)
                                && !one.entry.has(PAUSE)
                                && (one.entry.has(MISSING) || one.entry.left().isEmpty())
                        ? "found " + one.entry.text(DOWN_LINKS) + " down"
                        : ""));
        all.addAll(clauses(
                reports,
                names,
                one -> one.entry.has(MISSING_LINKS)
                        ? "found dead or lossy links between running nodes: " + one.entry.text(MISSING_LINKS)
                        : ""));
        return all.stream().map(clause -> clause + '.').toList();
    }

    private static List<String> clauses(
            final List<Observation> reports, final HostNames names, final Function<Observation, String> predicate) {
        final List<String> clauses = new ArrayList<>();
        Timeline.group(reports, predicate).forEach((text, same) -> {
            if (!text.isEmpty()) {
                clauses.add(names.of(Timeline.nodes(same)) + ' ' + text);
            }
        });
        return clauses;
    }
}
