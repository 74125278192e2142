package org.gatun.tools.why;

import java.time.Instant;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.gatun.engine.service.journal.DepartureCause;
import org.gatun.engine.service.journal.RingChange;
import org.gatun.engine.totem.RingId;

/**
 * Merges the membership histories of several nodes into one timeline. Changes are ordered by ring id, not by clock,
 * because a new ring has a higher sequence number than any ring known to its members. Every member of a ring reports
 * how it ended, whichever ring it joined next. Not thread-safe.
 */
public final class MembershipTimeline {
    private static final Comparator<RingId> ORDER = (one, other) -> one.sequence() == other.sequence()
            ? Integer.compareUnsigned(one.representative(), other.representative())
            : Long.compareUnsigned(one.sequence(), other.sequence());
    private static final long MS_PER_S = 1000;
    /**
     * Maximum lifetime, in milliseconds, of the single-node ring that a node forms at startup before it finds the
     * others.
     */
    private static final long START_MS = 30 * MS_PER_S;

    /**
     * A human-readable explanation of one membership change.
     *
     * @param at when the new ring was installed or a node made its last record, by the clock of one member
     * @param involvedNodes the nodes that joined, left or contributed to the change
     * @param text the explanation, in complete sentences
     */
    public record Entry(RingId ring, Instant at, Set<Integer> involvedNodes, String text) {}

    private record Report(int node, RingChange change) {
        boolean isFrom(final RingId ring) {
            return change.before().equals(ring);
        }

        /** Returns the number of nodes that moved together from the reporting node's previous ring. */
        int carriedOverCount() {
            return change.members().size() - change.joined().size();
        }
    }

    private final TreeMap<RingId, List<Report>> rings = new TreeMap<>(ORDER);
    private final Map<RingId, List<Report>> ends = new HashMap<>();
    private final Map<RingId, List<Entry>> crashes = new HashMap<>();
    private final Set<Integer> seen = new HashSet<>();

    private MembershipTimeline(final Map<Integer, List<RingChange>> changes) {
        changes.forEach((node, list) -> withoutStarts(list).forEach(change -> {
            final Report report = new Report(node, change);
            if (change.ring().equals(RingId.NONE)) {
                rings.computeIfAbsent(change.before(), ring -> new ArrayList<>());
                crashes.computeIfAbsent(change.before(), ring -> new ArrayList<>())
                        .add(describeCrash(report));
            } else {
                rings.computeIfAbsent(change.ring(), ring -> new ArrayList<>()).add(report);
                ends.computeIfAbsent(change.before(), ring -> new ArrayList<>()).add(report);
            }
        }));
        ends.remove(RingId.NONE);
    }

    /**
     * Removes each short-lived initial single-node ring from a node's history, so that the node appears to start in its
     * second ring.
     */
    private static List<RingChange> withoutStarts(final List<RingChange> changes) {
        final List<RingChange> rest = new ArrayList<>();
        for (final RingChange next : changes) {
            final RingChange first = rest.isEmpty() ? next : rest.getLast();
            if (first.before().equals(RingId.NONE)
                    && first.members().size() == 1
                    && next.before().equals(first.ring())
                    && next.members().size() > 1
                    && next.atMs() - first.atMs() <= START_MS) {
                rest.set(rest.size() - 1, next.asStart());
            } else {
                rest.add(next);
            }
        }
        return rest;
    }

    /**
     * Returns the timeline, oldest change first.
     *
     * @param changes the recorded history of each node
     */
    public static List<Entry> of(final Map<Integer, List<RingChange>> changes) {
        final Map<Integer, List<RingChange>> older = new LinkedHashMap<>();
        final Map<Integer, List<RingChange>> newer = new LinkedHashMap<>();
        changes.forEach((node, list) -> {
            final int split = renumberedAt(list);
            older.put(node, list.subList(0, split));
            newer.put(node, list.subList(split, list.size()));
        });
        if (!newer.equals(changes)) {
            return Stream.concat(of(older).stream(), of(newer).stream()).toList();
        }
        final MembershipTimeline timeline = new MembershipTimeline(changes);
        final List<Entry> entries = new ArrayList<>();
        timeline.rings.forEach((ring, reports) -> {
            if (!reports.isEmpty()) {
                entries.add(timeline.describeRing(reports));
            }
            entries.addAll(timeline.crashes.getOrDefault(ring, List.of()));
        });
        return List.copyOf(entries);
    }

