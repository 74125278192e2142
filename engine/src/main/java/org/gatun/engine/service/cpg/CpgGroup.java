package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import org.gatun.ipc.message.Marshal;

/** A cpg group: its member processes across the cluster and its connections on this node. Not thread-safe. */
final class CpgGroup {
    final byte[] name;
    /** The name in wire format, padded with zeros. */
    final MemorySegment nameField = Arena.ofAuto().allocate(Marshal.CPG_NAME_LENGTH, 8);
    /** Member processes, sorted by {@link CpgGroupMember#compare}. */
    final ArrayList<CpgGroupMember> processes = new ArrayList<>();

    final TrafficMeter traffic = new TrafficMeter();
    /** Local connections, newest first. Copy-on-write, so that changes do not disturb an iteration. */
    CpgConnection[] connections = {};
    /** The number of entries in the join lists of the current synchronisation that refer to this group. */
    int announcements;

    CpgGroup(final byte[] name) {
        this.name = name;
        Marshal.putCpgName(nameField, 0, name);
    }

    void add(final CpgConnection connection) {
        connections = Stream.concat(Stream.of(connection), Arrays.stream(connections))
                .sorted(Comparator.comparingLong(other -> -other.number))
                .toArray(CpgConnection[]::new);
    }

    void remove(final CpgConnection connection) {
        connections =
                Arrays.stream(connections).filter(other -> other != connection).toArray(CpgConnection[]::new);
    }

    /** Returns the local connection of a process, or {@code null}. A process has at most one in each group. */
    CpgConnection connectionOf(final int pid) {
        for (final CpgConnection connection : connections) {
            if (connection.pid == pid) {
                return connection;
            }
        }
        return null;
    }

    /** Returns whether a local client receives the group's messages. */
    boolean hasReceiver() {
        for (final CpgConnection connection : connections) {
            if (connection.receives()) {
                return true;
            }
        }
        return false;
    }

    boolean hasName(final byte[] other, final int length) {
        boolean isSame = length == name.length;
        for (int i = 0; isSame && i < length; i++) {
            isSame = name[i] == other[i];
        }
        return isSame;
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
