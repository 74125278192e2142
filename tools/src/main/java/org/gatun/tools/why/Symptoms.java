package org.gatun.tools.why;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.Stall;

/** Describes what nodes noticed while service was stopped, with or without a new ring. Stateless. */
final class Symptoms {
    static final String NOT_RECEIVED = "failed to receive messages";

    private Symptoms() {}

    /** Returns the fault that a node has found in itself, or an empty string. */
    static String ownFault(final Observation one) {
        return one.interruption.hasPaused()
                ? "paused for " + Observation.duration(one.interruption.pauseMs())
                : one.interruption.failedToReceive() ? NOT_RECEIVED + " that the other nodes received" : "";
    }

    /** Returns the members that lacked a message while the token kept rotating, by the reports of other nodes. */
    static List<Integer> lagging(final List<Observation> reports) {
        return reports.stream()
                .filter(one -> one.interruption.lagging() != 0 && one.interruption.lagging() != one.node)
                .map(one -> one.interruption.lagging())
                .toList();
    }

    /** Returns a clause about the {@link #lagging} members, if there are any. */
    static Optional<String> lagClause(final List<Observation> reports, final HostNames names) {
        final List<Integer> nodes = lagging(reports);
        return nodes.isEmpty() ? Optional.empty() : Optional.of(names.of(nodes) + ' ' + NOT_RECEIVED);
    }

    /** Returns text such as {@code " on beta"} if service is known to have stopped only on {@link #lagging} members. */
    static String onLagging(final List<Observation> reports, final HostNames names) {
        return lagging(reports).isEmpty() ? "" : " on " + names.of(lagging(reports));
    }

    /** Returns a clause for each fault that nodes have found in themselves. */
    static List<String> ownFaults(final List<Observation> reports, final HostNames names) {
        return clauses(reports, names, Symptoms::ownFault);
    }

    /** Returns sentences about the links, and about pauses before a crash. */
    static List<String> details(final List<Observation> reports, final HostNames names) {
        final List<String> all = ownFaults(
                reports.stream()
                        .filter(one -> !one.is(Formed.class) && !one.is(Stall.class))
                        .toList(),
                names);
        // A paused node finds all pings overdue, and the links of a node that has exited are no news.
        all.addAll(clauses(
                reports,
                names,
                one -> !one.entry.downLinks().isEmpty()
                                && !one.interruption.hasPaused()
                                && (one.membership.hasMissing()
                                        || one.membership.left().isEmpty())
                        ? "found " + describe(one.entry.downLinks()) + " down"
                        : ""));
        all.addAll(clauses(
                reports,
                names,
                one -> !one.interruption.missingLinks().isEmpty()
                        ? "found dead or lossy links between running nodes: " + one.interruption.missingLinks()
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

    /** Returns text such as {@code link 0 to nodes 2 3 and link 1 to node 3}. */
    private static String describe(final List<KnetLink> links) {
        return new TreeMap<>(Timeline.group(links, KnetLink::link))
                .entrySet().stream()
                        .map(same -> "link " + same.getKey() + " to "
                                + NodeIdFormat.named(same.getValue().stream()
                                        .map(KnetLink::nodeId)
                                        .toList()))
                        .collect(Collectors.joining(" and "));
    }
}
