package org.gatun.sim.evs;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks failure atomicity: all processes that move directly from one configuration to the same next one must have
 * delivered the same messages in the first.
 */
final class FailureAtomicityCheck {
    /** The pseudo-configuration that a settled process moves to. */
    static final int SETTLED = -2;

    private final TraceIndex history;
    private final CheckReport report;
    private final Map<Long, Step> steps = new HashMap<>();

    /**
     * The first process seen making a transition: its event range in the old configuration, and the hash and count of
     * its deliveries.
     */
    private record Step(int process, int from, int to, long set, int count) {}

    FailureAtomicityCheck(final TraceIndex history, final CheckReport report) {
        this.history = history;
        this.report = report;
    }

    /**
     * Records a process's transition and compares it with the first such transition.
     *
     * @param fromEvent its first event in the old configuration
     * @param toEvent the event after its last one there
     * @param set an order-independent hash of its deliveries there
     */
    void transition(
            final int left,
            final int entered,
            final int process,
            final int fromEvent,
            final int toEvent,
            final long set,
            final int count) {
        final EvsProperty property = entered == SETTLED ? EvsProperty.RELIABLE : EvsProperty.FAILURE_ATOMICITY;
        final Step transition = new Step(process, fromEvent, toEvent, set, count);
        final Step before = steps.putIfAbsent((long) left << 32 | entered & 0xffff_ffffL, transition);
        if (before != null) {
            report.exercised(property);
            if (before.set != set || before.count != count) {
                mismatch(property, before, transition);
            }
        }
    }

    private void mismatch(final EvsProperty property, final Step one, final Step other) {
        final EventRef missing = firstMissing(one, other);
        final EventRef delivery = missing == null ? firstMissing(other, one) : missing;
        final Step without = missing == null ? one : other;
        if (delivery != null) {
            report.broken(
                    property,
                    "delivered by only one of two processes that install the same next configuration",
                    delivery,
                    history.event(
                            without.process, Math.min(without.to, history.processes[without.process].size() - 1)));
        }
    }

    /** Returns the first delivery in one range that is missing from the other, or null. */
    private EventRef firstMissing(final Step one, final Step other) {
        for (int event = one.from; event < one.to; event++) {
            if (history.processes[one.process].kind(event) == EventKind.DLV) {
                final int at = history.deliveredAt[other.process][history.messageOf[one.process][event]];
                if (at < other.from || at >= other.to) {
                    return history.event(one.process, event);
                }
            }
        }
        return null;
    }
}
