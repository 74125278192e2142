package org.gatun.engine.service.cpg;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.MessageKind;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.MailboxMessages;
import org.gatun.ipc.message.RequestHeader;

/**
 * Encodes what other nodes must know about mailboxes, and forwards their messages. One for a local mailbox goes straight to its
 * connection. Everything else follows the declared end of an empty JOIN_LIST (see {@link CpgExecMessages}), which C corosync
 * ignores. It must not learn of a mailbox, because it crashes if more than 128 members of a group join or leave at once.
 * <pre>
 *  offset  size  field  type     meaning
 *      16     4  type   u32      1: message; 2: exit; 3: commitment (see {@link MailboxExits}); 4: join; 5: leave
 *      20     4  reason u32      of a leave
 *      24   136  group  name136
 *     160     8  from   u64      the incarnation of the sender, or of the mailbox whose process has exited
 *     168     8  to     u64      the incarnation of the addressee of a message, or 0
 *     176     n  data            the message or the commitment; extends to the end
 * </pre>
 * Forwarding does not allocate. Not thread-safe.
 */
final class CpgMailboxes {
    private static final int TYPE = 16;
    private static final int REASON = 20;
    private static final int GROUP = CpgExecMessages.ENTRIES;
    private static final int FROM = 160;
    private static final int TO = 168;
    private static final int DATA = 176;

    private static final long NO_ADDRESSEE = 0;

    private static final int MESSAGE = 1;
    private static final int EXIT = 2;
    private static final int COMMITMENT = 3;
    private static final int JOIN = 4;
    private static final int LEAVE = 5;

    private final CpgDelivery delivery;
    private final ServiceContext context;
    private final GroupTable groups;
    private final MailboxBackpressure backpressure;
    private final MessageWriter head = new MessageWriter().begin(DATA);
    private final MessageWriter event = new MessageWriter().begin(MailboxMessages.EVENT_DATA);

    CpgMailboxes(final ServiceContext context, final GroupTable groups, final CpgDelivery delivery) {
        this.delivery = delivery;
        this.context = context;
        this.groups = groups;
        backpressure = new MailboxBackpressure(context.timers());
    }

    /** Returns whether a JOIN_LIST is for {@link #onMessage}. */
    static boolean matches(final MessageReader list) {
        return list.length() >= DATA
                && list.getInt(RequestHeader.SIZE) == CpgExecMessages.ENTRIES
                && list.getInt(TYPE) != 0;
    }

    /** Sends the join of a mailbox, and returns false if the send queue is full. */
    boolean sendJoin(final MemorySegment nameField, final long incarnation) {
        beginMulticast(JOIN, nameField, incarnation, NO_ADDRESSEE);
        return context.multicast(CpgExecMessages.JOIN_LIST, CpgExecMessages.ENTRIES, head);
    }

    /** Sends the leave of a mailbox, and returns false if the send queue is full. */
    boolean sendLeave(final MemorySegment nameField, final long incarnation, final int reason) {
        beginMulticast(LEAVE, nameField, incarnation, NO_ADDRESSEE);
        return context.multicast(CpgExecMessages.JOIN_LIST, CpgExecMessages.ENTRIES, head.putInt(REASON, reason));
    }

    /** Forwards a client's message unless it is invalid, and returns false if the send queue is full. */
    boolean send(final CpgConnection from, final MessageReader request) {
        final int length = request.length() - MailboxMessages.SEND_DATA;
        if (!from.isMailbox || !from.canSend() || length > MailboxMessages.DATA_MAX) {
            return true;
        }
        final long to = request.getLong(MailboxMessages.SEND_INCARNATION);
        final long data = request.offsetOf(MailboxMessages.SEND_DATA);
        if (request.getInt(MailboxMessages.SEND_NODE_ID) == context.localNodeId()) {
            beginEvent(MailboxMessages.MESSAGE_EVENT, context.localNodeId(), from.incarnation, length);
            final CpgConnection addressee = localMailbox(from.group, to);
            if (addressee != null && backpressure.admits(addressee)) {
                addressee.client.event(event.segment(), 0, event.length(), request.segment(), data, length);
                backpressure.onDelivered(from, addressee, event.length() + length);
            }
            return true;
        }
        beginMulticast(MESSAGE, from.group.nameField, from.incarnation, to);
        return multicast(request.segment(), data, length);
    }

