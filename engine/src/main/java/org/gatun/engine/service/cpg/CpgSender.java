package org.gatun.engine.service.cpg;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.totem.MessageKind;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.MailboxMessages;

/** Sends cpg executive messages on behalf of local clients. The multicast path does not allocate. Not thread-safe. */
final class CpgSender {
    private static final long RETRY_NS = 5_000_000L;

    private final ServiceContext context;
    private final DeliveryLatencySampler times;
    private final CpgMailboxes mailboxes;
    private final MessageWriter writer = new MessageWriter();

    /** Each multicast overwrites the same fields, so their padding is cleared only once. */
    private final MessageWriter head = new MessageWriter().begin(CpgExecMessages.MULTICAST_DATA);
    /** Leave messages of closed connections that could not be sent yet. */
    private final ArrayDeque<Leave> pendingLeaves = new ArrayDeque<>();

    private final ServiceTimers.Timer retry;
    /**
     * The number of joins sent minus leaves sent, which is this node's number of group members once all are delivered.
     */
    private int members;

    private record Leave(CpgGroup group, int pid, long incarnation) {}

    CpgSender(final ServiceContext context, final DeliveryLatencySampler times, final CpgMailboxes mailboxes) {
        this.mailboxes = mailboxes;
        this.context = context;
        this.times = times;
        this.retry = context.timers().create(this::sendPendingLeaves);
    }

    /**
     * Sends a join, which must be followed by exactly one leave for the same group and pid.
     *
     * @return {@code TOO_MANY_GROUPS} if another member would not fit into this node's join list, {@code TRY_AGAIN} if
     *     the send queue is full or the join would overtake a pending leave, otherwise {@code OK}
     */
    CsError join(final MemorySegment nameField, final int pid, final long incarnation) {
        if (!pendingLeaves.isEmpty()) {
            return CsError.TRY_AGAIN;
        }
        if (members >= CpgExecMessages.LOCAL_MEMBERS_MAX) {
            return CsError.TOO_MANY_GROUPS;
        }
        final boolean sent = MailboxMessages.isMailbox(pid, incarnation)
                ? mailboxes.sendJoin(nameField, incarnation)
                : joinLeave(CpgExecMessages.JOIN, nameField, pid, incarnation, CpgMessages.REASON_JOIN);
        if (!sent) {
            return CsError.TRY_AGAIN;
        }
        members++;
        return CsError.OK;
    }

    /** Sends a leave, and returns false if the send queue is full. */
    boolean leave(final CpgGroup group, final int pid, final long incarnation, final int reason) {
        final boolean sent = MailboxMessages.isMailbox(pid, incarnation)
                ? mailboxes.sendLeave(group.nameField, incarnation, reason)
                : joinLeave(CpgExecMessages.LEAVE, group.nameField, pid, 0, reason);
        if (sent) {
            members--;
        }
        return sent;
    }

    private boolean joinLeave(
            final int function,
            final MemorySegment nameField,
            final int pid,
            final long incarnation,
            final int reason) {
        writer.begin(CpgExecMessages.JOIN_LENGTH + (incarnation == 0 ? 0 : Long.BYTES))
                .putBytes(CpgExecMessages.GROUP, nameField)
                .putInt(CpgExecMessages.PID, pid)
                .putInt(CpgExecMessages.REASON, reason);
        if (incarnation != 0) {
            writer.putLong(CpgExecMessages.JOIN_LENGTH, incarnation);
        }
        return context.multicast(function, CpgExecMessages.JOIN_LENGTH, writer);
    }

    /**
     * Sends the leave of a closed connection, deferring it while the send queue is full or synchronisation is in
     * progress. During synchronisation it could be ordered either side of this node's join list, and ahead of a
     * deferred join. Other nodes would then see an unknown process leave, or keep the process forever.
     */
    void leaveReliably(final CpgConnection connection) {
        pendingLeaves.add(new Leave(connection.group, connection.pid, connection.incarnation));
        sendPendingLeaves();
    }

    private void sendPendingLeaves() {
        while (!pendingLeaves.isEmpty()) {
            final Leave first = pendingLeaves.element();
            if (context.synchronising()
                    || !leave(first.group, first.pid, first.incarnation, CpgMessages.REASON_PROCESS_DOWN)) {
                retry.start(RETRY_NS);
                return;
            }
            pendingLeaves.remove();
        }
    }

    /** Multicasts a client's message, and returns false if the send queue is full. */
    boolean multicast(
            final CpgConnection connection,
            final boolean safe,
            final MemorySegment data,
            final long offset,
            final int length) {
        head.putInt(CpgExecMessages.MESSAGE_LENGTH, length);
        putSender(head, connection, CpgExecMessages.MULTICAST_PID, CpgExecMessages.MULTICAST_SOURCE);
        final boolean sent = send(head, CpgExecMessages.MULTICAST, safe, data, offset, length);
        if (sent) {
            times.sent();
        }
        return sent;
    }

    /** Multicasts the fragment in a valid request, and returns false if the send queue is full. */
    boolean partialMulticast(final CpgConnection connection, final boolean safe, final MessageReader request) {
        final int length = request.getInt(CpgMessages.PARTIAL_FRAGMENT_LENGTH);
        writer.begin(CpgExecMessages.PARTIAL_DATA)
                .putInt(CpgExecMessages.MESSAGE_LENGTH, request.getInt(CpgMessages.PARTIAL_MESSAGE_LENGTH))
                .putInt(CpgExecMessages.FRAGMENT_LENGTH, length)
                .putInt(CpgExecMessages.PARTIAL_TYPE, request.getInt(CpgMessages.PARTIAL_TYPE));
        putSender(writer, connection, CpgExecMessages.PARTIAL_PID, CpgExecMessages.PARTIAL_SOURCE);
        final long offset = request.offsetOf(CpgMessages.PARTIAL_DATA);
        return send(writer, CpgExecMessages.PARTIAL_MULTICAST, safe, request.segment(), offset, length);
    }

    private void putSender(
            final MessageWriter to, final CpgConnection connection, final int pidField, final int sourceField) {
        to.putBytes(CpgExecMessages.GROUP, connection.group.nameField)
                .putInt(pidField, connection.pid)
                .putInt(sourceField, context.localNodeId())
                .putLong(sourceField + 8L, connection.number);
    }

    private boolean send(
            final MessageWriter from,
            final int function,
            final boolean safe,
            final MemorySegment data,
            final long offset,
            final int length) {
        final MessageKind kind = safe ? MessageKind.SAFE : MessageKind.AGREED;
        return context.multicast(function, from.length() + length, kind, from, data, offset, length);
    }
}
