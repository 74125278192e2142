package org.gatun.sim.evs;

import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.gatun.ipc.message.CpgMessages;

/**
 * One pass over a client's events that checks its views, reason codes, own messages, ring changes and rejected sends.
 */
final class ClientEventCheck {
    private final ClientTraceIndex clients;
    private final CheckReport report;
    private final ViewTransitionCheck steps;
    private final PermittedMessageLoss dropped;
    private final int p;
    private final ProcessTrace client;
    private final ViewReasonCodeCheck reasons;
    /** Index of the current view's event, or {@link ClientTraceIndex#NEVER}. */
    private int view = ClientTraceIndex.NEVER;

    private Set<Long> members = Set.of();
    private int ring = ClientTraceIndex.NEVER;
    private int quorum = ClientTraceIndex.NEVER;
    /** The client's own messages that were accepted and have not been delivered yet. */
    private final Set<Integer> undelivered = new LinkedHashSet<>();

    ClientEventCheck(
            final ClientTraceIndex clients,
            final CheckReport report,
            final ViewTransitionCheck steps,
            final PermittedMessageLoss dropped,
            final int p) {
        this.clients = clients;
        this.report = report;
        this.steps = steps;
        this.dropped = dropped;
        this.p = p;
        client = clients.clients[p];
        reasons = new ViewReasonCodeCheck(clients, report, p);
    }

    void run() {
        for (int event = 0; event < client.size(); event++) {
            switch (client.kind(event)) {
                case JOIN -> reset();
                case LEAVE, END, FAIL -> undelivered.clear();
                case VIEW -> view(event);
                case RINGCHANGE -> ringChange(event);
                case QUORUMRING -> quorum(event);
                case ACCEPTED -> accepted(event);
                case REFUSED -> report.exercised(EvsProperty.C9, client.get(event, TraceEventField.SYNC));
                case GOT -> onDelivered(event);
                default -> {}
            }
        }
        if (clients.settled && !ClientTraceIndex.hasEnded(client)) {
            end();
        }
    }

    private void reset() {
        view = ClientTraceIndex.NEVER;
        members = Set.of();
        undelivered.clear();
        reasons.reset();
    }

    private void view(final int event) {
        final Set<Long> next = new HashSet<>();
        report.exercised(EvsProperty.C1);
        if (!isInOrder(event, TraceEventField.MEMBERS, next)
                || !isInOrder(event, TraceEventField.LEFT, new HashSet<>())
                || !isConsistent(event, next)) {
            if (view == ClientTraceIndex.NEVER) {
                report.broken(
                        EvsProperty.C1, "a view is inconsistent with its joins and leaves", clients.event(p, event));
            } else {
                report.broken(
                        EvsProperty.C1,
                        "two consecutive views are inconsistent",
                        clients.event(p, view),
                        clients.event(p, event));
            }
        }
        if (view != ClientTraceIndex.NEVER) {
            steps.transition(p, view, event);
        }
        reasons.view(event);
        view = event;
        members = next;
    }

    /** Returns whether a member list is strictly ascending by node id and then pid, and adds its members to the set. */
    private boolean isInOrder(final int event, final TraceEventField field, final Set<Long> into) {
        final long[] ids = client.entries(event, field);
        boolean grows = true;
        for (int i = 0; i < ids.length; i++) {
            into.add(MemberIds.withoutReason(ids[i]));
            grows &= i == 0 || MemberIds.compare(ids[i - 1], ids[i]) < 0;
        }
        return grows;
    }

    private boolean isConsistent(final int event, final Set<Long> next) {
        final Set<Long> expected = new HashSet<>(members);
        boolean consistent = true;
        for (final long change : client.entries(event, TraceEventField.LEFT)) {
            final long left = MemberIds.withoutReason(change);
            consistent &= expected.remove(left)
                    || view == ClientTraceIndex.NEVER
                    || dropped.mayHaveMissed(TraceEventField.JOINED, left, p, event)
                    || MemberIds.reason(change) == CpgMessages.REASON_PROCESS_DOWN
                            && clients.trace.isCorosync(MemberIds.nodeId(client.id()));
        }
        for (final long change : client.entries(event, TraceEventField.JOINED)) {
            final long joined = MemberIds.withoutReason(change);
            consistent &= expected.add(joined) || dropped.mayHaveMissed(TraceEventField.LEFT, joined, p, event);
        }
        // For its first view, a client knows only what has changed.
        return consistent && (view == ClientTraceIndex.NEVER ? next.containsAll(expected) : next.equals(expected));
    }

    private void onDelivered(final int event) {
        final int message = clients.nodeOf[p][event];
        final long origin = clients.messages.origin(message);
        report.exercised(EvsProperty.C3);
        if (!members.contains(origin) && !dropped.mayHaveMissed(TraceEventField.JOINED, origin, p, event)) {
            report.broken(
                    EvsProperty.C3,
                    "the sender is not a member of the view",
                    view == ClientTraceIndex.NEVER
                            ? new EventRef[] {clients.event(p, event)}
                            : new EventRef[] {clients.event(p, view), clients.event(p, event)});
        }
        reasons.message(event);
        final EventRef send = clients.accepted[message];
        if (clients.deliveredAt[p][message] != ClientTraceIndex.NEVER) {
            report.broken(
                    EvsProperty.C6,
                    "delivered twice",
                    clients.event(p, clients.deliveredAt[p][message]),
                    clients.event(p, event));
        } else if (send == null) {
            report.broken(EvsProperty.C6, "delivered, but no send was accepted", clients.event(p, event));
        } else if (send.process().get(send.event(), TraceEventField.H) != client.get(event, TraceEventField.H)) {
            report.broken(EvsProperty.C6, "delivered with different content", send, clients.event(p, event));
        }
        if (clients.deliveredAt[p][message] == ClientTraceIndex.NEVER) {
            clients.deliveredAt[p][message] = event;
        }
        undelivered.remove(message);
    }

