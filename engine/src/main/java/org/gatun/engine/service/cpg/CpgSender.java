package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import org.gatun.engine.service.ExecHeader;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;

/** Sends cpg executive messages on behalf of local clients. The multicast path does not allocate. Not thread-safe. */
final class CpgSender {
    private static final long RETRY_NS = 5_000_000L;

    private final Service service;
    private final ServiceContext context;
    private final DeliveryLatencySampler times;
    private final MemorySegment joinLeave = Arena.ofAuto().allocate(CpgExecMessages.JOIN_LENGTH, 8);
    /** Leave messages of closed connections that could not be sent yet. */
    private final ArrayDeque<Leave> pendingLeaves = new ArrayDeque<>();

    private final ServiceTimers.Timer retry;
    /**
     * The number of joins sent minus leaves sent, which is this node's number of group members once all are delivered.
     */
    private int members;

    private record Leave(MemorySegment nameField, int pid, int reason) {}

    CpgSender(final Service service, final ServiceContext context, final DeliveryLatencySampler times) {
        this.service = service;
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
    CsError join(final MemorySegment name, final long nameOffset, final int pid) {
        if (!pendingLeaves.isEmpty()) {
            return CsError.TRY_AGAIN;
        }
        if (members >= CpgExecMessages.LOCAL_MEMBERS_MAX) {
            return CsError.TOO_MANY_GROUPS;
        }
        if (!joinLeave(CpgExecMessages.JOIN, name, nameOffset, pid, CpgMessages.REASON_JOIN)) {
            return CsError.TRY_AGAIN;
        }
        members++;
        return CsError.OK;
    }

    /**
     * Sends a leave requested by a client.
     *
     * @return false if the send queue is full
     */
    boolean leave(final CpgGroup group, final int pid) {
        return leave(new Leave(group.nameField(), pid, CpgMessages.REASON_LEAVE));
    }

    private boolean leave(final Leave leave) {
        final boolean sent = joinLeave(CpgExecMessages.LEAVE, leave.nameField(), 0, leave.pid(), leave.reason());
        if (sent) {
            members--;
        }
        return sent;
    }

    private boolean joinLeave(
            final int function, final MemorySegment name, final long nameOffset, final int pid, final int reason) {
        Marshal.clear(joinLeave, 0, CpgExecMessages.JOIN_LENGTH);
        ExecHeader.put(joinLeave, 0, CpgService.ID, function, CpgExecMessages.JOIN_LENGTH);
        MemorySegment.copy(name, nameOffset, joinLeave, CpgExecMessages.GROUP, Marshal.CPG_NAME_LENGTH);
        Marshal.putInt(joinLeave, CpgExecMessages.PID, pid);
        Marshal.putInt(joinLeave, CpgExecMessages.REASON, reason);
        return context.multicast(service, function, joinLeave, CpgExecMessages.JOIN_LENGTH);
    }

    /**
     * Sends a leave, deferring it while the send queue is full or synchronisation is in progress. During
     * synchronisation it could be ordered either side of this node's join list, and ahead of a deferred join. Other
     * nodes would then see an unknown process leave, or keep the process forever.
     */
    void leaveReliably(final CpgGroup group, final int pid, final int reason) {
        pendingLeaves.add(new Leave(group.nameField(), pid, reason));
        sendPendingLeaves();
    }

    /**
     * Multicasts a client's message, with safe delivery if requested.
     *
     * @return false if the send queue is full
     */
    boolean multicast(
            final CpgConnection connection,
            final boolean safe,
            final MemorySegment data,
            final long offset,
            final int length) {
        final MemorySegment head = connection.multicastHead();
        ExecHeader.put(head, 0, CpgService.ID, CpgExecMessages.MULTICAST, CpgExecMessages.MULTICAST_DATA + length);
        Marshal.putInt(head, CpgExecMessages.MESSAGE_LENGTH, length);
        final boolean sent = context.multicast(
                service,
                CpgExecMessages.MULTICAST,
                safe,
                head,
                0,
                CpgExecMessages.MULTICAST_DATA,
                data,
                offset,
                length);
        if (sent) {
            times.sent();
        }
        return sent;
    }

    /**
     * Multicasts a fragment of {@code length} bytes of a message of {@code messageLength} bytes.
     *
     * @return false if the send queue is full
     */
    boolean partialMulticast(
            final CpgConnection connection,
            final boolean safe,
            final int messageLength,
            final int type,
            final MemorySegment data,
            final long offset,
            final int length) {
        final MemorySegment head = connection.partialHead();
        ExecHeader.put(
                head, 0, CpgService.ID, CpgExecMessages.PARTIAL_MULTICAST, CpgExecMessages.PARTIAL_DATA + length);
        Marshal.putInt(head, CpgExecMessages.MESSAGE_LENGTH, messageLength);
        Marshal.putInt(head, CpgExecMessages.FRAGMENT_LENGTH, length);
        Marshal.putInt(head, CpgExecMessages.PARTIAL_TYPE, type);
        return context.multicast(
                service,
                CpgExecMessages.PARTIAL_MULTICAST,
                safe,
                head,
                0,
                CpgExecMessages.PARTIAL_DATA,
                data,
                offset,
                length);
    }

    private void sendPendingLeaves() {
        while (!pendingLeaves.isEmpty()) {
            if (context.synchronising() || !leave(pendingLeaves.peek())) {
                retry.start(RETRY_NS);
                return;
            }
            pendingLeaves.remove();
        }
    }
}
