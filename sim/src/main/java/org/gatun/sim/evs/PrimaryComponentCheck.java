package org.gatun.sim.evs;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks primary components, the regular configurations that a member reports as quorate. Disjoint ones must be
 * ordered, and consecutive ones must share a member.
 */
final class PrimaryComponentCheck {
    private PrimaryComponentCheck() {}

    /** Runs the check on the graph from {@link OrderCheck#checkRing}, which must have no cycle. */
    static void run(final TraceIndex index, final CheckReport report, final PrecedenceGraph graph) {
        final Map<Object, TraceEvent> firstReports = new HashMap<>();
        index.forEach(EventKind.QUORUM, event -> {
            if (event.quorate) {
                firstReports.putIfAbsent(event.configuration, event);
            }
        });
        final List<TraceEvent> primaries =
                graph.instants().map(firstReports::get).filter(Objects::nonNull).toList();
        for (int later = 1; later < primaries.size(); later++) {
            final TraceEvent here = primaries.get(later);
            report.exercised(EvsProperty.PRIMARY_UNIQUE);
            report.exercised(EvsProperty.PRIMARY_CONTINUOUS);
            for (int earlier = later - 1; earlier >= 0; earlier--) {
                final TraceEvent there = primaries.get(earlier);
                if (!Collections.disjoint(there.configuration.members(), here.configuration.members())) {
                    continue;
                }
                if (!graph.precedes(there.configuration, here.configuration)) {
                    report.broken(EvsProperty.PRIMARY_UNIQUE, "two primary components at once", there, here);
                } else if (earlier == later - 1) {
                    report.broken(
                            EvsProperty.PRIMARY_CONTINUOUS,
                            "no member in common with the previous primary component",
                            there,
                            here);
                }
            }
        }
    }
}
