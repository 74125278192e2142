package org.gatun.engine.service.cpg;

import java.util.List;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.service.EventSequencer;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.slf4j.Logger;

/**
 * Applies delivered cpg executive messages: processes joins and leaves, and forwards multicasts to local clients.
 * Forwarding does not allocate. Not thread-safe.
 */
final class CpgDelivery {
    private static final Logger LOGGER = Loggers.get("CPG");

    private final ServiceContext context;
    private final GroupTable groups;
    private final CpgEventGate gate;
    private final CpgNotifier notifier;
    private final ProcessListSync exchange;
    private final DeliveryLatencySampler times;
    private final RateLimiter wrongLength = new RateLimiter();
    private final RateLimiter unknownSender = new RateLimiter();

    // Each event overwrites the same fields, so their padding is cleared only once.
    private final MessageWriter whole = new MessageWriter().begin(CpgMessages.DELIVER_DATA);
    private final MessageWriter partial = new MessageWriter().begin(CpgMessages.PARTIAL_DELIVER_DATA);

    CpgDelivery(
            final ServiceContext context,
            final GroupTable groups,
            final CpgEventGate gate,
            final CpgNotifier notifier,
            final ProcessListSync exchange,
            final DeliveryLatencySampler times) {
        this.context = context;
        this.groups = groups;
        this.gate = gate;
        this.notifier = notifier;
        this.exchange = exchange;
        this.times = times;
    }

    void onJoin(final MessageReader message, final int nodeId) {
        if (GroupTable.isValidName(message, CpgExecMessages.GROUP)) {
            join(new CpgGroupMember(
                    nodeId,
                    message.getInt(CpgExecMessages.PID),
                    CpgExecMessages.incarnation(message, CpgExecMessages.JOIN_LENGTH, 1, 0),
                    groups.intern(message, CpgExecMessages.GROUP)));
        }
    }

    void join(final CpgGroupMember process) {
        final CpgGroup group = process.group();
        if (group.find(process.nodeId(), process.pid()) == null) {
            final CpgConnection connection =
                    process.nodeId() == context.localNodeId() ? group.connectionOf(process.pid()) : null;
            if (connection != null && connection.state == CpgConnection.State.JOIN_STARTED) {
                connection.state = CpgConnection.State.JOIN_COMPLETED;
                if (connection.isMailbox) {
                    notifier.introduceMembers(connection);
                }
            }
            groups.add(process);
            notifier.joined(group, List.of(process), CpgMessages.REASON_JOIN);
        }
    }

    void onLeave(final MessageReader message, final int nodeId) {
        final CpgGroup group = groups.find(message, CpgExecMessages.GROUP);
        if (group != null) {
            leave(group, nodeId, message.getInt(CpgExecMessages.PID), message.getInt(CpgExecMessages.REASON));
        }
    }

    /** Removes a process from its group. Clients are not notified if it was never reported as a member. */
    void leave(final CpgGroup group, final int nodeId, final int pid, final int reason) {
        final CpgGroupMember process = group.find(nodeId, pid);
        if (process != null) {
            notifier.left(group, List.of(process), reason);
            groups.remove(process);
        }
        final CpgConnection connection = nodeId == context.localNodeId() ? group.connectionOf(pid) : null;
        if (connection != null && connection.state == CpgConnection.State.LEAVE_STARTED) {
            connection.leaveCompleted();
        }
        exchange.dropAnnounced(announced -> announced.group() == group && announced.is(nodeId, pid));
        groups.releaseIfUnused(group);
    }

