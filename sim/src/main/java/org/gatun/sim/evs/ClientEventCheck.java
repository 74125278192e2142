package org.gatun.sim.evs;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.ipc.message.CpgMessages;

/**
 * One pass over a client's events that checks its views, own messages, ring changes and rejected sends. A field for an
 * event is {@code null} while there is none.
 */
final class ClientEventCheck {
    private final ProcessHistory client;
    private final CheckReport report;
    private final TransitionCheck transitions;
    private final PermittedMessageLoss loss;
    private final ViewReasonCodeCheck reasons;
    /** The client's own messages that were accepted and have not been delivered yet. */
    private final Set<Message> undelivered = new LinkedHashSet<>();

    private TraceEvent view;
    private Set<ProcessId> members = Set.of();
    private TraceEvent ring;
    private TraceEvent quorum;

    ClientEventCheck(final ProcessHistory client, final CheckReport report, final TransitionCheck transitions) {
        this.client = client;
        this.report = report;
        this.transitions = transitions;
        loss = new PermittedMessageLoss(client);
        reasons = new ViewReasonCodeCheck(report);
    }

    /** Runs the pass. {@code settled} is whether every client that is still running has settled. */
    void run(final boolean settled) {
        for (final TraceEvent event : client.events) {
            switch (event.kind) {
                case JOIN -> reset();
                case LEAVE, END, FAIL -> undelivered.clear();
                case VIEW -> view(event);
                case RINGCHANGE -> ringChange(event);
                case QUORUMRING -> {
                    checkRingGrows(quorum, event);
                    quorum = event;
                }
                case ACCEPTED -> accepted(event);
                case REFUSED -> report.exercised(EvsProperty.C9, event.synchronising ? 1 : 0);
                case GOT -> delivered(event);
                default -> {}
            }
        }
        if (settled && client.isJoined()) {
            end();
        }
    }

    private void reset() {
        view = null;
        members = Set.of();
        undelivered.clear();
        reasons.reset();
    }

    private void view(final TraceEvent event) {
        final Set<ProcessId> next = new HashSet<>(event.members);
        final List<ProcessId> left =
                event.left.stream().map(ProcessId.Change::process).toList();
        report.check(
                EvsProperty.C1,
                isAscending(event.members) && isAscending(left) && isConsistent(event, next),
                view == null
                        ? "a view is inconsistent with its joins and leaves"
                        : "two consecutive views are inconsistent",
                view,
                event);
        leaveView(event.view, event.position);
        reasons.view(event);
        view = event;
        members = next;
    }

    /** Compares the messages in the current view with those of other clients, unless a departure went unreported. */
    private void leaveView(final TraceEvent.ViewId next, final int position) {
        if (view != null && !client.trace.hasUnreportedDeparture(view.position + 1, position)) {
            transitions.compare(
                    EvsProperty.C5, view.view, next, new TransitionCheck.Step(client, view.position + 1, position));
        }
    }

    private static boolean isAscending(final List<ProcessId> ids) {
        return IntStream.range(1, ids.size()).allMatch(i -> ids.get(i - 1).compareTo(ids.get(i)) < 0);
    }

    private boolean isConsistent(final TraceEvent event, final Set<ProcessId> next) {
        final Set<ProcessId> expected = new HashSet<>(members);
        boolean consistent = true;
        for (final ProcessId.Change change : event.left) {
            final ProcessId left = change.process();
            consistent &= expected.remove(left)
                    || view == null
                    || loss.mayHaveMissedJoin(left, event.position)
                    || (change.reason() == CpgMessages.REASON_PROCESS_DOWN
                            && client.index.trace.isCorosync(client.id.nodeId()));
        }
        for (final ProcessId.Change change : event.joined) {
            final ProcessId joined = change.process();
            consistent &= expected.add(joined) || loss.mayHaveMissedLeave(joined, event.position);
        }
        // For its first view, a client knows only what has changed.
        return consistent && (view == null ? next.containsAll(expected) : next.equals(expected));
    }

    private void delivered(final TraceEvent event) {
        final Message message = event.message;
        final ProcessId origin = message.id.origin();
        final boolean isMember = members.contains(origin) || loss.mayHaveMissedJoin(origin, event.position);
        report.check(EvsProperty.C3, isMember, "the sender is not a member of the view", view, event);
        reasons.message(event);
        if (!event.isFirstDelivery()) {
            report.broken(EvsProperty.C6, "delivered twice", message.deliveryAt(client), event);
        } else if (message.send == null) {
            report.broken(EvsProperty.C6, "delivered, but no send was accepted", event);
        } else if (message.send.hash != event.hash) {
            report.broken(EvsProperty.C6, "delivered with different content", message.send, event);
        }
        undelivered.remove(message);
    }

    private void accepted(final TraceEvent event) {
        report.exercised(EvsProperty.C6);
        undelivered.add(event.message);
        if (event.synchronising) {
            report.check(EvsProperty.C9, /* holds= */ false, "accepted while nodes synchronise", event);
        }
    }

    private void ringChange(final TraceEvent event) {
        checkRingGrows(ring, event);
        ring = event;
        reasons.ringChange(event);
        report.exercised(EvsProperty.C7, view == null ? 0 : 1);
        for (final ProcessId id : members) {
            if (!event.hasNode(id.nodeId())) {
                final String what = "a member of a node that is not in the ring: " + id;
                report.broken(EvsProperty.C7, what, view, event);
            }
        }
    }

    /** Checks that a ring is the same as the previous one, if any, or has a higher sequence number. */
    private void checkRingGrows(final TraceEvent before, final TraceEvent event) {
        if (before != null) {
            final boolean grows = event.ring == before.ring || event.ring.isAfter(before.ring);
            report.check(EvsProperty.C8, grows, "the ring id did not increase", before, event);
        }
    }

    /** Checks the properties that must hold once the system is quiescent. */
    private void end() {
        for (final Message message : undelivered) {
            report.broken(EvsProperty.C6, "accepted, but never delivered to its sender", message.send);
        }
        reasons.message(client.events.getLast());
        if (ring != null && quorum != null) {
            final boolean agree = ring.ring == quorum.ring;
            report.check(EvsProperty.C8, agree, "the final CPG and quorum ring ids differ", ring, quorum);
        }
        leaveView(null, client.events.size());
        if (view != null) {
            checkFinalMembers();
        }
    }

    private void checkFinalMembers() {
        final Set<ProcessId> alive = client.index.processes.stream()
                .filter(other -> other.isJoined()
                        && other.lastOf(EventKind.JOIN, EventKind.VIEW).group.equals(view.group))
                .map(other -> other.id)
                .collect(Collectors.toSet());
        final int end = client.events.size();
        final boolean agree = Stream.concat(alive.stream(), members.stream())
                .allMatch(id -> alive.contains(id) == members.contains(id)
                        || (alive.contains(id) ? loss.mayHaveMissedJoin(id, end) : loss.mayHaveMissedLeave(id, end)));
        final List<String> names =
                alive.stream().map(ProcessId::toString).sorted().toList();
        report.check(EvsProperty.C7, agree, "alive at the end: " + names, view);
    }
}
