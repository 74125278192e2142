package org.gatun.engine.service.cpg;

import java.util.ArrayList;
import java.util.List;

/**
 * The processes of all cpg groups in the cluster, sorted by {@link CpgGroupMember#compare}, with ties in insertion
 * order. Not thread-safe.
 */
final class ProcessList {
    private final List<CpgGroupMember> processes = new ArrayList<>();
    private final GroupTable groups;

    ProcessList(final GroupTable groups) {
        this.groups = groups;
    }

    void add(final CpgGroupMember process) {
        insert(processes, process);
        insert(process.group().processes(), process);
    }

    /** Removes a process, and also its group if nothing else refers to it. */
    void remove(final CpgGroupMember process) {
        processes.remove(process);
        process.group().processes().remove(process);
        groups.releaseIfUnused(process.group());
    }

    /** Returns all processes. The caller must not modify the list. */
    List<CpgGroupMember> all() {
        return processes;
    }

    private static void insert(final List<CpgGroupMember> list, final CpgGroupMember process) {
        int position = list.size();
        while (position > 0 && CpgGroupMember.compare(list.get(position - 1), process) > 0) {
            position--;
        }
        list.add(position, process);
    }
}
