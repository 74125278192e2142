package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.service.ExecHeader;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.ResponseHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronises the cpg process list after a membership change. Each member multicasts a down list (the nodes it lost)
 * and a join list (its local processes), then applies its own down list and all members' join lists. Not thread-safe.
 */
final class ProcessListSync {
    private static final Logger LOGGER = LoggerFactory.getLogger("CPG");
    private static final List<CpgGroupMember> NO_MEMBERS = List.of();

    private final Service service;
    private final ServiceContext context;
    private final GroupTable groups;
    private final ProcessList processes;
    private final CpgNotifier notifier;
    private final MemorySegment downListMessage = Arena.ofAuto().allocate(CpgExecMessages.DOWN_LIST_LENGTH, 8);
    /** Processes that the members announced in this synchronisation, in order of arrival. */
    private final List<CpgGroupMember> announced = new ArrayList<>();

    private int[] members = {};
    /**
     * Nodes that left since clients were last notified, including those that left during an aborted synchronisation and
     * have rejoined.
     */
    private int[] down = {};

    private boolean downListSent;

    ProcessListSync(
            final Service service,
            final ServiceContext context,
            final GroupTable groups,
            final ProcessList processes,
            final CpgNotifier notifier) {
        this.service = service;
        this.context = context;
        this.groups = groups;
        this.processes = processes;
        this.notifier = notifier;
    }

    void init(final int[] transitional, final int[] newMembers, final RingId ringId) {
        members = newMembers;
        notifier.ringId(ringId);
        down = missing(notifier.members(), transitional, down);
        downListSent = false;
        dropAnnounced();
    }

    /**
     * Multicasts the nodes that this node has lost (the down list), then its local group members (the join list).
     *
     * @return true once both have been sent
     */
    boolean process() {
        downListSent = downListSent || sendDownList();
        return downListSent && sendJoinList();
    }

    void activate() {
        notifier.members(members);
        removeDownNodes();
        addAnnounced();
        removeUnannounced();
        dropAnnounced();
        down = new int[0];
        notifier.totemConfigurationChanged();
    }

    void dropAnnounced() {
        dropAnnounced(process -> true);
    }

    /** Forgets a process that was announced during this synchronisation but has left its group since. */
    void dropAnnounced(final int nodeId, final int pid, final CpgGroup group) {
        dropAnnounced(process -> process.group() == group && process.is(nodeId, pid));
    }

    private void dropAnnounced(final Predicate<CpgGroupMember> filter) {
        for (int i = announced.size() - 1; i >= 0; i--) {
            if (filter.test(announced.get(i))) {
                final CpgGroup group = announced.remove(i).group();
                group.releaseAnnouncement();
                groups.releaseIfUnused(group);
            }
        }
    }

    /** Handles a member's down list, which precedes its join list, if it has one. */
    void onDownList(final int nodeId, final MemorySegment message, final long offset, final int length) {
        if (length < CpgExecMessages.LEFT_NODES) {
            return;
        }
        LOGGER.debug(
                "Received downlist: node={}, oldMembers={}, left={}",
                Integer.toUnsignedString(nodeId),
                Marshal.getInt(message, offset + CpgExecMessages.OLD_MEMBERS),
                Marshal.getInt(message, offset + CpgExecMessages.LEFT_COUNT));
        // Announcements from an aborted synchronisation may arrive after the next one has started.
        dropAnnounced(process -> process.nodeId() == nodeId);
    }

    /** Handles a member's join list by recording its processes as announced. */
    void onJoinList(final int nodeId, final MemorySegment message, final long offset, final int length) {
        if (length < CpgExecMessages.ENTRIES) {
            return;
        }
        final int size = Math.clamp(ResponseHeader.size(message, offset), CpgExecMessages.ENTRIES, length);
        final int count = (size - CpgExecMessages.ENTRIES) / CpgExecMessages.ENTRY_LENGTH;
        for (int i = 0; i < count; i++) {
            final long entry = offset + CpgExecMessages.ENTRIES + (long) i * CpgExecMessages.ENTRY_LENGTH;
            final CpgGroup group = groups.intern(message, entry + CpgExecMessages.ENTRY_GROUP);
            group.retainForAnnouncement();
            announced.add(new CpgGroupMember(nodeId, Marshal.getInt(message, entry), group));
        }
    }

