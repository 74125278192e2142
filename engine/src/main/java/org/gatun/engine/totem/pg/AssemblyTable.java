package org.gatun.engine.totem.pg;

import java.util.Arrays;

/**
 * A hash table of reassembly buffers, one per originating node and phase. Buffers are created on first use, and lookups
 * do not allocate. The buffers of a node that leaves are reset. Not thread-safe.
 */
final class AssemblyTable {
    /**
     * The size of the hash table: a power of two above twice the maximum number of nodes, which keeps probe sequences
     * short.
     */
    private static final int SLOTS = 1024;

    private static final int MASK = SLOTS - 1;
    private static final int ORIGINATORS_MAX = 512;

    private final int[] ids = new int[SLOTS];
    private final MessageReassemblyBuffer[][] slots = new MessageReassemblyBuffer[SLOTS][];
    private int size;

    /** Returns whether a node's earlier packets in the given phase affect its next one. */
    boolean isInUse(final int nodeId, final int phase) {
        final MessageReassemblyBuffer[] both = slots[slot(nodeId)];
        return both != null && both[phase].isInUse();
    }

    /** Returns a node's reassembly buffer for the given phase, creating it if necessary. */
    MessageReassemblyBuffer getOrCreate(final int nodeId, final int phase) {
        int slot = slot(nodeId);
        if (slots[slot] == null) {
            if (size == ORIGINATORS_MAX) {
                // More originators than a ring can have: drop the stale entries of non-members by clearing the table.
                Arrays.fill(slots, null);
                size = 0;
                slot = slot(nodeId);
            }
            ids[slot] = nodeId;
            slots[slot] = new MessageReassemblyBuffer[] {new MessageReassemblyBuffer(), new MessageReassemblyBuffer()};
            size++;
        }
        return slots[slot][phase];
    }

    /** Discards a node's partial messages in both phases. */
    void discard(final int nodeId) {
        final MessageReassemblyBuffer[] both = slots[slot(nodeId)];
        if (both != null) {
            both[0].reset();
            both[1].reset();
        }
    }

    private int slot(final int nodeId) {
        int slot = (nodeId * 0x9E3779B9) >>> 22;
        while (slots[slot] != null && ids[slot] != nodeId) {
            slot = slot + 1 & MASK;
        }
        return slot;
    }
}