    private void accepted(final int event) {
        report.exercised(EvsProperty.C6);
        report.exercised(EvsProperty.C9, client.get(event, TraceEventField.SYNC));
        undelivered.add(clients.nodeOf[p][event]);
        if (client.get(event, TraceEventField.SYNC) == 1) {
            report.broken(EvsProperty.C9, "accepted while nodes synchronise", clients.event(p, event));
        }
    }

    private void ringChange(final int event) {
        final long[] nodes = client.entries(event, TraceEventField.MEMBERS);
        if (ring != ClientTraceIndex.NEVER) {
            grows(ring, event);
        }
        ring = event;
        reasons.ringChange(event, nodes);
        if (view != ClientTraceIndex.NEVER) {
            report.exercised(EvsProperty.C7);
            for (final long id : members) {
                if (!TraceIndex.contains(nodes, MemberIds.id(MemberIds.nodeId(id), 0))) {
                    report.broken(
                            EvsProperty.C7,
                            "a member of a node that is not in the ring: " + EventText.process(id),
                            clients.event(p, view),
                            clients.event(p, event));
                }
            }
        }
    }

    private void quorum(final int event) {
        if (quorum != ClientTraceIndex.NEVER) {
            grows(quorum, event);
        }
        quorum = event;
    }

    /** Checks that a ring is the same as the previous one or has a higher sequence number. */
    private void grows(final int before, final int event) {
        report.exercised(EvsProperty.C8);
        final int one = client.configuration(before, TraceEventField.RING);
        final int other = client.configuration(event, TraceEventField.RING);
        if (one != other && Long.compareUnsigned(seq(one), seq(other)) >= 0) {
            report.broken(
                    EvsProperty.C8, "the ring id did not increase", clients.event(p, before), clients.event(p, event));
        }
    }

    private long seq(final int configuration) {
        return clients.trace.configuration(configuration).seq();
    }

    /** Checks the properties that must hold once the system is quiescent. */
    private void end() {
        for (final int message : undelivered) {
            report.broken(EvsProperty.C6, "accepted, but never delivered to its sender", clients.accepted[message]);
        }
        reasons.message(client.size() - 1);
        if (ring != ClientTraceIndex.NEVER && quorum != ClientTraceIndex.NEVER) {
            report.exercised(EvsProperty.C8);
            if (client.configuration(ring, TraceEventField.RING)
                    != client.configuration(quorum, TraceEventField.RING)) {
                report.broken(
                        EvsProperty.C8,
                        "the final CPG and quorum ring ids differ",
                        clients.event(p, ring),
                        clients.event(p, quorum));
            }
        }
        if (view != ClientTraceIndex.NEVER) {
            steps.transition(p, view, client.size());
            checkFinalMembers();
        }
    }

    private void checkFinalMembers() {
        report.exercised(EvsProperty.C7);
        final Set<Long> alive = new HashSet<>();
        for (final ProcessTrace other : clients.clients) {
            if (!ClientTraceIndex.hasEnded(other) && isIn(other, client.get(view, TraceEventField.G))) {
                alive.add(other.id());
            }
        }
        final Set<Long> differing = new HashSet<>(alive);
        differing.addAll(members);
        differing.removeIf(id -> alive.contains(id) == members.contains(id)
                || dropped.mayHaveMissed(
                        alive.contains(id) ? TraceEventField.JOINED : TraceEventField.LEFT, id, p, client.size()));
        if (!differing.isEmpty()) {
            report.broken(
                    EvsProperty.C7,
                    "alive at the end: "
                            + Arrays.toString(alive.stream()
                                    .map(EventText::process)
                                    .sorted()
                                    .toArray()),
                    clients.event(p, view));
        }
    }

    /** Returns whether this is the group of a client's last join or view. */
    private static boolean isIn(final ProcessTrace other, final long group) {
        for (int event = other.size() - 1; event >= 0; event--) {
            if (other.kind(event) == EventKind.JOIN || other.kind(event) == EventKind.VIEW) {
                return other.get(event, TraceEventField.G) == group;
            }
        }
        return false;
    }

    /**
     * Returns the events of the affected client that justify a CPG reason code, or none if the code needs no such
     * event.
     */
    static EventKind[] justifyingEvents(final int reason) {
        return switch (reason) {
            case CpgMessages.REASON_JOIN -> new EventKind[] {EventKind.JOIN};
            case CpgMessages.REASON_LEAVE -> new EventKind[] {EventKind.LEAVE};
            // A leave that was lost during synchronization is reported later as process down.
            case CpgMessages.REASON_PROCESS_DOWN -> new EventKind[] {EventKind.END, EventKind.LEAVE, EventKind.FAIL};
            default -> new EventKind[0];
        };
    }
}
