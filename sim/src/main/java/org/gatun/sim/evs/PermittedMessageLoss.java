package org.gatun.sim.evs;

import org.gatun.ipc.message.CpgMessages;

/**
 * Determines which messages a node's clients may legitimately miss from a node that it has just merged with. If the
 * other node's first packet continues a fragmented message whose start the receiver lacks, the receiver drops packets
 * up to the first that ends on a message boundary. Only a C corosync sender causes this, since Gatun restarts the
 * interrupted message.
 */
final class PermittedMessageLoss {
    private static final long[] NO_MEMBERS = {};

    private final ClientTraceIndex clients;

    PermittedMessageLoss(final ClientTraceIndex clients) {
        this.clients = clients;
    }

    /**
     * Returns whether a client may have missed something that a node sent and another client saw in the given event.
     * That is so if it precedes the first message that the client receives from that node after the two nodes merged.
     * The other client may have left that ring earlier. A client misses nothing from its own node.
     *
     * @param to the client's event before which to look for the merge
     */
    boolean mayHaveMissed(final int p, final int to, final int node, final int other, final int otherEvent) {
        final ProcessTrace client = clients.clients[p];
        if (!clients.trace.isCorosync(node) || node == MemberIds.nodeId(client.id())) {
            return false;
        }
        final int last = lastMergeEvent(client, to, node);
        for (int event = last; event < client.size(); event++) {
            if (client.kind(event) == EventKind.GOT
                    && MemberIds.nodeId(clients.messages.origin(clients.nodeOf[p][event])) == node) {
                final int otherDelivery = firstDelivery(other, clients.nodeOf[p][event]);
                return otherDelivery == ClientTraceIndex.NEVER ? event >= to : otherDelivery > otherEvent;
            }
        }
        return last < client.size();
    }

    /**
     * Returns whether a client may have missed a process's join or leave that other clients saw.
     *
     * @param change {@link TraceEventField#JOINED} or {@link TraceEventField#LEFT}
     */
    boolean mayHaveMissed(final TraceEventField change, final long process, final int p, final int to) {
        if (clients.clients[p].isIncomplete(to)) {
            return true;
        }
        if (!clients.trace.isCorosync(MemberIds.nodeId(process))) {
            return false;
        }
        for (int other = 0; other < clients.clients.length; other++) {
            for (int event = 0; event < clients.clients[other].size(); event++) {
                if (other != p
                        && clients.clients[other].kind(event) == EventKind.VIEW
                        && containsProcessChange(clients.clients[other].entries(event, change), process)
                        && mayHaveMissed(p, to, MemberIds.nodeId(process), other, event)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether the changes include this process, for a reason other than its node going up or down. */
    private static boolean containsProcessChange(final long[] changes, final long process) {
        for (final long change : changes) {
            final int reason = MemberIds.reason(change);
            if (MemberIds.withoutReason(change) == process
                    && reason != CpgMessages.REASON_NODE_DOWN
                    && reason != CpgMessages.REASON_NODE_UP) {
                return true;
            }
        }
        return false;
    }

    private int firstDelivery(final int p, final int message) {
        for (int event = 0; event < clients.clients[p].size(); event++) {
            if (clients.clients[p].kind(event) == EventKind.GOT && clients.nodeOf[p][event] == message) {
                return event;
            }
        }
        return ClientTraceIndex.NEVER;
    }

    /**
     * Returns whether two nodes may have merged in this ring: some client came from an earlier ring, and none knows
     * that the nodes stayed together. Only a member of a group with processes on those nodes learns when they leave and
     * return.
     */
    @SuppressWarnings("IfChainToSwitch") // Only three of the event kinds matter.
    private boolean mayHaveMerged(final int ring, final int one, final int other) {
        boolean known = false;
        for (final ProcessTrace client : clients.clients) {
            int before = ClientTraceIndex.NEVER;
            long[] members = NO_MEMBERS;
            boolean apart = false;
            for (int event = 0; event < client.size(); event++) {
                if (client.kind(event) == EventKind.LEAVE) {
                    members = NO_MEMBERS;
                } else if (client.kind(event) == EventKind.VIEW) {
                    members = client.entries(event, TraceEventField.MEMBERS);
                    members = TraceIndex.contains(members, client.id()) ? members : NO_MEMBERS;
                    apart |= reportsNodeChange(client, event, one) || reportsNodeChange(client, event, other);
                } else if (client.kind(event) == EventKind.RINGCHANGE) {
                    final int ofBefore = before == ClientTraceIndex.NEVER
                            ? ring
                            : client.configuration(before, TraceEventField.RING);
                    if (client.configuration(event, TraceEventField.RING) == ring && ofBefore != ring) {
                        if (!apart && hasProcess(members, one) && hasProcess(members, other)) {
                            return false;
                        }
                        known = true;
                    }
                    before = event;
                    apart = false;
                }
            }
        }
        return known;
    }

    /** Returns whether a view caused by a ring change reports that this node joined or left. */
    private static boolean reportsNodeChange(final ProcessTrace client, final int view, final int node) {
        return isAmong(client.entries(view, TraceEventField.LEFT), node, CpgMessages.REASON_NODE_DOWN)
                || isAmong(client.entries(view, TraceEventField.JOINED), node, CpgMessages.REASON_NODE_UP);
    }

    private static boolean isAmong(final long[] changes, final int node, final int reason) {
        for (final long change : changes) {
            if (MemberIds.nodeId(MemberIds.withoutReason(change)) == node && MemberIds.reason(change) == reason) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasProcess(final long[] members, final int node) {
        for (final long member : members) {
            if (MemberIds.nodeId(member) == node) {
                return true;
            }
        }
        return false;
    }

    private static boolean has(final ProcessTrace client, final int ringChange, final int node) {
        return TraceIndex.contains(client.entries(ringChange, TraceEventField.MEMBERS), MemberIds.id(node, 0));
    }

    /**
     * Returns the client's last event before {@code to} in which the other node merged with the client's node, or the
     * end of the trace if they were never apart.
     */
    private int lastMergeEvent(final ProcessTrace client, final int to, final int node) {
        int last = client.size();
        int ring = ClientTraceIndex.NEVER;
        for (int event = 0; event < to; event++) {
            boolean isMerge = client.hasUnreportedDeparture(event, event);
            if (client.kind(event) == EventKind.RINGCHANGE) {
                isMerge |= ring == ClientTraceIndex.NEVER
                        ? mayHaveMerged(
                                client.configuration(event, TraceEventField.RING), node, MemberIds.nodeId(client.id()))
                        : has(client, event, node) && !has(client, ring, node);
                ring = event;
            } else if (client.kind(event) == EventKind.VIEW) {
                isMerge |= isAmong(client.entries(event, TraceEventField.JOINED), node, CpgMessages.REASON_NODE_UP);
            }
            last = isMerge ? event : last;
        }
        return last;
    }
}
