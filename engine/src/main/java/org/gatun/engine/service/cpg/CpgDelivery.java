package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.ResponseHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies delivered cpg executive messages: processes joins and leaves, and forwards multicasts to local clients.
 * Forwarding does not allocate. Not thread-safe.
 */
final class CpgDelivery {
    private static final Logger LOGGER = LoggerFactory.getLogger("CPG");
    private static final List<CpgGroupMember> NO_MEMBERS = List.of();

    private final int localNodeId;
    private final GroupTable groups;
    private final ProcessList processes;
    private final CpgNotifier notifier;
    private final ProcessListSync exchange;
    private final DeliveryLatencySampler times;
    private final ServiceTimers timers;
    private final RateLimiter wrongLength = new RateLimiter();
    private final RateLimiter unknownSender = new RateLimiter();
    private final MemorySegment deliverHead = Arena.ofAuto().allocate(CpgMessages.DELIVER_DATA, 8);
    private final MemorySegment partialHead = Arena.ofAuto().allocate(CpgMessages.PARTIAL_DELIVER_DATA, 8);

    CpgDelivery(
            final int localNodeId,
            final GroupTable groups,
            final ProcessList processes,
            final CpgNotifier notifier,
            final ProcessListSync exchange,
            final ServiceTimers timers,
            final DeliveryLatencySampler times) {
        this.localNodeId = localNodeId;
        this.groups = groups;
        this.processes = processes;
        this.notifier = notifier;
        this.exchange = exchange;
        this.times = times;
        this.timers = timers;
    }

    private void logWrongLength(final int nodeId, final int length) {
        if (wrongLength.permits(timers.nowNs())) {
            LOGGER.warn(
                    "Discarded CPG message from node {}: invalid length {} ({} similar messages suppressed)",
                    Integer.toUnsignedString(nodeId),
                    length,
                    wrongLength.takeSuppressed());
        }
    }

    private void logUnknownSender(final int nodeId) {
        if (unknownSender.permits(timers.nowNs())) {
            LOGGER.warn(
                    "Discarded CPG message from node {}: the sender is not a group member according to node {} ({} similar messages suppressed)",
                    Integer.toUnsignedString(nodeId),
                    localNodeId,
                    unknownSender.takeSuppressed());
        }
    }

    void onJoin(final int nodeId, final MemorySegment message, final long offset, final int length) {
        if (!isJoinOrLeave(message, offset, length)) {
            return;
        }
        final int pid = Marshal.getInt(message, offset + CpgExecMessages.PID);
        final CpgGroup group = groups.intern(message, offset + CpgExecMessages.GROUP);
        if (group.find(nodeId, pid) == null) {
            final CpgGroupMember process = new CpgGroupMember(nodeId, pid, group);
            processes.add(process);
            notifier.groupChanged(group, localNodeId, List.of(process), CpgMessages.REASON_JOIN, NO_MEMBERS, 0);
        }
    }

    /** Handles a leave message. Clients are not notified if the process was never reported as a member. */
    void onLeave(final int nodeId, final MemorySegment message, final long offset, final int length) {
        if (!isJoinOrLeave(message, offset, length)) {
            return;
        }
        final int pid = Marshal.getInt(message, offset + CpgExecMessages.PID);
        final int reason = Marshal.getInt(message, offset + CpgExecMessages.REASON);
        final CpgGroup group = groups.find(message, offset + CpgExecMessages.GROUP);
        if (group == null) {
            return;
        }
        final CpgGroupMember process = group.find(nodeId, pid);
        if (process != null) {
            notifier.groupChanged(group, localNodeId, NO_MEMBERS, 0, List.of(process), reason);
        }
        if (nodeId == localNodeId) {
            completeLeave(group, pid);
        }
        exchange.dropAnnounced(nodeId, pid, group);
        if (process != null) {
            processes.remove(process);
        } else {
            groups.releaseIfUnused(group);
        }
    }

