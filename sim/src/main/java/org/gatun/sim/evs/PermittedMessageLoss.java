package org.gatun.sim.evs;

import java.util.List;
import java.util.function.Function;
import org.gatun.ipc.message.CpgMessages;

/**
 * Determines which messages a client may legitimately miss from a node that its own has just merged with. If the other
 * node's first packet continues a fragmented message whose start the receiver lacks, the receiver drops packets up to
 * the first that ends on a message boundary. Only a C corosync sender causes this, since Gatun restarts the interrupted
 * message.
 */
record PermittedMessageLoss(ProcessHistory client) {
    /**
     * Returns whether the client may have missed something that a node sent and another client saw. That is so if it
     * precedes the first message that the client receives from that node after the two nodes merged. The other client
     * may have left that ring earlier. A client misses nothing from its own node.
     *
     * @param to the position of the client's event before which to look for the merge
     */
    boolean mayHaveMissed(final int node, final TraceEvent seen, final int to) {
        if (!client.index.trace.isCorosync(node) || node == client.id.nodeId()) {
            return false;
        }
        final List<TraceEvent> sinceMerge = client.events.subList(lastMerge(to, node), client.events.size());
        for (final TraceEvent event : sinceMerge) {
            if (event.kind == EventKind.GOT && event.message.originNode() == node) {
                final TraceEvent other = event.message.deliveryAt(seen.process);
                return other == null ? event.position >= to : other.position > seen.position;
            }
        }
        return !sinceMerge.isEmpty();
    }

    /** Returns whether the client may have missed a process's join that other clients saw. */
    boolean mayHaveMissedJoin(final ProcessId process, final int to) {
        return mayHaveMissedChange(view -> view.joined, process, to);
    }

    /** Returns whether the client may have missed a process's leave that other clients saw. */
    boolean mayHaveMissedLeave(final ProcessId process, final int to) {
        return mayHaveMissedChange(view -> view.left, process, to);
    }

    private boolean mayHaveMissedChange(
            final Function<TraceEvent, List<ProcessId.Change>> list, final ProcessId process, final int to) {
        final int node = process.nodeId();
        return client.trace.isIncomplete(to)
                || (client.index.trace.isCorosync(node)
                        && client.index.processes.stream()
                                .filter(other -> other != client)
                                .flatMap(other -> other.events.stream())
                                .anyMatch(event -> event.kind == EventKind.VIEW
                                        && hasProcessChange(list.apply(event), process)
                                        && mayHaveMissed(node, event, to)));
    }

    /** Returns whether the changes include this process, for a reason other than its node going up or down. */
    private static boolean hasProcessChange(final List<ProcessId.Change> changes, final ProcessId process) {
        return changes.stream().anyMatch(change -> change.process().equals(process) && !change.isNodeChange());
    }

    /**
     * Returns the position of the client's last event before {@code to} in which the other node merged with the
     * client's node, or the end of the trace if they were never apart.
     */
    private int lastMerge(final int to, final int node) {
        int last = client.events.size();
        TraceEvent ring = null;
        for (final TraceEvent event : client.events.subList(0, to)) {
            boolean isMerge = client.trace.hasUnreportedDeparture(event.position, event.position);
            if (event.kind == EventKind.RINGCHANGE) {
                isMerge |= ring == null ? mayHaveMerged(event.ring, node) : event.hasNode(node) && !ring.hasNode(node);
                ring = event;
            } else if (event.kind == EventKind.VIEW) {
                isMerge |= isAmong(event.joined, node, CpgMessages.REASON_NODE_UP);
            }
            last = isMerge ? event.position : last;
        }
        return last;
    }

    /**
     * Returns whether a node may have merged with the client's in this ring: some client came from an earlier ring, and
     * none knows that the nodes stayed together. Only a member of a group with processes on those nodes learns when
     * they leave and return.
     */
    private boolean mayHaveMerged(final Configuration ring, final int node) {
        boolean known = false;
        for (final ProcessHistory witness : client.index.processes) {
            Configuration before = ring;
            List<ProcessId> members = List.of();
            boolean apart = false;
            for (final TraceEvent event : witness.events) {
                switch (event.kind) {
                    case LEAVE -> members = List.of();
                    case VIEW -> {
                        members = event.members.contains(witness.id) ? event.members : List.of();
                        apart |= reportsNodeChange(event, node) || reportsNodeChange(event, client.id.nodeId());
                    }
                    case RINGCHANGE -> {
                        if (event.ring == ring && before != ring) {
                            if (!apart && hasProcess(members, node) && hasProcess(members, client.id.nodeId())) {
                                return false;
                            }
                            known = true;
                        }
                        before = event.ring;
                        apart = false;
                    }
                    default -> {}
                }
            }
        }
        return known;
    }

    /** Returns whether a view caused by a ring change reports that this node joined or left. */
    private static boolean reportsNodeChange(final TraceEvent view, final int node) {
        return isAmong(view.left, node, CpgMessages.REASON_NODE_DOWN)
                || isAmong(view.joined, node, CpgMessages.REASON_NODE_UP);
    }

    private static boolean isAmong(final List<ProcessId.Change> changes, final int node, final int reason) {
        return changes.stream().anyMatch(change -> change.process().nodeId() == node && change.reason() == reason);
    }

    private static boolean hasProcess(final List<ProcessId> members, final int node) {
        return members.stream().anyMatch(member -> member.nodeId() == node);
    }
}
