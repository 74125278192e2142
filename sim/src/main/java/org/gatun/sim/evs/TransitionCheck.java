package org.gatun.sim.evs;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Checks failure atomicity: all processes that move directly from one configuration or view to the same next one must
 * have delivered the same messages in the first.
 */
final class TransitionCheck {
    /** The events of a process between two configurations or views. {@code to} is exclusive. */
    record Step(ProcessHistory process, int from, int to) {
        boolean delivers(final Message message) {
            final TraceEvent delivery = message.deliveryAt(process);
            return delivery != null && delivery.position >= from && delivery.position < to;
        }
    }

    private record Transition(Object left, Object entered) {}

    private final CheckReport report;
    private final String description;
    private final BiPredicate<Step, TraceEvent> mayLack;
    private final Map<Transition, Step> firstSteps = new HashMap<>();

    /**
     * Creates the check.
     *
     * @param mayLack whether a step may lack what another process delivered in the given event
     */
    TransitionCheck(final CheckReport report, final String description, final BiPredicate<Step, TraceEvent> mayLack) {
        this.report = report;
        this.description = description;
        this.mayLack = mayLack;
    }

    /**
     * Compares a step with that of the first process that made the same transition.
     *
     * @param entered the next configuration or view, or {@code null} if the process settled
     */
    void compare(final EvsProperty property, final Object left, final Object entered, final Step step) {
        final Step first = firstSteps.putIfAbsent(new Transition(left, entered), step);
        if (first != null) {
            report.exercised(property);
            if (!reportMissing(property, first, step)) {
                reportMissing(property, step, first);
            }
        }
    }

    /** Reports the first delivery of one step that the other lacks, and returns whether there is one. */
    private boolean reportMissing(final EvsProperty property, final Step one, final Step other) {
        for (final TraceEvent event : one.process.events.subList(one.from, one.to)) {
            if (event.isFirstDelivery() && !other.delivers(event.message) && !mayLack.test(other, event)) {
                final List<TraceEvent> events = other.process.events;
                report.broken(property, description, event, events.get(Math.min(other.to, events.size() - 1)));
                return true;
            }
        }
        return false;
    }
}
