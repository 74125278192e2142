package org.gatun.tools.why;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.gatun.engine.journal.JournalEntry.Crash;
import org.gatun.engine.journal.JournalEntry.Exit;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.Now;
import org.gatun.engine.journal.JournalEntry.PeerExit;
import org.gatun.engine.journal.JournalEntry.Saved;
import org.gatun.engine.journal.MembershipChange;

/**
 * Decides what ended one ring. Every member that has a journal reports how the ring ended for it. Of the others, only what
 * those members saw is known. Immutable.
 */
final class OutageEvidence {
    /** The kinds of evidence of why a node left. */
    enum Reason {
        /** A journal has the node's exit or crash. */
        OWN_EXIT,
        LEAVE_MESSAGE,
        EXIT_NOTICE,
        /** The node found that it had paused, or failed to receive. */
        OWN_FAULT,
        /** Other nodes saw it lack a message. */
        LAGGING,
        UNKNOWN
    }

    /** Why a node left. The report is {@code null} unless the reason is the node's own exit or fault. */
    record Departure(Reason reason, Observation report) {}

    final List<Observation> reports;
    /** The reports of new rings, grouped by their outcome. The side that fared best is first. */
    final List<List<Observation>> sides;

    /** Takes the entries of all nodes that {@link #endsRing end} the same ring. */
    OutageEvidence(final List<Observation> reports) {
        this.reports = reports;
        sides = Timeline.group(
                        select(one -> one.is(Formed.class)),
                        one -> List.of(one.ring, one.survivors(), one.quorumChange()))
                .values()
                .stream()
                .sorted(Comparator.comparing(
                        List::getFirst,
                        Comparator.comparing(OutageEvidence::isReunited)
                                .thenComparing(one -> !one.serves())
                                .thenComparingInt(one -> -one.survivors().size())))
                .toList();
    }

    /** Returns whether an entry says that its ring ended, or stopped working, other than by a mere arrival. */
    static boolean endsRing(final Observation one) {
        return switch (one.entry) {
            case Formed _ ->
                !one.membership.left().isEmpty()
                        || one.interruption.hasLostToken()
                        || !one.membership.hasJoined()
                        || one.quorum.isLoss();
            case Exit _, Crash _, PeerExit _ -> true;
            case Now _, Saved _ -> one.interruption.hasStopped();
            default -> false;
        };
    }

    /**
     * Returns whether this node may have been excluded without noticing: all nodes that left are in its new ring again. A
     * majority that was waiting for one of them has had the token throughout.
     */
    static boolean isReunited(final Observation one) {
        final List<Integer> left = one.membership.left();
        return !left.isEmpty()
                && one.membership.members().containsAll(left)
                && !(one.interruption.lagging() != 0 && one.survivors().size() > left.size());
    }

    List<Observation> select(final Predicate<Observation> test) {
        return reports.stream().filter(test).toList();
    }

    /** Returns the report that dates the outage. */
    Observation first() {
        return sides.isEmpty()
                ? Collections.min(
                        reports,
                        Comparator.comparing((final Observation one) -> !one.interruption.hasStopped())
                                .thenComparing(Observation::isUndated)
                                .thenComparingLong(one -> one.isUndated() ? one.orderMs : 0)
                                .thenComparing(one -> !one.recovery().serves())
                                .thenComparingLong(one ->
                                        one.recovery().serves() ? one.recovery().orderMs : -one.recovery().orderMs))
                : sides.getFirst().getFirst();
    }

    static int subject(final Observation one) {
        return one.entry.node().orElse(one.node);
    }

    boolean keptRunning(final int node) {
        return reports.stream()
                .anyMatch(one ->
                        one.survivors().contains(node) && (one.is(Formed.class) || one.interruption.hasStopped()));
    }

    /** Returns the exits and crashes that are not why a node left. Without a new ring, each is a cause unless the ring stalled. */
    List<Observation> laterExits() {
        final Observation first = first();
        if (sides.isEmpty() && !first.interruption.hasStopped()) {
            return List.of();
        }
        return select(one -> isExit(one)
                && !(first.membership.left().contains(subject(one))
                        && exitOf(subject(one)).isPresent()));
    }

    private static boolean isExit(final Observation one) {
        return one.is(Exit.class) || one.is(Crash.class);
    }

    private boolean isListed(final int node, final Function<MembershipChange, List<Integer>> list) {
        return reports.stream().anyMatch(one -> list.apply(one.membership).contains(node));
    }

    /** Returns the exit with which a node left. One after the node had lost the token is a consequence. */
    private Optional<Observation> exitOf(final int node) {
        final boolean isCause = isListed(node, MembershipChange::announced)
                || isListed(node, MembershipChange::exited)
                || !keptRunning(node);
        return select(one -> isCause && subject(one) == node && (isExit(one) || one.is(PeerExit.class))).stream()
                .min(Comparator.comparing((final Observation one) -> one.is(Crash.class))
                        .thenComparing(one -> one.is(PeerExit.class)));
    }

    /** Returns the best evidence of why a node left. */
    Departure departureOf(final int node) {
        final Optional<Observation> exit = exitOf(node);
        final List<Observation> own = select(one -> subject(one) == node);
        if (exit.isPresent() && !exit.get().is(Crash.class)) {
            return new Departure(Reason.OWN_EXIT, exit.get());
        } else if (isListed(node, MembershipChange::announced)) {
            return new Departure(Reason.LEAVE_MESSAGE, null);
        } else if (isListed(node, MembershipChange::exited)) {
            return new Departure(Reason.EXIT_NOTICE, null);
        } else if (exit.isPresent()) {
            return new Departure(Reason.OWN_EXIT, exit.get());
        } else if (!own.isEmpty()
                && (own.getFirst().interruption.hasPaused()
                        || own.getFirst().interruption.failedToReceive())) {
            return new Departure(Reason.OWN_FAULT, own.getFirst());
        }
        return new Departure(Symptoms.lagging(reports).contains(node) ? Reason.LAGGING : Reason.UNKNOWN, null);
    }
}
