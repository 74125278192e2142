package org.gatun.engine.service.cpg;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.MessageKind;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.MailboxMessages;

/**
 * Forwards the messages of mailboxes. One for a local mailbox goes straight to its connection. Any other follows the declared
 * end of an empty MULTICAST (see {@link CpgExecMessages}), where C corosync does not read it.
 * <pre>
 *  offset  size  field  type  meaning
 *     184     4  type   u32   1: message; 2: exit; 3: commitment (see {@link MailboxExits})
 *     192     8  from   u64   the incarnation of the sender, or of the mailbox whose process has exited
 *     200     8  to     u64   the incarnation of the addressee, or 0 for all mailboxes
 *     208     n  data         the message or the commitment; extends to the end
 * </pre>
 * Forwarding does not allocate. Not thread-safe.
 */
final class CpgMailboxes {
    private static final int TYPE = CpgExecMessages.MULTICAST_DATA;
    private static final int FROM = 192;
    private static final int TO = 200;
    private static final int DATA = 208;

    private static final int MESSAGE = 1;
    private static final int EXIT = 2;
    private static final int COMMITMENT = 3;

    private final ServiceContext context;
    private final GroupTable groups;
    private final MessageWriter head = new MessageWriter().begin(DATA);
    private final MessageWriter event = new MessageWriter().begin(MailboxMessages.EVENT_DATA);

    CpgMailboxes(final ServiceContext context, final GroupTable groups) {
        this.context = context;
        this.groups = groups;
    }

    /** Returns whether a MULTICAST is for {@link #onMulticast}. */
    static boolean matches(final MessageReader multicast) {
        return multicast.length() >= DATA && multicast.getInt(CpgExecMessages.MESSAGE_LENGTH) == 0;
    }

    /** Forwards a client's message unless it is invalid, and returns false if the send queue is full. */
    boolean send(final CpgConnection from, final MessageReader request) {
        final int length = request.length() - MailboxMessages.SEND_DATA;
        if (!from.isMailbox || !from.canSend() || length > MailboxMessages.DATA_MAX) {
            return true;
        }
        final long to = request.getLong(MailboxMessages.SEND_INCARNATION);
        final long data = request.offsetOf(MailboxMessages.SEND_DATA);
        if (to != MailboxMessages.ALL && request.getInt(MailboxMessages.SEND_NODE_ID) == context.localNodeId()) {
            beginEvent(MailboxMessages.MESSAGE_EVENT, context.localNodeId(), from.incarnation, length);
            deliver(from.group, to, request.segment(), data, length);
            return true;
        }
        beginMulticast(MESSAGE, from.group, from.incarnation, to);
        return multicast(request.segment(), data, length);
    }

    /** Reports that the process of a mailbox has exited, and returns false if the send queue is full. */
    boolean sendExit(final CpgGroup group, final long incarnation) {
        beginMulticast(EXIT, group, incarnation, MailboxMessages.ALL);
        return multicast(head.segment(), 0, 0);
    }

    /** Announces that the exit notice with this commitment will also prove the exit of a mailbox's process. */
    void sendCommitment(final CpgConnection mailbox, final MemorySegment commitment) {
        beginMulticast(COMMITMENT, mailbox.group, mailbox.incarnation, MailboxMessages.ALL);
        multicast(commitment, 0, ExitNotice.COMMITMENT_LENGTH);
    }

    private boolean multicast(final MemorySegment data, final long offset, final int length) {
        return context.multicast(CpgExecMessages.MULTICAST, TYPE, MessageKind.AGREED, head, data, offset, length);
    }

    void onMulticast(final MessageReader message, final int nodeId) {
        final CpgGroup group = groups.find(message, CpgExecMessages.GROUP);
        final int length = message.length() - DATA;
        if (group == null || length > MailboxMessages.DATA_MAX) {
            return;
        }
        final long from = message.getLong(FROM);
        switch (message.getInt(TYPE)) {
            case MESSAGE -> {
                group.traffic.record(length, true, context.timers().nowNs());
                beginEvent(MailboxMessages.MESSAGE_EVENT, nodeId, from, length);
                deliver(group, message.getLong(TO), message.segment(), message.offsetOf(DATA), length);
            }
            case EXIT -> {
                beginEvent(MailboxMessages.EXIT_EVENT, nodeId, from, 0);
                deliver(group, MailboxMessages.ALL, event.segment(), 0, 0);
            }
            case COMMITMENT -> {
                final CpgGroupMember member = group.find(nodeId, MailboxMessages.pid(from));
                if (member != null && member.incarnation() == from && length == ExitNotice.COMMITMENT_LENGTH) {
                    final byte[] commitment = new byte[length];
                    message.getBytes(DATA, commitment, length);
                    groups.commitments.put(member, commitment);
                }
            }
            default -> {
                // A later release may add types.
            }
        }
    }

    private void beginMulticast(final int type, final CpgGroup group, final long from, final long to) {
        head.putBytes(CpgExecMessages.GROUP, group.nameField)
                .putInt(CpgExecMessages.MULTICAST_PID, MailboxMessages.pid(from))
                .putInt(CpgExecMessages.MULTICAST_SOURCE, context.localNodeId())
                .putInt(TYPE, type)
                .putLong(FROM, from)
                .putLong(TO, to);
    }

    private void beginEvent(final int id, final int nodeId, final long incarnation, final int length) {
        event.putLong(MailboxMessages.EVENT_INCARNATION, incarnation)
                .putInt(MailboxMessages.EVENT_NODE_ID, nodeId)
                .putInt(MailboxMessages.EVENT_PID, MailboxMessages.pid(incarnation))
                .putHeader(id, event.length() + length, CsError.OK);
    }

    private void deliver(
            final CpgGroup group, final long to, final MemorySegment data, final long offset, final int length) {
        for (final CpgConnection connection : group.connections) {
            if (connection.isMailbox
                    && connection.receives()
                    && (to == MailboxMessages.ALL || to == connection.incarnation)) {
                connection.session.event(event.segment(), 0, event.length(), data, offset, length);
            }
        }
    }
}
