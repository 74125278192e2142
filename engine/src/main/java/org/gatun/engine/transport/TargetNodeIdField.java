package org.gatun.engine.transport;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Accessors for the target node id, the last field of the Totem frame header; 0 means all nodes.
 *
 * <p>The Totem layer writes 0 and never reads the field. The knet transport uses it, because it may deliver a token to
 * more than one node. The field is in the sender's native byte order. Stateless and thread-safe.
 */
public final class TargetNodeIdField {
    /** Offset of the target node id within a Totem frame, in bytes. */
    public static final int OFFSET = 9;
    /**
     * The offset at which the target node id, and with it the Totem header, ends. This is also the minimum frame
     * length.
     */
    public static final int END = 13;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

    private TargetNodeIdField() {}

    /** Returns the target node id of the frame that starts at {@code offset}. */
    public static int get(final MemorySegment segment, final long offset) {
        return segment.get(INT, offset + OFFSET);
    }

    /** Sets the target node id of the frame that starts at {@code offset}. */
    public static void set(final MemorySegment segment, final long offset, final int nodeId) {
        segment.set(INT, offset + OFFSET, nodeId);
    }
}
