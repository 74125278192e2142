package org.gatun.engine.service.cpg;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.EventSequencer;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.MailboxMessages;
import org.gatun.ipc.message.ResponseHeader;
import org.slf4j.Logger;

/** Builds cpg configuration change events and sends them to local clients. Not thread-safe. */
final class CpgNotifier {
    private static final Logger LOGGER = Loggers.get("CPG");
    /** Capacity of each member list in libcpg. More entries would overflow its buffer. */
    private static final int LIST_MAX = 128;

    /** All connections that are not finalised, newest first. */
    final List<CpgConnection> connections = new CopyOnWriteArrayList<>();
    /** Ring id of the most recently started synchronisation. */
    RingId ringId = RingId.NONE;
    /** Members of the most recently completed synchronisation. */
    int[] members = {};

    private final MessageWriter writer = new MessageWriter();
    /** The end of a configuration event, for clients that have an incarnation. */
    private final MessageWriter incarnations = new MessageWriter();

    private final CpgEventGate gate;

    CpgNotifier(final CpgEventGate gate) {
        this.gate = gate;
    }

    /** Reports processes that have joined a group. They are already in the process list. */
    void joined(final CpgGroup group, final List<CpgGroupMember> joined, final int reason) {
        groupChanged(group, joined, CpgMessages.CONFIGURATION_JOINED, reason);
    }

    /** Reports processes that leave a group. They are still in the process list. */
    void left(final CpgGroup group, final List<CpgGroupMember> left, final int reason) {
        groupChanged(group, left, CpgMessages.CONFIGURATION_LEFT, reason);
    }

    /**
     * Reports a membership change to the group's connections, then sends the initial ring configuration to connections
     * that are waiting for it.
     *
     * @param countField the field of the event that counts the changed processes, as joined or as left
     */
    private void groupChanged(
            final CpgGroup group, final List<CpgGroupMember> changed, final int countField, final int reason) {
        final List<CpgGroupMember> ordinary = CpgGroupMember.ordinary(changed);
        if (!ordinary.isEmpty()) {
            sendToOrdinaryClients(group, ordinary, countField, reason);
        }
        for (final CpgConnection connection : group.connections) {
            if (connection.receives() && connection.isMailbox) {
                sendToMailbox(connection, changed, countField, reason);
            }
        }
        for (final CpgConnection connection : connections) {
            if (connection.wantsInitialTotemConfiguration && !connection.hasInitialTotemConfiguration) {
                sendTotemConfiguration(connection);
                connection.hasInitialTotemConfiguration = true;
            }
        }
    }

    private void sendToOrdinaryClients(
            final CpgGroup group, final List<CpgGroupMember> changed, final int countField, final int reason) {
        final List<CpgGroupMember> all = CpgGroupMember.ordinary(group.processes);
        if (all.size() > LIST_MAX && Arrays.stream(group.connections).anyMatch(connection -> !connection.isMailbox)) {
            LOGGER.warn(
                    "Process group has too many members for one client notification: reporting only the first {}",
                    LIST_MAX);
        }
        final List<CpgGroupMember> current = all.stream()
                .filter(process -> countField == CpgMessages.CONFIGURATION_JOINED || !changed.contains(process))
                .limit(LIST_MAX)
                .toList();
        putChange(group, current, changed.stream().limit(LIST_MAX).toList(), countField, reason);
        for (final CpgConnection connection : group.connections) {
            if (connection.receives() && !connection.isMailbox) {
                sendChange(connection);
            }
        }
    }

    /** Reports the present members to a mailbox whose own join is about to be reported. */
    void introduceMembers(final CpgConnection mailbox) {
        sendToMailbox(mailbox, mailbox.group.processes, CpgMessages.CONFIGURATION_JOINED, CpgMessages.REASON_JOIN);
    }

    /**
     * A mailbox keeps its own list of the members, so it gets only changes. Clients do not see each other, or a restart of n
     * of them would cost n * n events.
     */
    private void sendToMailbox(
            final CpgConnection mailbox, final List<CpgGroupMember> all, final int countField, final int reason) {
        final List<CpgGroupMember> changed = new ArrayList<>();
        for (final CpgGroupMember member : all) {
            final boolean isServer = MailboxMessages.isMailbox(member.pid(), member.incarnation())
                    && MailboxMessages.isServer(member.incarnation());
            if (isServer || mailbox.isServerMailbox() || member.incarnation() == mailbox.incarnation) {
                changed.add(member);
            }
        }
        for (int from = 0; from < changed.size(); from += LIST_MAX) {
            final List<CpgGroupMember> part = changed.subList(from, Math.min(from + LIST_MAX, changed.size()));
            putChange(mailbox.group, List.of(), part, countField, reason);
            sendChange(mailbox);
        }
    }

    private void putChange(
            final CpgGroup group,
            final List<CpgGroupMember> listed,
            final List<CpgGroupMember> changes,
            final int countField,
            final int reason) {
        writer.begin(CpgMessages.configurationLength(listed.size() + changes.size()))
                .putBytes(CpgMessages.EVENT_GROUP, group.nameField)
                .putLong(CpgMessages.CONFIGURATION_MEMBERS, listed.size())
                .putLong(countField, changes.size());
        CpgGroupMember.putAll(writer, CpgMessages.CONFIGURATION_RECORDS, listed, CpgMessages.REASON_UNDEFINED);
        CpgGroupMember.putAll(writer, CpgMessages.configurationLength(listed.size()), changes, reason);
        incarnations.begin((listed.size() + changes.size()) * Long.BYTES);
        CpgGroupMember.putIncarnations(incarnations, 0, listed);
        CpgGroupMember.putIncarnations(incarnations, listed.size() * Long.BYTES, changes);
    }

    private void sendChange(final CpgConnection connection) {
        final int extra = connection.incarnation == 0 ? 0 : incarnations.length();
        writer.putHeader(CpgMessages.CONFIGURATION_EVENT, writer.length() + extra, CsError.OK);
        gate.send(connection, EventSequencer.Kind.VIEW, writer, incarnations.segment(), 0, extra);
        connection.isInterrupted = true;
    }

    /**
     * Sends the end-of-ring marker. Clients that have not joined get it too, because a join may complete in the
     * transitional configuration.
     */
    void ringEnded() {
        writer.begin(ResponseHeader.LENGTH);
        for (final CpgConnection connection : connections) {
            if (connection.hasDatagrams) {
                send(connection, CpgMessages.RING_END_EVENT);
                // The next synchronisation reports the ring. An earlier report would end the client's discarding.
                connection.hasInitialTotemConfiguration = true;
            }
        }
    }

    /** Reports the ring's configuration to all connections. */
    void totemConfigurationChanged() {
        connections.forEach(this::sendTotemConfiguration);
    }

    private void sendTotemConfiguration(final CpgConnection connection) {
        writer.begin(CpgMessages.totemConfigurationLength(members.length))
                .putRingId(CpgMessages.TOTEM_RING_NODE_ID, ringId)
                .putInt(CpgMessages.TOTEM_COUNT, members.length)
                .putInts(CpgMessages.TOTEM_NODE_IDS, members);
        send(connection, CpgMessages.TOTEM_CONFIGURATION_EVENT);
    }

    private void send(final CpgConnection connection, final int id) {
        writer.putHeader(id, writer.length(), CsError.OK);
        gate.send(connection, EventSequencer.Kind.VIEW, writer, writer.segment(), 0, 0);
    }
}