    /** Returns the index of the first start after which the cluster reused ring numbers, or 0 if it never did. */
    private static int renumberedAt(final List<RingChange> changes) {
        int start = 0;
        long highest = 0;
        for (int i = 0; i < changes.size(); i++) {
            final RingChange change = changes.get(i);
            start = change.before().equals(RingId.NONE) ? i : start;
            if (change.members().size() > 1 && change.ring().sequence() <= highest) {
                return start;
            }
            highest = Math.max(highest, change.ring().sequence());
        }
        return 0;
    }

    /** Describes the last record of an engine that stopped without leaving. */
    private static Entry describeCrash(final Report report) {
        final RingChange last = report.change();
        final List<String> facts = observations(last, Map.of());
        if (ownFault(last) != null) {
            facts.addFirst(ownFault(last));
        }
        final String text = NodeIdFormat.named(List.of(report.node())) + ' ' + String.join(", ", facts)
                + (facts.isEmpty() ? "" : ", and ") + "later stopped without leaving (crash, kill or reset).";
        return new Entry(last.before(), Instant.ofEpochMilli(last.atMs() - last.tookMs()), Set.of(report.node()), text);
    }

    /** Describes one ring from the perspective of the largest group that came from the same previous ring. */
    private Entry describeRing(final List<Report> reports) {
        final Report main = Collections.max(reports, Comparator.comparingInt(Report::carriedOverCount));
        final RingChange change = main.change();
        final List<Report> peers = reports.stream()
                .filter(report -> report.isFrom(change.before()))
                .toList();
        final Map<Integer, DepartureCause> left = departures(peers);
        final Set<Integer> involvedNodes = nodes(change.joined());
        involvedNodes.addAll(left.keySet());
        final Set<Integer> restarted = nodes(change.joined());
        restarted.retainAll(left.keySet());
        left.keySet().removeAll(restarted);
        final List<String> clauses = new ArrayList<>();
        addClause(clauses, restarted, "rejoined from another ring", "rejoined from another ring");
        describeDepartures(clauses, change, left);
        describeArrivals(clauses, reports, change, restarted);
        final StringBuilder text = new StringBuilder(
                        clauses.isEmpty() ? "the same nodes formed a new ring" : String.join(" and ", clauses))
                .append('.');
        causes(change, peers, left, involvedNodes)
                .forEach(
                        (cause, nodes) -> text.append(" " + capitalize(NodeIdFormat.named(nodes)) + " " + cause + "."));
        text.append(" Members now ").append(NodeIdFormat.ids(change.members()));
        if (!change.before().equals(RingId.NONE)) {
            final long ms = peers.stream()
                    .mapToLong(peer -> peer.change().tokenMs() + peer.change().tookMs())
                    .max()
                    .orElseThrow();
            text.append(", after ").append(duration(ms));
        }
        seen.addAll(change.members());
        return new Entry(
                change.ring(),
                Instant.ofEpochMilli(change.atMs()),
                involvedNodes,
                text.append('.').toString());
    }

    /** Returns the nodes that left, each with the most specific reason that any peer reported. */
    private static Map<Integer, DepartureCause> departures(final List<Report> peers) {
        final Map<Integer, DepartureCause> left = new TreeMap<>(Integer::compareUnsigned);
        peers.forEach(peer -> peer.change()
                .left()
                .forEach((departure, nodes) -> nodes.forEach(
                        node -> left.merge(node, departure, (one, other) -> one.compareTo(other) < 0 ? one : other))));
        return left;
    }

    private void describeDepartures(
            final List<String> clauses, final RingChange change, final Map<Integer, DepartureCause> left) {
        final Set<Integer> stopped = nodes(List.of());
        final Set<Integer> lost = nodes(List.of());
        final Set<Integer> partitioned = nodes(List.of());
        left.forEach((node, departure) -> (departure == DepartureCause.ANNOUNCED
                        ? stopped
                        : formedAnother(node, change) ? partitioned : lost)
                .add(node));
        addClause(clauses, stopped, "left cleanly", "left cleanly");
        addClause(clauses, lost, "was lost", "were lost");
        if (!partitioned.isEmpty()) {
            final Set<Integer> here = nodes(change.members());
            here.removeAll(change.joined());
            clauses.add(NodeIdFormat.named(here) + " formed a ring without " + NodeIdFormat.named(partitioned));
        }
    }

    /** Returns true if a node moved from the old ring to one that has no member in common with the given change. */
    private boolean formedAnother(final int node, final RingChange change) {
        return ends.getOrDefault(change.before(), List.of()).stream()
                .anyMatch(report -> report.change().members().contains(node)
                        && !report.change().joined().contains(node)
                        && Collections.disjoint(report.change().members(), change.members()));
    }

