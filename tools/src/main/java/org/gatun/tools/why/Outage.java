package org.gatun.tools.why;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.gatun.engine.journal.JournalEntry.Crash;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.Now;
import org.gatun.engine.journal.JournalEntry.PeerExit;
import org.gatun.engine.journal.VoteState;

/**
 * Describes the end of one ring from its {@link OutageEvidence}: what failed, who kept quorum, and how long service stopped.
 * Not thread-safe.
 */
final class Outage {
    private final OutageEvidence evidence;
    private final LinkFaults links;
    private final List<Observation> reports;
    private final List<List<Observation>> sides;
    private final Observation first;
    private final HostNames names;
    private final Set<Integer> involved = new TreeSet<>(Integer::compareUnsigned);
    private final List<String> details = new ArrayList<>();

    Outage(final OutageEvidence evidence, final LinkFaults links, final HostNames names) {
        this.evidence = evidence;
        this.links = links;
        this.names = names;
        reports = evidence.reports;
        sides = evidence.sides;
        first = evidence.first();
    }

    Timeline.Event explain() {
        final String sentence = sides.isEmpty() ? withoutNewRing() : cause() + "; " + outcome();
        Timeline.group(evidence.laterExits(), Outage::exit).forEach((text, same) -> {
            involved.addAll(Timeline.nodes(same));
            details.add("Then " + names.of(Timeline.nodes(same)) + ' ' + text + '.');
        });
        details.addAll(Symptoms.details(reports, names));
        sides.stream()
                .map(List::getFirst)
                .filter(one -> one == first || !OutageEvidence.isReunited(one))
                .forEach(one -> details.add(one.ringDetail()));
        return Timeline.event(first, involved, sentence, details);
    }

