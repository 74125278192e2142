package org.gatun.engine.service.cpg;

import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;

/**
 * Forwards datagrams between the members of a group on two nodes, if both have enabled them. Invalid ones are dropped.
 * Does not allocate. Not thread-safe.
 * <pre>
 *  offset  size  field        type     meaning
 *       0     4  service      u32      2
 *       4     4  pid          u32      the sender
 *       8   136  group        name136
 *     144     8  incarnation  u64      of the sender, or 0
 *     152     n  data                  extends to the end of the frame
 * </pre>
 */
final class CpgDatagrams {
    private static final int PID = 4;
    private static final int GROUP = 8;
    private static final int INCARNATION = 144;
    private static final int DATA = 152;

    private final ServiceContext context;
    private final GroupTable groups;
    private final MessageWriter head = new MessageWriter().begin(DATA);
    private final MessageWriter event = new MessageWriter().begin(CpgMessages.DATAGRAM_EVENT_DATA);

    CpgDatagrams(final ServiceContext context, final GroupTable groups) {
        this.context = context;
        this.groups = groups;
    }

    void send(final CpgConnection connection, final MessageReader request) {
        final int length = request.getInt(CpgMessages.DATAGRAM_LENGTH);
        final int maxLength = Math.min(request.length() - CpgMessages.DATAGRAM_DATA, CpgMessages.DATAGRAM_MAX);
        if (connection.hasDatagrams && connection.canSend() && length >= 0 && length <= maxLength) {
            head.putInt(PID, connection.pid)
                    .putBytes(GROUP, connection.group.nameField)
                    .putLong(INCARNATION, connection.incarnation);
            final int target = request.getInt(CpgMessages.DATAGRAM_TARGET);
            context.sendDatagram(target, head, request.segment(), request.offsetOf(CpgMessages.DATAGRAM_DATA), length);
        }
    }

    /** Passes a member's datagram to the local members, except those whose events are deferred or backlogged. */
    void onDatagram(final MessageReader datagram, final int nodeId) {
        final int length = datagram.length() - DATA;
        final CpgGroup group = length < 0 || length > CpgMessages.DATAGRAM_MAX ? null : groups.find(datagram, GROUP);
        final CpgGroupMember sender = group == null ? null : group.find(nodeId, datagram.getInt(PID));
        // A datagram can overtake its sender's join, or arrive after that of a successor with the same pid.
        if (sender == null || sender.incarnation() != datagram.getLong(INCARNATION)) {
            return;
        }
        event.putInt(CpgMessages.DATAGRAM_EVENT_NODE_ID, nodeId)
                .putInt(CpgMessages.DATAGRAM_EVENT_PID, datagram.getInt(PID))
                .putInt(CpgMessages.DATAGRAM_EVENT_LENGTH, length)
                .putHeader(CpgMessages.DATAGRAM_EVENT, event.length() + length, CsError.OK);
        final long data = datagram.offsetOf(DATA);
        for (final CpgConnection to : group.connections) {
            if (to.hasDatagrams
                    && to.receives()
                    && !to.isDeferred
                    && !context.sequencer().isDelaying(to.client)
                    && !to.client.isQueueing()) {
                to.client.event(event.segment(), 0, event.length(), datagram.segment(), data, length);
            }
        }
    }
}