    private boolean sendDownList() {
        final int count = Math.min(down.length, NodeIds.MAX);
        Marshal.clear(downListMessage, 0, CpgExecMessages.DOWN_LIST_LENGTH);
        ExecHeader.put(downListMessage, 0, CpgService.ID, CpgExecMessages.DOWN_LIST, CpgExecMessages.DOWN_LIST_LENGTH);
        Marshal.putInt(downListMessage, CpgExecMessages.OLD_MEMBERS, notifier.members().length);
        Marshal.putInt(downListMessage, CpgExecMessages.LEFT_COUNT, count);
        for (int i = 0; i < count; i++) {
            Marshal.putInt(downListMessage, CpgExecMessages.LEFT_NODES + 4L * i, down[i]);
        }
        return context.multicast(service, CpgExecMessages.DOWN_LIST, downListMessage, CpgExecMessages.DOWN_LIST_LENGTH);
    }

    private boolean sendJoinList() {
        final List<CpgGroupMember> local = processes.all().stream()
                .filter(process -> process.nodeId() == context.localNodeId())
                .toList();
        if (local.isEmpty()) {
            return true;
        }
        final int length = CpgExecMessages.ENTRIES + local.size() * CpgExecMessages.ENTRY_LENGTH;
        final MemorySegment message = Arena.ofAuto().allocate(length, 8);
        ResponseHeader.putRaw(message, 0, ExecHeader.id(CpgService.ID, CpgExecMessages.JOIN_LIST), length, 0);
        int entry = CpgExecMessages.ENTRIES;
        for (final CpgGroupMember process : local) {
            Marshal.putInt(message, entry, process.pid());
            MemorySegment.copy(
                    process.group().nameField(),
                    0,
                    message,
                    entry + CpgExecMessages.ENTRY_GROUP,
                    Marshal.CPG_NAME_LENGTH);
            entry += CpgExecMessages.ENTRY_LENGTH;
        }
        return context.multicast(service, CpgExecMessages.JOIN_LIST, message, length);
    }

    private void removeDownNodes() {
        for (final CpgGroup group : groups.sorted()) {
            final List<CpgGroupMember> left = new ArrayList<>();
            for (final CpgGroupMember process : group.processes()) {
                if (NodeIds.contains(down, process.nodeId())) {
                    left.add(process);
                }
            }
            if (!left.isEmpty()) {
                notifier.groupChanged(group, context.localNodeId(), NO_MEMBERS, 0, left, CpgMessages.REASON_NODE_DOWN);
                left.forEach(processes::remove);
            }
        }
    }

    private void addAnnounced() {
        final List<CpgGroupMember> added = new ArrayList<>();
        for (int i = announced.size() - 1; i >= 0; i--) {
            final CpgGroupMember process = announced.get(i);
            if (process.nodeId() != context.localNodeId()
                    && process.group().find(process.nodeId(), process.pid()) == null) {
                processes.add(process);
                added.add(process);
            }
        }
        for (final CpgGroup group : groups.sorted()) {
            final List<CpgGroupMember> joined = new ArrayList<>();
            for (final CpgGroupMember process : added) {
                if (process.group() == group) {
                    joined.add(process);
                }
            }
            if (!joined.isEmpty()) {
                notifier.groupChanged(group, context.localNodeId(), joined, CpgMessages.REASON_NODE_UP, NO_MEMBERS, 0);
            }
        }
    }

    private void removeUnannounced() {
        final Set<CpgGroupMember> alive = new HashSet<>(announced);
        for (final CpgGroupMember process : List.copyOf(processes.all())) {
            if (process.nodeId() != context.localNodeId() && !alive.contains(process)) {
                notifier.groupChanged(
                        process.group(),
                        context.localNodeId(),
                        NO_MEMBERS,
                        0,
                        List.of(process),
                        CpgMessages.REASON_PROCESS_DOWN);
                processes.remove(process);
            }
        }
    }

    /** Returns the elements of {@code some} that are not in {@code others} or are in {@code also}. */
    private static int[] missing(final int[] some, final int[] others, final int[] also) {
        return Arrays.stream(some)
                .filter(id -> !NodeIds.contains(others, id) || NodeIds.contains(also, id))
                .toArray();
    }
}
