package org.gatun.engine.service.cpg;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.gatun.ipc.message.Marshal;

/**
 * A hash table of cpg groups that looks up a name directly in a message, without allocation. A group stays in the table
 * while it is referenced. Not thread-safe.
 */
final class GroupTable {
    private static final int INITIAL_SLOTS = 64;

    /** The name being looked up. One bulk copy is cheaper than reading a segment byte by byte. */
    private final byte[] name = new byte[Marshal.CPG_NAME_TEXT_MAX];

    /** Open addressing with linear probing; the length is a power of two and at least twice {@link #size}. */
    private CpgGroup[] slots = new CpgGroup[INITIAL_SLOTS];

    private int size;

    /**
     * Returns the group named by a {@code mar_cpg_name_t}, or {@code null} if it does not exist or the name is too
     * long.
     */
    CpgGroup find(final MemorySegment segment, final long offset) {
        final int length = Marshal.getInt(segment, offset);
        if (length < 0 || length > Marshal.CPG_NAME_TEXT_MAX) {
            return null;
        }
        final long text = offset + Marshal.NAME_TEXT;
        MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, text, name, 0, length);
        final int hash = hash(name, length);
        for (int i = hash & slots.length - 1; slots[i] != null; i = i + 1 & slots.length - 1) {
            final CpgGroup group = slots[i];
            if (group.hash() == hash && Arrays.equals(group.name(), 0, group.name().length, name, 0, length)) {
                return group;
            }
        }
        return null;
    }

    /**
     * Returns the group named by a {@code mar_cpg_name_t}, creating it if necessary. The caller must have validated the
     * name's length.
     */
    CpgGroup intern(final MemorySegment segment, final long offset) {
        final CpgGroup found = find(segment, offset);
        if (found != null) {
            return found;
        }
        final byte[] bytes = Marshal.getCpgName(segment, offset);
        final CpgGroup group = new CpgGroup(bytes, hash(bytes, bytes.length));
        if (2 * (size + 1) > slots.length) {
            rebuild(2 * slots.length);
        }
        put(slots, group);
        size++;
        return group;
    }

    /** Removes the group if nothing refers to it any more. */
    void releaseIfUnused(final CpgGroup group) {
        if (group.isUnused()) {
            final int mask = slots.length - 1;
            for (int i = group.hash() & mask; slots[i] != null; i = i + 1 & mask) {
                if (slots[i] == group) {
                    slots[i] = null;
                    size--;
                    // Open addressing: reinsert the entries behind the freed slot, so that lookups still find them.
                    for (int next = i + 1 & mask; slots[next] != null; next = next + 1 & mask) {
                        final CpgGroup displaced = slots[next];
                        slots[next] = null;
                        put(slots, displaced);
                    }
                    return;
                }
            }
        }
    }

    /** Returns all groups in the order in which synchronisation sends their events. */
    List<CpgGroup> sorted() {
        return Arrays.stream(slots)
                .filter(Objects::nonNull)
                .sorted(CpgGroup::compareNames)
                .toList();
    }

    private void rebuild(final int newLength) {
        final CpgGroup[] next = new CpgGroup[newLength];
        for (final CpgGroup group : slots) {
            if (group != null) {
                put(next, group);
            }
        }
        slots = next;
    }

    private static void put(final CpgGroup[] into, final CpgGroup group) {
        int i = group.hash() & into.length - 1;
        while (into[i] != null) {
            i = i + 1 & into.length - 1;
        }
        into[i] = group;
    }

    private static int hash(final byte[] text, final int length) {
        int hash = 0x811c9dc5;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ text[i]) * 0x01000193;
        }
        return hash ^ hash >>> 15;
    }
}
