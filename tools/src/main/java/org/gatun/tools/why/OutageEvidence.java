package org.gatun.tools.why;

import static org.gatun.engine.journal.JournalField.ANNOUNCED;
import static org.gatun.engine.journal.JournalField.EXITED;
import static org.gatun.engine.journal.JournalField.FAILED_TO_RECEIVE;
import static org.gatun.engine.journal.JournalField.JOINED;
import static org.gatun.engine.journal.JournalField.LAGGING;
import static org.gatun.engine.journal.JournalField.MEMBERS;
import static org.gatun.engine.journal.JournalField.NODE;
import static org.gatun.engine.journal.JournalField.PAUSE;
import static org.gatun.engine.journal.JournalField.QUORUM;
import static org.gatun.engine.journal.JournalField.STOPPED;
import static org.gatun.engine.journal.JournalField.TOKEN;
import static org.gatun.engine.journal.JournalField.WAS;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Kind;
import org.gatun.engine.journal.JournalField;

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
                        select(one -> one.is(Kind.FORMED)), one -> one.ring + one.survivors() + one.quorumChange())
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
        final JournalEntry entry = one.entry;
        return switch (entry.kind()) {
            case FORMED ->
                !entry.left().isEmpty()
                        || entry.has(TOKEN)
                        || !entry.has(JOINED)
                        || (entry.affirms(WAS) && entry.denies(QUORUM));
            case EXIT, CRASH, PEER_EXIT -> true;
            case NOW, SAVED -> entry.has(STOPPED);
            default -> false;
        };
    }

    /**
     * Returns whether this node may have been excluded without noticing: all nodes that left are in its new ring again. A
     * majority that was waiting for one of them has had the token throughout.
     */
    static boolean isReunited(final Observation one) {
        final List<Integer> left = one.entry.left();
        return !left.isEmpty()
                && one.entry.nodes(MEMBERS).containsAll(left)
                && !(one.entry.has(LAGGING) && one.survivors().size() > left.size());
    }

    List<Observation> select(final Predicate<Observation> test) {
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

    static int subject(final Observation one) {
        return one.entry.has(NODE) ? one.entry.nodes(NODE).getFirst() : one.node;
    }

    boolean keptRunning(final int node) {
        return reports.stream()
                .anyMatch(one -> one.survivors().contains(node) && (one.is(Kind.FORMED) || one.entry.has(STOPPED)));
    }

    /** Returns the exits and crashes that are not why a node left. Without a new ring, each is a cause unless the ring stalled. */
    List<Observation> laterExits() {
        final Observation first = first();
        if (sides.isEmpty() && !first.entry.has(STOPPED)) {
            return List.of();
        }
        return select(one -> isExit(one)
                && !(first.entry.left().contains(subject(one))
                        && exitOf(subject(one)).isPresent()));
    }

    private static boolean isExit(final Observation one) {
        return one.is(Kind.EXIT) || one.is(Kind.CRASH);
    }

    private boolean isListed(final int node, final JournalField field) {
        return reports.stream().anyMatch(one -> one.entry.nodes(field).contains(node));
    }

    /** Returns the exit with which a node left. One after the node had lost the token is a consequence. */
    private Optional<Observation> exitOf(final int node) {
        final boolean isCause = isListed(node, ANNOUNCED) || isListed(node, EXITED) || !keptRunning(node);
        return select(one -> isCause && subject(one) == node && (isExit(one) || one.is(Kind.PEER_EXIT))).stream()
                .min(Comparator.comparing(one -> one.entry.kind()));
    }

    /** Returns the best evidence of why a node left. */
    Departure departureOf(final int node) {
        final Optional<Observation> exit = exitOf(node);
        final List<Observation> own = select(one -> subject(one) == node);
        if (exit.isPresent() && !exit.get().is(Kind.CRASH)) {
            return new Departure(Reason.OWN_EXIT, exit.get());
        } else if (isListed(node, ANNOUNCED)) {
            return new Departure(Reason.LEAVE_MESSAGE, null);
        } else if (isListed(node, EXITED)) {
            return new Departure(Reason.EXIT_NOTICE, null);
        } else if (exit.isPresent()) {
            return new Departure(Reason.OWN_EXIT, exit.get());
        } else if (!own.isEmpty()
                && (own.getFirst().entry.has(PAUSE) || own.getFirst().entry.has(FAILED_TO_RECEIVE))) {
            return new Departure(Reason.OWN_FAULT, own.getFirst());
        }
        return new Departure(Symptoms.lagging(reports).contains(node) ? Reason.LAGGING : Reason.UNKNOWN, null);
    }
}
