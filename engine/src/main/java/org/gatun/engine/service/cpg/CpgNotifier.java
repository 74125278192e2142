package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.service.RingIdCodec;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.ResponseHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds cpg configuration change events and sends them to local clients. Not thread-safe. */
final class CpgNotifier {
    private static final Logger LOGGER = LoggerFactory.getLogger("CPG");
    /** Capacity of each member list in libcpg. More entries would overflow its buffer. */
    private static final int LIST_MAX = 128;

    private final MemorySegment configuration =
            Arena.ofAuto().allocate(CpgMessages.configurationLength(3 * LIST_MAX), 8);
    private final MemorySegment totemConfiguration =
            Arena.ofAuto().allocate(CpgMessages.totemConfigurationLength(NodeIds.MAX), 8);
    /** All connections that are not finalised, newest first. */
    private CpgConnection[] connections = {};
    /** Ring id of the most recently started synchronisation. */
    private RingId ringId = RingId.NONE;
    /** Members of the most recently completed synchronisation. */
    private int[] members = {};

    void add(final CpgConnection connection) {
        connections = CpgConnection.with(connections, connection);
    }

    void remove(final CpgConnection connection) {
        connections = CpgConnection.without(connections, connection);
    }

    void ringId(final RingId newRingId) {
        ringId = newRingId;
    }

    void members(final int[] newMembers) {
        members = newMembers;
    }

    /** Returns the members of the most recently completed synchronisation. */
    int[] members() {
        return members;
    }

    /**
     * Reports a membership change to the group's connections, then sends the initial ring configuration to connections
     * that are waiting for it.
     *
     * @param joined the joining processes, already in the process list
     * @param left the leaving processes, possibly still in the process list
     */
    void groupChanged(
            final CpgGroup group,
            final int localNodeId,
            final List<CpgGroupMember> joined,
            final int joinReason,
            final List<CpgGroupMember> left,
            final int leaveReason) {
        completeJoins(group, localNodeId, joined);
        sendConfiguration(group, joined, joinReason, left, leaveReason);
        for (final CpgConnection connection : connections) {
            if (connection.wantsInitialTotemConfiguration()) {
                sendTotemConfiguration(connection, putTotemConfiguration());
                connection.initialTotemConfigurationSent();
            }
        }
    }

    /** Reports the ring's configuration to all connections. */
    void totemConfigurationChanged() {
        final int length = putTotemConfiguration();
        for (final CpgConnection connection : connections) {
            sendTotemConfiguration(connection, length);
        }
    }

    private static void completeJoins(final CpgGroup group, final int localNodeId, final List<CpgGroupMember> joined) {
        for (final CpgGroupMember process : joined) {
            if (process.nodeId() == localNodeId) {
                for (final CpgConnection connection : group.connections()) {
                    if (connection.pid() == process.pid()) {
                        connection.joinCompleted();
                    }
                }
            }
        }
    }

    private void sendConfiguration(
            final CpgGroup group,
            final List<CpgGroupMember> joined,
            final int joinReason,
            final List<CpgGroupMember> left,
            final int leaveReason) {
        if (group.connections().length == 0) {
            return;
        }
        int position = CpgMessages.CONFIGURATION_RECORDS;
        int memberCount = 0;
        for (final CpgGroupMember process : group.processes()) {
            if (memberCount < LIST_MAX && !left.contains(process)) {
                CpgMessages.putRecord(
                        configuration, position, process.nodeId(), process.pid(), CpgMessages.REASON_UNDEFINED);
                position += CpgMessages.RECORD_LENGTH;
                memberCount++;
            }
        }
        final int leftCount = putRecords(position, left, leaveReason);
        position += leftCount * CpgMessages.RECORD_LENGTH;
        final int joinedCount = putRecords(position, joined, joinReason);
        position += joinedCount * CpgMessages.RECORD_LENGTH;
        if (group.processes().size() > LIST_MAX || left.size() > leftCount || joined.size() > joinedCount) {
            LOGGER.warn(
                    "Process group has too many members for one client notification: reporting only the first {}",
                    LIST_MAX);
        }
        ResponseHeader.put(configuration, 0, CpgMessages.CONFIGURATION_EVENT, position, CsError.OK);
        MemorySegment.copy(group.nameField(), 0, configuration, CpgMessages.EVENT_GROUP, Marshal.CPG_NAME_LENGTH);
        Marshal.putLong(configuration, CpgMessages.CONFIGURATION_MEMBERS, memberCount);
        Marshal.putLong(configuration, CpgMessages.CONFIGURATION_JOINED, joinedCount);
        Marshal.putLong(configuration, CpgMessages.CONFIGURATION_LEFT, leftCount);
        for (final CpgConnection connection : group.connections()) {
            if (connection.receives()) {
                connection.session().event(configuration, 0, position, configuration, 0, 0);
                connection.configurationChanged();
            }
        }
    }

    private int putRecords(final int position, final List<CpgGroupMember> processes, final int reason) {
        final int count = Math.min(processes.size(), LIST_MAX);
        for (int i = 0; i < count; i++) {
            final CpgGroupMember process = processes.get(i);
            CpgMessages.putRecord(
                    configuration,
                    position + (long) i * CpgMessages.RECORD_LENGTH,
                    process.nodeId(),
                    process.pid(),
                    reason);
        }
        return count;
    }

    private int putTotemConfiguration() {
        final int count = Math.min(members.length, NodeIds.MAX);
        final int length = CpgMessages.totemConfigurationLength(count);
        ResponseHeader.put(totemConfiguration, 0, CpgMessages.TOTEM_CONFIGURATION_EVENT, length, CsError.OK);
        RingIdCodec.write(ringId, totemConfiguration, CpgMessages.TOTEM_RING_NODE_ID);
        Marshal.putInt(totemConfiguration, CpgMessages.TOTEM_COUNT, count);
        for (int i = 0; i < count; i++) {
            Marshal.putInt(totemConfiguration, CpgMessages.TOTEM_NODE_IDS + 4L * i, members[i]);
        }
        Marshal.putInt(totemConfiguration, CpgMessages.TOTEM_NODE_IDS + 4L * count, 0);
        return length;
    }

    private void sendTotemConfiguration(final CpgConnection connection, final int length) {
        connection.session().event(totemConfiguration, 0, length, totemConfiguration, 0, 0);
    }
}
