package org.gatun.engine.totem.pg;

import java.util.Arrays;

/**
 * A hash table of reassembly buffers, one per originating node and phase. Buffers are created on first use, and lookups
 * do not allocate. The buffers of a node that leaves are reset. Not thread-safe.
 */
final class AssemblyTable {
    private static final int PHASES = 2;
    /** A power of two above twice the maximum number of nodes, which keeps probe sequences short. */
    private static final int PLACES = 1024;
    private static final int MASK = PLACES - 1;
    private static final int MOST = 512;

    private final int[] ids = new int[PLACES];
    private final Reassembly[][] places = new Reassembly[PLACES][];
    private int size;

    /** Returns a node's partially reassembled message in the given phase, or {@code null} if there is none. */
    Reassembly unfinished(final int nodeId, final int phase) {
        final Reassembly[] both = places[place(nodeId)];
        final Reassembly assembly = both == null ? null : both[phase];
        return assembly != null && assembly.isInUse() ? assembly : null;
    }

    /** Returns a node's reassembly buffer for the given phase, creating it if necessary. */
    Reassembly use(final int nodeId, final int phase) {
        int place = place(nodeId);
        if (places[place] == null) {
            if (size == MOST) {
                // More originators than a ring can have: drop the stale entries of non-members by clearing the table.
                clear();
                place = place(nodeId);
            }
            ids[place] = nodeId;
            places[place] = new Reassembly[PHASES];
            size++;
        }
        if (places[place][phase] == null) {
            places[place][phase] = new Reassembly();
        }
        return places[place][phase];
    }

    /** Discards a node's partial messages in both phases. */
    void discard(final int nodeId) {
        final Reassembly[] both = places[place(nodeId)];
        if (both != null) {
            for (final Reassembly assembly : both) {
                if (assembly != null) {
                    assembly.forget();
                }
            }
        }
    }

    private void clear() {
        Arrays.fill(places, null);
        size = 0;
    }

    private int place(final int nodeId) {
        int place = nodeId * 0x9E3779B9 >>> 22;
        while (places[place] != null && ids[place] != nodeId) {
            place = place + 1 & MASK;
        }
        return place;
    }
}
