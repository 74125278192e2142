package org.gatun.engine.service.cpg;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.gatun.engine.service.MessageReader;
import org.gatun.ipc.message.Marshal;

/**
 * The cpg groups of the cluster and their member processes. A group stays in the table while it is referenced. Not
 * thread-safe.
 */
final class GroupTable {
    /** The processes of all groups, sorted by {@link CpgGroupMember#compare} and then by insertion. Read-only. */
    final List<CpgGroupMember> processes = new ArrayList<>();
    /** For each mailbox that runs in the process of its engine, the commitment to that engine's exit notice. */
    final Map<CpgGroupMember, byte[]> commitments = new LinkedHashMap<>();

    /** Not a hash table, in which a client could slow down other groups by choosing names that collide with theirs. */
    private final Map<ByteBuffer, CpgGroup> groups = new TreeMap<>();

    private final byte[] name = new byte[Marshal.CPG_NAME_TEXT_MAX];
    /** The key of each lookup, so that it does not allocate. */
    private final ByteBuffer lookupKey = ByteBuffer.wrap(name);

    /** The result of the last lookup, which is usually that of the next. */
    private CpgGroup last;

    /** Returns the group named by a {@code mar_cpg_name_t}, or {@code null} if there is none. */
    CpgGroup find(final MessageReader message, final long field) {
        if (!isValidName(message, field)) {
            return null;
        }
        final int length = message.getInt(field);
        message.getBytes(field + Marshal.NAME_TEXT, name, length);
        if (last == null || !last.hasName(name, length)) {
            last = groups.get(lookupKey.limit(length));
        }
        return last;
    }

    /** Returns the group named by a {@code mar_cpg_name_t}, creating it if necessary. A long name is truncated. */
    CpgGroup intern(final MessageReader message, final long field) {
        final byte[] bytes = Marshal.getCpgName(message.segment(), message.offsetOf(field));
        return groups.computeIfAbsent(ByteBuffer.wrap(bytes), key -> new CpgGroup(bytes));
    }

    /** Returns the node of the group's first process, or 0 if it has none. */
    int firstNodeIn(final String groupName) {
        final CpgGroup group = groups.get(StandardCharsets.UTF_8.encode(groupName));
        return group == null || group.processes.isEmpty()
                ? 0
                : group.processes.getFirst().nodeId();
    }

    static boolean isValidName(final MessageReader message, final long field) {
        return Integer.compareUnsigned(message.getInt(field), Marshal.CPG_NAME_TEXT_MAX) <= 0;
    }

    /** Removes the group if nothing refers to it any more. */
    void releaseIfUnused(final CpgGroup group) {
        if (group.isUnused()) {
            groups.remove(ByteBuffer.wrap(group.name), group);
            last = null;
        }
    }

    Stream<CpgGroup> all() {
        return groups.values().stream();
    }

    /** Returns all groups in the order in which synchronisation sends their events. */
    List<CpgGroup> sorted() {
        return all().sorted(CpgGroup::compareNames).toList();
    }

    void add(final CpgGroupMember process) {
        insert(processes, process);
        insert(process.group().processes, process);
    }

    /** Removes a process, and also its group if nothing else refers to it. */
    void remove(final CpgGroupMember process) {
        processes.remove(process);
        commitments.remove(process);
        process.group().processes.remove(process);
        releaseIfUnused(process.group());
    }

    private static void insert(final List<CpgGroupMember> list, final CpgGroupMember process) {
        int position = list.size();
        while (position > 0 && CpgGroupMember.compare(list.get(position - 1), process) > 0) {
            position--;
        }
        list.add(position, process);
    }
}