    void onMulticast(final int nodeId, final MemorySegment message, final long offset, final int length) {
        if (length < CpgExecMessages.MULTICAST_DATA) {
            return;
        }
        if (nodeId == localNodeId) {
            times.delivered();
        }
        final int dataLength = Marshal.getInt(message, offset + CpgExecMessages.MESSAGE_LENGTH);
        final CpgGroup group = groups.find(message, offset + CpgExecMessages.GROUP);
        if (group == null || !hasReceiver(group, nodeId)) {
            return;
        }
        if (dataLength < 0
                || dataLength > length - CpgExecMessages.MULTICAST_DATA
                || dataLength > CpgExecMessages.MESSAGE_MAX) {
            logWrongLength(nodeId, dataLength);
            return;
        }
        final MemorySegment head = deliverHead;
        ResponseHeader.put(head, 0, CpgMessages.DELIVER_EVENT, CpgMessages.DELIVER_DATA + dataLength, CsError.OK);
        MemorySegment.copy(group.nameField(), 0, head, CpgMessages.EVENT_GROUP, Marshal.CPG_NAME_LENGTH);
        Marshal.putInt(head, CpgMessages.DELIVER_MESSAGE_LENGTH, dataLength);
        Marshal.putInt(head, CpgMessages.DELIVER_NODE_ID, nodeId);
        Marshal.putInt(head, CpgMessages.DELIVER_PID, Marshal.getInt(message, offset + CpgExecMessages.MULTICAST_PID));
        send(group, head, CpgMessages.DELIVER_DATA, message, offset + CpgExecMessages.MULTICAST_DATA, dataLength);
    }

    void onPartialMulticast(final int nodeId, final MemorySegment message, final long offset, final int length) {
        if (length < CpgExecMessages.PARTIAL_DATA) {
            return;
        }
        final int fragmentLength = Marshal.getInt(message, offset + CpgExecMessages.FRAGMENT_LENGTH);
        final CpgGroup group = groups.find(message, offset + CpgExecMessages.GROUP);
        if (group == null || !hasReceiver(group, nodeId)) {
            return;
        }
        if (fragmentLength < 0
                || fragmentLength > length - CpgExecMessages.PARTIAL_DATA
                || fragmentLength > CpgExecMessages.FRAGMENT_MAX) {
            logWrongLength(nodeId, fragmentLength);
            return;
        }
        final MemorySegment head = partialHead;
        ResponseHeader.put(
                head,
                0,
                CpgMessages.PARTIAL_DELIVER_EVENT,
                CpgMessages.PARTIAL_DELIVER_DATA + fragmentLength,
                CsError.OK);
        MemorySegment.copy(group.nameField(), 0, head, CpgMessages.EVENT_GROUP, Marshal.CPG_NAME_LENGTH);
        Marshal.putInt(
                head,
                CpgMessages.PARTIAL_DELIVER_MESSAGE_LENGTH,
                Marshal.getInt(message, offset + CpgExecMessages.MESSAGE_LENGTH));
        Marshal.putInt(head, CpgMessages.PARTIAL_DELIVER_FRAGMENT_LENGTH, fragmentLength);
        Marshal.putInt(head, CpgMessages.PARTIAL_DELIVER_NODE_ID, nodeId);
        Marshal.putInt(
                head, CpgMessages.PARTIAL_DELIVER_PID, Marshal.getInt(message, offset + CpgExecMessages.PARTIAL_PID));
        Marshal.putInt(
                head, CpgMessages.PARTIAL_DELIVER_TYPE, Marshal.getInt(message, offset + CpgExecMessages.PARTIAL_TYPE));
        send(
                group,
                head,
                CpgMessages.PARTIAL_DELIVER_DATA,
                message,
                offset + CpgExecMessages.PARTIAL_DATA,
                fragmentLength);
    }

    private static void send(
            final CpgGroup group,
            final MemorySegment head,
            final int headLength,
            final MemorySegment data,
            final long offset,
            final int length) {
        final CpgConnection[] connections = group.connections();
        for (int i = 0; i < connections.length; i++) {
            if (connections[i].receives()) {
                connections[i].session().event(head, 0, headLength, data, offset, length);
            }
        }
    }

    /** Returns whether a local client receives the group's messages and the sending node has a process in the group. */
    private boolean hasReceiver(final CpgGroup group, final int nodeId) {
        final CpgConnection[] connections = group.connections();
        for (int i = 0; i < connections.length; i++) {
            if (connections[i].receives()) {
                if (!group.hasProcessOn(nodeId)) {
                    logUnknownSender(nodeId);
                    return false;
                }
                return true;
            }
        }
        return false;
    }

    private static void completeLeave(final CpgGroup group, final int pid) {
        for (final CpgConnection connection : group.connections()) {
            if (connection.pid() == pid && connection.state() == CpgConnection.State.LEAVE_STARTED) {
                connection.leaveCompleted();
            }
        }
    }

    private static boolean isJoinOrLeave(final MemorySegment message, final long offset, final int length) {
        return length >= CpgExecMessages.JOIN_LENGTH
                && Integer.compareUnsigned(
                                Marshal.getInt(message, offset + CpgExecMessages.GROUP), Marshal.CPG_NAME_TEXT_MAX)
                        <= 0;
    }
}