    /** Explains a ring after which no node with a journal has formed another. */
    private String withoutNewRing() {
        involved.addAll(Timeline.nodes(reports));
        if (first.interruption.hasStopped()) {
            final List<Integer> stalled = Timeline.nodes(evidence.select(one -> one.interruption.hasStopped()));
            final boolean hasRing = first.previous != null
                    && first.previous.is(Formed.class)
                    && !first.previous.quorum.state().isKnown();
            involved.addAll(Symptoms.lagging(reports));
            return (hasRing
                            ? "synchronisation did not finish on " + names.of(stalled)
                            : Symptoms.lagClause(reports, names)
                                    .orElse("the token stopped reaching " + names.of(stalled)))
                    + "; no new ring "
                    + (first.is(Now.class) ? "has decided on quorum yet" : "decided on quorum there")
                    + "; service stopped for " + first.downtime() + Symptoms.onLagging(reports, names);
        }
        final List<String> clauses = new ArrayList<>();
        Timeline.group(reports, Outage::exit)
                .forEach((text, same) -> clauses.add(
                        names.of(same.stream().map(OutageEvidence::subject).toList()) + ' ' + text + period(same)));
        final boolean isBack = !first.isUndated() && !first.is(PeerExit.class) && first.next != null;
        final List<Integer> others = first.quorateMembers();
        final boolean hadQuorum =
                others.removeAll(reports.stream().map(OutageEvidence::subject).toList());
        if (!others.isEmpty()) {
            details.add("No journal shows whether " + names.of(others) + " kept quorum.");
        }
        return HostNames.and(clauses)
                + (hadQuorum && others.isEmpty() ? "; no member was left to keep quorum" : "")
                + (isBack
                        ? downtime(evidence.select(one -> one.next != null && !one.isUndated()), /* namesBest= */ true)
                        : "");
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
        final Set<Integer> best = first.survivors();
        final List<Observation> later = new ArrayList<>();
        for (final Observation one : losers) {
            if (one == first || (!first.serves() && one.recovery().ring.equals(first.recovery().ring))) {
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

    private static String exit(final Observation one) {
        return one.is(Crash.class)
                ? "stopped without a recorded exit (crash, kill or reset)"
                : "exited (" + one.entry.text() + ')';
    }

    private String cause() {
        final Map<String, List<Integer>> departures = Timeline.group(first.membership.left(), this::departure);
        final List<Integer> lost = departures.remove("");
        final List<String> clauses = new ArrayList<>();
        departures.forEach((text, nodes) -> clauses.add(names.of(nodes) + ' ' + text));
        involved.addAll(first.membership.left());
        if (lost != null || clauses.isEmpty()) {
            clauses.addAll(Symptoms.ownFaults(sides.getFirst(), names));
            sides.getFirst().stream()
                    .filter(one -> !Symptoms.ownFault(one).isEmpty())
                    .forEach(one -> involved.add(one.node));
        }
        if (lost != null) {
            final boolean allRan = lost.stream().allMatch(evidence::keptRunning);
            // If each node was left alone without quorum, none of them is the one that was lost.
            final List<Integer> alone = Timeline.nodes(evidence.select(
                    one -> one.quorum.state() == VoteState.NO && one.survivors().size() == 1));
            final boolean isMutual = alone.contains(first.node) && alone.containsAll(lost) && clauses.isEmpty();
            clauses.add("contact was lost " + (isMutual ? "between " + names.of(alone) : "with " + names.of(lost))
                    + (allRan
                            ? ", which kept running"
                            : clauses.isEmpty() ? " (host, engine or network failure)" : ""));
            final List<Integer> unknown =
                    lost.stream().filter(node -> !evidence.keptRunning(node)).toList();
            final boolean allowsTwoQuorums = 2 * first.quorum.needed() <= first.quorum.expected();
            if (!unknown.isEmpty() && first.quorum.expected() != 0 && (!first.serves() || allowsTwoQuorums)) {
                details.add("No journal shows whether " + names.of(unknown) + " had quorum.");
            }
        } else if (first.membership.left().isEmpty()) {
            links.clause(names).ifPresent(clauses::addFirst);
            if (clauses.isEmpty()) {
                Symptoms.lagClause(reports, names).ifPresent(clauses::add);
            }
            if (reports.stream().anyMatch(one -> one.interruption.hasLostToken())) {
                clauses.add("the token was lost");
            }
            clauses.add(
                    first.membership.hasJoined()
                            ? names.of(first.membership.joined()) + " joined"
                            : "the same nodes formed a new ring");
        }
        return HostNames.and(clauses);
    }

    /** Returns why a node left, or an empty string if that is not known. */
    private String departure(final int node) {
        final OutageEvidence.Departure departure = evidence.departureOf(node);
        return switch (departure.reason()) {
            case OWN_EXIT -> exit(departure.report());
            case LEAVE_MESSAGE -> "left cleanly";
            case EXIT_NOTICE -> "exited without leaving (engine crashed or killed)";
            case OWN_FAULT -> Symptoms.ownFault(departure.report());
            case LAGGING -> Symptoms.NOT_RECEIVED;
            case UNKNOWN -> "";
        };
    }

    private String outcome() {
        final Map<String, List<Integer>> quorum = new LinkedHashMap<>();
        final List<Observation> losers = new ArrayList<>();
        for (final List<Observation> side : sides) {
            final Observation one = side.getFirst();
            // Each node has its own connection to the arbiter.
            final Collection<Integer> nodes = one.quorum.device().isKnown() ? Timeline.nodes(side) : one.survivors();
            final boolean wasExcluded =
                    OutageEvidence.isReunited(one) && one.serves() && (one != first || one.membership.hasMissing());
            if (!wasExcluded || one == first) {
                quorum.computeIfAbsent(
                                wasExcluded && one.quorum.expected() != 0
                                        ? "had quorum when they met again"
                                        : one.quorumChange()
                                                + (one.quorum.state() == VoteState.NO
                                                                && one.quorum.device() == VoteState.NO
                                                        ? " (no vote from the quorum device)"
                                                        : ""),
                                _ -> new ArrayList<>())
                        .addAll(wasExcluded ? one.membership.members() : nodes);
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
                                .filter(one -> one.quorum.state() == VoteState.YES && !OutageEvidence.isReunited(one))
                                .anyMatch(one ->
                                        Collections.disjoint(one.membership.members(), first.membership.members()))
                        ? " in separate rings"
                        : "");
        if (first.quorum.was() == VoteState.NO && !first.serves()) {
            return who + "; service was already stopped";
        }
        return who + downtime(losers, !first.serves() && first.membership.hasMissing());
    }
}
