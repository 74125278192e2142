package org.gatun.sim.evs;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The events of one ring process or client, as a check sees them. */
final class ProcessHistory {
    final TraceIndex index;
    /** The position in {@link TraceIndex#processes}. */
    final int number;

    final ProcessId id;
    final ProcessTrace trace;
    final List<TraceEvent> events;
    final Set<EventKind> kinds = EnumSet.noneOf(EventKind.class);
    /** The first installation of each configuration. */
    final Map<Configuration, TraceEvent> installations = new HashMap<>();
    /** The regular configurations in or immediately after which the process failed. */
    final Set<Configuration> failedIn = new HashSet<>();
    /** The final configuration, or {@code null} if the process has failed. */
    Configuration last;

    ProcessHistory(final TraceIndex index, final int number, final ProcessTrace trace) {
        this.index = index;
        this.number = number;
        this.trace = trace;
        id = trace.id;
        events = trace.events;
    }

    /** Returns the last event that has one of the kinds, or {@code null}. */
    TraceEvent lastOf(final EventKind... wanted) {
        final List<EventKind> list = List.of(wanted);
        return events.reversed().stream()
                .filter(event -> list.contains(event.kind))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether a ring process has failed or settled since its last configuration change. */
    boolean isAtRest() {
        final TraceEvent event = lastOf(EventKind.CONF, EventKind.SETTLED, EventKind.FAIL);
        return event == null ? events.isEmpty() : event.kind != EventKind.CONF;
    }

    /** Returns whether a client has joined, and has not since left, exited or failed with its node. */
    boolean isJoined() {
        final TraceEvent event = lastOf(EventKind.JOIN, EventKind.LEAVE, EventKind.END, EventKind.FAIL);
        return event != null && event.kind == EventKind.JOIN;
    }
}
