package org.gatun.sim.evs;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An index of a trace's clients, with their messages and views numbered. Shared by the passes over them. */
final class ClientTraceIndex {
    static final int NEVER = -1;

    final Trace trace;
    final ProcessTrace[] clients;
    final MessageTable messages = new MessageTable();
    /** The number of the message or view, by client and event, or {@link #NEVER} for other events. */
    final int[][] nodeOf;
    /** The delivery event by client and message, or {@link #NEVER}. */
    final int[][] deliveredAt;
    /** The event in which each message was accepted, or null. */
    final EventRef[] accepted;
    /** Whether every client that is still running has settled. */
    final boolean settled;

    private final Map<View, Integer> views = new HashMap<>();
    private final Map<Long, Set<EventKind>> eventKinds = new HashMap<>();

    /** A view, and the number of identical views that the client had before it. */
    private record View(int group, int ring, List<Long> members, List<Long> left, List<Long> joined, int before) {}

    ClientTraceIndex(final Trace trace) {
        this.trace = trace;
        clients = trace.clients();
        nodeOf = new int[clients.length][];
        deliveredAt = new int[clients.length][];
        for (int p = 0; p < clients.length; p++) {
            number(p);
        }
        accepted = new EventRef[messages.count()];
        boolean all = true;
        for (int p = 0; p < clients.length; p++) {
            deliveredAt[p] = new int[messages.count()];
            Arrays.fill(deliveredAt[p], NEVER);
            final Set<EventKind> kinds = eventKinds(clients[p].id());
            all &= kinds.contains(EventKind.SETTLED) || hasEnded(clients[p]);
            for (int event = 0; event < clients[p].size(); event++) {
                if (clients[p].kind(event) == EventKind.ACCEPTED && accepted[nodeOf[p][event]] == null) {
                    accepted[nodeOf[p][event]] = new EventRef(clients[p], event);
                }
            }
        }
        settled = all;
    }

    private void number(final int p) {
        final ProcessTrace client = clients[p];
        final Map<View, Integer> seen = new HashMap<>();
        nodeOf[p] = new int[client.size()];
        for (int event = 0; event < client.size(); event++) {
            eventKinds.computeIfAbsent(client.id(), id -> new HashSet<>()).add(client.kind(event));
            nodeOf[p][event] = switch (client.kind(event)) {
                case ACCEPTED, GOT -> messages.number(client.get(event, TraceEventField.M), client.tag(event));
                case VIEW -> {
                    final View view = view(client, event, 0);
                    final int before = seen.merge(view, 1, Integer::sum) - 1;
                    yield views.computeIfAbsent(before == 0 ? view : view(client, event, before), key -> views.size());
                }
                default -> NEVER;
            };
        }
    }

    private static View view(final ProcessTrace client, final int event, final int before) {
        return new View(
                (int) client.get(event, TraceEventField.G),
                client.configuration(event, TraceEventField.RING),
                list(client, event, TraceEventField.MEMBERS),
                list(client, event, TraceEventField.LEFT),
                list(client, event, TraceEventField.JOINED),
                before);
    }

    private static List<Long> list(final ProcessTrace client, final int event, final TraceEventField field) {
        return Arrays.stream(client.entries(event, field)).boxed().toList();
    }

    int viewCount() {
        return views.size();
    }

    /** Returns the kinds of events in a client's trace, or an empty set if it has no trace. */
    Set<EventKind> eventKinds(final long id) {
        return eventKinds.getOrDefault(id, Set.of());
    }

    /** Returns whether a client has left, exited or failed with its node, or never joined. */
    static boolean hasEnded(final ProcessTrace client) {
        for (int event = client.size() - 1; event >= 0; event--) {
            switch (client.kind(event)) {
                case JOIN -> {
                    return false;
                }
                case LEAVE, END, FAIL -> {
                    return true;
                }
                default -> {}
            }
        }
        return true;
    }

    EventRef event(final int client, final int event) {
        return new EventRef(clients[client], event);
    }
}
