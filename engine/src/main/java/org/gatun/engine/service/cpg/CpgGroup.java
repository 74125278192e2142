package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.ipc.message.Marshal;

/** A cpg group: its member processes across the cluster and its connections on this node. Not thread-safe. */
final class CpgGroup {
    private static final CpgConnection[] NONE = {};

    private final byte[] name;
    private final int hash;
    private final MemorySegment nameField = Arena.ofAuto().allocate(Marshal.CPG_NAME_LENGTH, 8);
    /** Member processes, sorted by {@link CpgGroupMember#compare}. */
    private final List<CpgGroupMember> processes = new ArrayList<>();
    /** Local connections, newest first. Copy-on-write, so that changes do not disturb an iteration. */
    private CpgConnection[] connections = NONE;

    private int announcements;

    CpgGroup(final byte[] name, final int hash) {
        this.name = name;
        this.hash = hash;
        Marshal.putCpgName(nameField, 0, name);
    }

    byte[] name() {
        return name;
    }

    int hash() {
        return hash;
    }

    /** Returns the group name in wire format, padded with zeros. */
    MemorySegment nameField() {
        return nameField;
    }

    List<CpgGroupMember> processes() {
        return processes;
    }

    CpgConnection[] connections() {
        return connections;
    }

    void add(final CpgConnection connection) {
        connections = CpgConnection.with(connections, connection);
    }

    void remove(final CpgConnection connection) {
        connections = CpgConnection.without(connections, connection);
    }

    /**
     * Keeps this group in the table while another node's list of processes, received during synchronisation, refers to
     * it.
     */
    void retainForAnnouncement() {
        announcements++;
    }

    void releaseAnnouncement() {
        announcements--;
    }

    boolean isUnused() {
        return processes.isEmpty() && connections.length == 0 && announcements == 0;
    }

    CpgGroupMember find(final int nodeId, final int pid) {
        for (int i = 0; i < processes.size(); i++) {
            if (processes.get(i).is(nodeId, pid)) {
                return processes.get(i);
            }
        }
        return null;
    }

    boolean hasProcessOn(final int nodeId) {
        for (int i = 0; i < processes.size(); i++) {
            if (processes.get(i).nodeId() == nodeId) {
                return true;
            }
        }
        return false;
    }

    /**
     * Compares group names as C strings, ignoring everything after the first NUL. This is the order of groups during
     * synchronisation.
     */
    static int compareNames(final CpgGroup a, final CpgGroup b) {
        for (int i = 0; ; i++) {
            final int x = i < a.name.length ? a.name[i] & 0xff : 0;
            final int y = i < b.name.length ? b.name[i] & 0xff : 0;
            if (x != y || x == 0) {
                return x - y;
            }
        }
    }
}