    /** Reports that the process of a mailbox has exited, and returns false if the send queue is full. */
    boolean sendExit(final CpgGroup group, final long incarnation) {
        beginMulticast(EXIT, group.nameField, incarnation, NO_ADDRESSEE);
        return multicast(head.segment(), 0, 0);
    }

    /** Announces that the exit notice with this commitment will also prove the exit of a mailbox's process. */
    void sendCommitment(final CpgConnection mailbox, final MemorySegment commitment) {
        beginMulticast(COMMITMENT, mailbox.group.nameField, mailbox.incarnation, NO_ADDRESSEE);
        multicast(commitment, 0, ExitNotice.COMMITMENT_LENGTH);
    }

    private boolean multicast(final MemorySegment data, final long offset, final int length) {
        return context.multicast(
                CpgExecMessages.JOIN_LIST, CpgExecMessages.ENTRIES, MessageKind.AGREED, head, data, offset, length);
    }

    void onMessage(final MessageReader message, final int nodeId) {
        final long from = message.getLong(FROM);
        if (message.getInt(TYPE) == JOIN && GroupTable.isValidName(message, GROUP)) {
            delivery.join(new CpgGroupMember(nodeId, MailboxMessages.pid(from), from, groups.intern(message, GROUP)));
            return;
        }
        final CpgGroup group = groups.find(message, GROUP);
        final int length = message.length() - DATA;
        if (group == null || length > MailboxMessages.DATA_MAX) {
            return;
        }
        switch (message.getInt(TYPE)) {
            case LEAVE -> delivery.leave(group, nodeId, MailboxMessages.pid(from), message.getInt(REASON));
            case MESSAGE -> {
                group.traffic.record(
                        length, /* endsMessage= */ true, context.timers().nowNs());
                beginEvent(MailboxMessages.MESSAGE_EVENT, nodeId, from, length);
                final CpgConnection addressee = localMailbox(group, message.getLong(TO));
                if (addressee != null && backpressure.admitsRemote(from, addressee, event.length() + length)) {
                    addressee.client.event(
                            event.segment(), 0, event.length(), message.segment(), message.offsetOf(DATA), length);
                }
            }
            case EXIT -> {
                beginEvent(MailboxMessages.EXIT_EVENT, nodeId, from, 0);
                for (final CpgConnection connection : group.connections) {
                    if (connection.isServerMailbox() && connection.receives()) {
                        connection.client.event(event.segment(), 0, event.length(), event.segment(), 0, 0);
                    }
                }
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

    private void beginMulticast(final int type, final MemorySegment nameField, final long from, final long to) {
        head.putBytes(GROUP, nameField)
                .putInt(TYPE, type)
                .putInt(REASON, 0)
                .putLong(FROM, from)
                .putLong(TO, to);
    }

    private void beginEvent(final int id, final int nodeId, final long incarnation, final int length) {
        event.putLong(MailboxMessages.EVENT_INCARNATION, incarnation)
                .putInt(MailboxMessages.EVENT_NODE_ID, nodeId)
                .putInt(MailboxMessages.EVENT_PID, MailboxMessages.pid(incarnation))
                .putHeader(id, event.length() + length, CsError.OK);
    }

    /** Returns the local mailbox with an incarnation, or {@code null} if there is none. */
    private static CpgConnection localMailbox(final CpgGroup group, final long to) {
        for (final CpgConnection connection : group.connections) {
            if (connection.isMailbox && connection.receives() && to == connection.incarnation) {
                return connection;
            }
        }
        return null;
    }
}