    private void describeArrivals(
            final List<String> clauses,
            final List<Report> reports,
            final RingChange change,
            final Set<Integer> restarted) {
        final Set<Integer> started = nodes(List.of());
        final Set<Integer> back = nodes(List.of());
        final Set<Integer> others = nodes(change.joined());
        others.removeAll(restarted);
        for (final Report report : reports) {
            if (others.remove(report.node())) {
                (report.isFrom(RingId.NONE) ? started : back).add(report.node());
            }
        }
        addClause(clauses, started, "started", "started");
        if (change.before().equals(RingId.NONE)) {
            // No record shows whether these nodes also started at that time.
            if (!others.isEmpty()) {
                clauses.add("formed a ring with " + NodeIdFormat.named(others));
            }
        } else {
            others.stream().filter(seen::contains).forEach(back::add);
            others.removeAll(back);
            addClause(clauses, back, "rejoined", "rejoined");
            addClause(clauses, others, "joined", "joined");
        }
    }

    /**
     * Returns the reported causes of the old ring's end, each with the nodes that reported it. Nodes that had a fault
     * themselves are added to the involved nodes.
     */
    private Map<String, Set<Integer>> causes(
            final RingChange change,
            final List<Report> peers,
            final Map<Integer, DepartureCause> left,
            final Set<Integer> involvedNodes) {
        final Map<String, Set<Integer>> causes = new LinkedHashMap<>();
        for (final Report report : ends.getOrDefault(change.before(), List.of())) {
            final String fault = ownFault(report.change());
            if (fault != null && (peers.contains(report) || left.containsKey(report.node()))) {
                causes.computeIfAbsent(fault, text -> nodes(List.of())).add(report.node());
                involvedNodes.add(report.node());
            }
        }
        for (final Report peer : peers) {
            if (ownFault(peer.change()) == null) {
                observations(peer.change(), left)
                        .forEach(text -> causes.computeIfAbsent(text, key -> nodes(List.of()))
                                .add(peer.node()));
            }
        }
        return causes;
    }

    private static String ownFault(final RingChange change) {
        return change.pauseMs() > 0
                ? "paused for " + duration(change.pauseMs())
                : change.failedToReceive() ? "failed to receive messages that the other nodes received" : null;
    }

    private static List<String> observations(final RingChange change, final Map<Integer, DepartureCause> left) {
        final List<String> texts = new ArrayList<>();
        final String noToken = "received no token for " + duration(change.tokenMs());
        change.left().forEach((departure, nodes) -> {
            final Set<Integer> gone = nodes(nodes);
            gone.retainAll(left.keySet());
            if (!gone.isEmpty()) {
                switch (departure) {
                    case EXITED -> texts.add("received the exit notice of " + NodeIdFormat.named(gone));
                    case MISSING -> {
                        if (change.tokenMs() > 0) {
                            texts.add(noToken + ", and then no consensus from " + NodeIdFormat.named(gone));
                        } else if (gone.stream().anyMatch(node -> left.get(node) == DepartureCause.MISSING)) {
                            // Another member started the membership change, and no node reported a more specific
                            // reason.
                            texts.add("received no consensus from " + NodeIdFormat.named(gone));
                        }
                    }
                    case ANNOUNCED -> {
                        // A graceful leave needs no explanation.
                    }
                }
            }
        });
        if (!change.missingLinks().isEmpty()) {
            texts.add("found dead or lossy links between running nodes: " + change.missingLinks());
        }
        if (texts.isEmpty() && change.tokenMs() > 0) {
            texts.add(noToken);
        }
        if (!change.downLinks().isEmpty()) {
            texts.add("found " + change.downLinks() + " down");
        }
        return texts;
    }

    private static void addClause(
            final List<String> clauses, final Set<Integer> nodes, final String one, final String more) {
        if (!nodes.isEmpty()) {
            clauses.add(NodeIdFormat.named(nodes) + ' ' + (nodes.size() == 1 ? one : more));
        }
    }

    private static Set<Integer> nodes(final Collection<Integer> nodes) {
        final Set<Integer> set = new TreeSet<>(Integer::compareUnsigned);
        set.addAll(nodes);
        return set;
    }

    private static String duration(final long ms) {
        return ms < MS_PER_S ? ms + " ms" : String.format(Locale.ROOT, "%.1f s", ms / (double) MS_PER_S);
    }

    private static String capitalize(final String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }
}