    void onMulticast(final MessageReader message, final int nodeId) {
        if (nodeId == context.localNodeId()) {
            times.delivered();
        }
        final int length = message.getInt(CpgExecMessages.MESSAGE_LENGTH);
        final int maxLength = Math.min(message.length() - CpgExecMessages.MULTICAST_DATA, CpgExecMessages.MESSAGE_MAX);
        final CpgGroup group = groups.find(message, CpgExecMessages.GROUP);
        count(group, length, maxLength, /* endsMessage= */ true);
        if (isDeliverable(group, nodeId, length, maxLength)) {
            whole.putInt(CpgMessages.DELIVER_MESSAGE_LENGTH, length)
                    .putInt(CpgMessages.DELIVER_NODE_ID, nodeId)
                    .putInt(CpgMessages.DELIVER_PID, message.getInt(CpgExecMessages.MULTICAST_PID));
            send(whole, group, CpgMessages.DELIVER_EVENT, message, CpgExecMessages.MULTICAST_DATA, length);
        }
    }

    void onPartialMulticast(final MessageReader message, final int nodeId) {
        final int length = message.getInt(CpgExecMessages.FRAGMENT_LENGTH);
        final int maxLength = Math.min(message.length() - CpgExecMessages.PARTIAL_DATA, CpgExecMessages.FRAGMENT_MAX);
        final CpgGroup group = groups.find(message, CpgExecMessages.GROUP);
        count(group, length, maxLength, message.getInt(CpgExecMessages.PARTIAL_TYPE) == CpgMessages.PARTIAL_LAST);
        if (isDeliverable(group, nodeId, length, maxLength)) {
            partial.putInt(CpgMessages.PARTIAL_DELIVER_MESSAGE_LENGTH, message.getInt(CpgExecMessages.MESSAGE_LENGTH))
                    .putInt(CpgMessages.PARTIAL_DELIVER_FRAGMENT_LENGTH, length)
                    .putInt(CpgMessages.PARTIAL_DELIVER_NODE_ID, nodeId)
                    .putInt(CpgMessages.PARTIAL_DELIVER_PID, message.getInt(CpgExecMessages.PARTIAL_PID))
                    .putInt(CpgMessages.PARTIAL_DELIVER_TYPE, message.getInt(CpgExecMessages.PARTIAL_TYPE));
            send(partial, group, CpgMessages.PARTIAL_DELIVER_EVENT, message, CpgExecMessages.PARTIAL_DATA, length);
        }
    }

    private void count(final CpgGroup group, final int length, final int maxLength, final boolean endsMessage) {
        if (group != null && length >= 0 && length <= maxLength) {
            group.traffic.record(length, endsMessage, context.timers().nowNs());
        }
    }

    /** Completes the head of an event, and sends it with the data of the message to the group's local clients. */
    private void send(
            final MessageWriter head,
            final CpgGroup group,
            final int id,
            final MessageReader message,
            final int data,
            final int length) {
        head.putBytes(CpgMessages.EVENT_GROUP, group.nameField).putHeader(id, head.length() + length, CsError.OK);
        for (final CpgConnection connection : group.connections) {
            if (connection.receives()) {
                gate.send(
                        connection,
                        EventSequencer.Kind.MESSAGE,
                        head,
                        message.segment(),
                        message.offsetOf(data),
                        length);
            }
        }
    }

    /** Returns whether a local client receives the messages of a group, which may be null, and this one is valid. */
    private boolean isDeliverable(final CpgGroup group, final int nodeId, final int length, final int maxLength) {
        if (group == null || !group.hasReceiver()) {
            return false;
        }
        if (!group.hasProcessOn(nodeId)) {
            if (unknownSender.permits(context.timers().nowNs())) {
                LOGGER.warn(
                        "Discarded CPG message from node {}: the sender is not a group member according to node {} ({} similar messages suppressed)",
                        Integer.toUnsignedString(nodeId),
                        context.localNodeId(),
                        unknownSender.takeSuppressed());
            }
            return false;
        }
        final boolean isValid = length >= 0 && length <= maxLength;
        if (!isValid && wrongLength.permits(context.timers().nowNs())) {
            LOGGER.warn(
                    "Discarded CPG message from node {}: invalid length {} ({} similar messages suppressed)",
                    Integer.toUnsignedString(nodeId),
                    length,
                    wrongLength.takeSuppressed());
        }
        return isValid;
    }
}
