package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;

/**
 * Sends the ring's frames. Frames may be lost, reordered or duplicated.
 *
 * <p>All calls come from the ring thread and must not block. A frame's bytes stay unchanged until the next
 * {@link #flush()}, so an implementation may keep the segment and offset and send a batch then. It must copy or drop
 * whatever it cannot send in that flush, because the caller reuses the bytes. An implementation never sends to its own
 * node: the ring processes its own frames directly.
 */
public interface TotemTransport {
    /** The length of the Totem header in bytes, which is also the minimum length of a frame. */
    int HEADER_LENGTH = 13;

    /**
     * The offset of the header's target node id, a u32 in the sender's byte order. The ring writes 0, which means all
     * nodes, and never reads it. The knet transport uses it, because it may deliver a token to more than one node.
     */
    int TARGET_NODE_ID = 9;

    /** Sends a frame of 13 to 65,536 bytes to every other configured node. */
    void multicast(MemorySegment segment, long offset, int length);

    /**
     * Sends a token, request, grant or report to one node, after all previously submitted multicasts. Does nothing if
     * the node is not configured.
     */
    void sendToken(int nodeId, MemorySegment segment, long offset, int length);

    /** Sends all submitted frames now, or as soon as the host's send buffers have capacity. */
    void flush();

    /** Returns whether flushed frames are still waiting for send buffer capacity. */
    default boolean isBackPressured() {
        return false;
    }

    /** Discards the frames that are waiting for send buffer capacity, because they are stale. */
    default void discardPendingSends() {}

    /**
     * Discards all received frames that have not been processed yet.
     *
     * @return true if any were discarded
     */
    boolean discardPending();
}
