package org.gatun.engine.service.cpg;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.SyncService;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.RequestHeader;
import org.slf4j.Logger;

/**
 * Synchronises the cpg process list after a membership change. Each member multicasts a down list (the nodes it lost)
 * and a join list (its local processes), then applies its own down list and all members' join lists. Not thread-safe.
 */
final class ProcessListSync implements SyncService {
    private static final Logger LOGGER = Loggers.get("CPG");

    private final ServiceContext context;
    private final GroupTable groups;
    private final CpgNotifier notifier;
    private final MessageWriter writer = new MessageWriter();
    /** Processes that the members announced in this synchronisation, in order of arrival. */
    private final List<CpgGroupMember> announced = new ArrayList<>();

    private int[] members = {};
    /**
     * Nodes that left since clients were last notified, including those that left during an aborted synchronisation and
     * have rejoined.
     */
    private int[] down = {};

    private boolean downListSent;

    ProcessListSync(final ServiceContext context, final GroupTable groups, final CpgNotifier notifier) {
        this.context = context;
        this.groups = groups;
        this.notifier = notifier;
    }

    @Override
    public void syncInit(final int[] transitional, final int[] newMembers, final RingId ringId) {
        members = newMembers;
        notifier.ringId = ringId;
        down = Arrays.stream(notifier.members)
                .filter(id -> !NodeIds.contains(transitional, id) || NodeIds.contains(down, id))
                .toArray();
        downListSent = false;
        dropAnnounced(process -> true);
    }

    @Override
    public boolean syncProcess() {
        downListSent = downListSent || sendDownList();
        return downListSent && sendJoinList();
    }

    @Override
    public void syncActivate() {
        notifier.members = members;
        removeDownNodes();
        removePredecessors();
        addAnnounced();
        removeUnannounced();
        dropAnnounced(process -> true);
        down = new int[0];
        notifier.totemConfigurationChanged();
    }

    @Override
    public void syncAbort() {
        dropAnnounced(process -> true);
    }

    /** Forgets the matching processes that were announced during this synchronisation. */
    void dropAnnounced(final Predicate<CpgGroupMember> filter) {
        for (int i = announced.size() - 1; i >= 0; i--) {
            if (filter.test(announced.get(i))) {
                final CpgGroup group = announced.remove(i).group();
                group.announcements--;
                groups.releaseIfUnused(group);
            }
        }
    }

    /** Handles a member's down list, which precedes its join list, if it has one. */
    void onDownList(final MessageReader message, final int nodeId) {
        LOGGER.debug(
                "Received downlist: node={}, oldMembers={}, left={}",
                Integer.toUnsignedString(nodeId),
                message.getInt(CpgExecMessages.OLD_MEMBERS),
                message.getInt(CpgExecMessages.LEFT_COUNT));
        // Announcements from an aborted synchronisation may arrive after the next one has started.
        dropAnnounced(process -> process.nodeId() == nodeId);
    }

    /** Handles a member's join list by recording its processes as announced. */
    void onJoinList(final MessageReader message, final int nodeId) {
        final boolean hasIncarnations = message.length() > message.getInt(RequestHeader.SIZE);
        final int count = (message.length() - CpgExecMessages.ENTRIES)
                / (CpgExecMessages.ENTRY_LENGTH + (hasIncarnations ? Long.BYTES : 0));
        final int size = CpgExecMessages.ENTRIES + count * CpgExecMessages.ENTRY_LENGTH;
        for (int i = 0; i < count; i++) {
            final int entry = CpgExecMessages.ENTRIES + i * CpgExecMessages.ENTRY_LENGTH;
            final long incarnation = CpgExecMessages.incarnation(message, size, count, i);
            final CpgGroup group = groups.intern(message, entry + CpgExecMessages.ENTRY_GROUP);
            group.announcements++;
            announced.add(new CpgGroupMember(nodeId, message.getInt(entry), incarnation, group));
        }
    }

    private boolean sendDownList() {
        writer.begin(CpgExecMessages.DOWN_LIST_LENGTH)
                .putInt(CpgExecMessages.OLD_MEMBERS, notifier.members.length)
                .putInt(CpgExecMessages.LEFT_COUNT, down.length)
                .putInts(CpgExecMessages.LEFT_NODES, down);
        return context.multicast(CpgExecMessages.DOWN_LIST, writer);
    }

    private boolean sendJoinList() {
        final List<CpgGroupMember> local = new ArrayList<>(select(groups.processes, this::isLocal));
        local.sort(Comparator.comparing(CpgGroupMember::isMailbox));
        final int declaredSize =
                CpgExecMessages.ENTRIES + CpgGroupMember.ordinary(local).size() * CpgExecMessages.ENTRY_LENGTH;
        final int size = CpgExecMessages.ENTRIES + local.size() * CpgExecMessages.ENTRY_LENGTH;
        if (local.stream().anyMatch(process -> process.incarnation() != 0)) {
            CpgGroupMember.putIncarnations(writer.begin(size + local.size() * Long.BYTES), size, local);
        } else {
            writer.begin(size);
        }
        int entry = CpgExecMessages.ENTRIES;
        for (final CpgGroupMember process : local) {
            writer.putInt(entry, process.pid())
                    .putBytes(entry + CpgExecMessages.ENTRY_GROUP, process.group().nameField);
            entry += CpgExecMessages.ENTRY_LENGTH;
        }
        return local.isEmpty() || context.multicast(CpgExecMessages.JOIN_LIST, declaredSize, writer);
    }

    private void removeDownNodes() {
        for (final CpgGroup group : groups.sorted()) {
            final List<CpgGroupMember> left = select(group.processes, each -> NodeIds.contains(down, each.nodeId()));
            if (!left.isEmpty()) {
                notifier.left(group, left, CpgMessages.REASON_NODE_DOWN);
                left.forEach(groups::remove);
            }
        }
    }

    /** Removes each process whose leave this node has missed, and whose pid now belongs to another incarnation. */
    private void removePredecessors() {
        for (final CpgGroupMember process : select(announced, each -> !isLocal(each))) {
            final CpgGroupMember known = process.group().find(process.nodeId(), process.pid());
            if (known != null && !known.equals(process)) {
                notifier.left(known.group(), List.of(known), CpgMessages.REASON_NODE_DOWN);
                groups.remove(known);
            }
        }
    }

    private void addAnnounced() {
        final Map<CpgGroup, List<CpgGroupMember>> joined = new HashMap<>();
        for (final CpgGroupMember process : announced.reversed()) {
            if (!isLocal(process) && process.group().find(process.nodeId(), process.pid()) == null) {
                groups.add(process);
                joined.computeIfAbsent(process.group(), group -> new ArrayList<>())
                        .add(process);
            }
        }
        for (final CpgGroup group : groups.sorted()) {
            if (joined.containsKey(group)) {
                notifier.joined(group, joined.get(group), CpgMessages.REASON_NODE_UP);
            }
        }
    }

    private void removeUnannounced() {
        final Set<CpgGroupMember> alive = new HashSet<>(announced);
        for (final CpgGroupMember process : select(groups.processes, each -> !isLocal(each) && !alive.contains(each))) {
            notifier.left(process.group(), List.of(process), CpgMessages.REASON_PROCESS_DOWN);
            groups.remove(process);
        }
    }

    private boolean isLocal(final CpgGroupMember process) {
        return process.nodeId() == context.localNodeId();
    }

    private static List<CpgGroupMember> select(final List<CpgGroupMember> all, final Predicate<CpgGroupMember> filter) {
        return all.stream().filter(filter).toList();
    }
}
