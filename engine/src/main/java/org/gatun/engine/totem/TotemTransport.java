package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;

/**
 * Where the ring's frames go. What it does not promise: delivery, order, or that a frame arrives only once.
 *
 * <p>All calls come from the thread that owns the ring; none may block. A frame's bytes stay unchanged until the next
 * {@link #flush()}, so an implementation may keep (segment, offset) and send a batch then. What it cannot send in that
 * flush it must copy or drop, because the caller reuses the bytes. The ring itself processes its own copies: an
 * implementation sends nothing to its own node.
 */
public interface TotemTransport {
    /** Sends a frame to every configured node but this one. Length 13 to 65,536 bytes. */
    void multicast(MemorySegment segment, long offset, int length);

    /**
     * Sends a token to one other node, after the multicasts given before. A node id that is not configured: nothing is
     * sent.
     */
    void sendToken(int nodeId, MemorySegment segment, long offset, int length);

    /** Everything given so far leaves now, or as soon as the host's network has room for it. */
    void flush();

    /** Whether something still waits for that. */
    default boolean isWaiting() {
        return false;
    }

    /** Discards what still waits, because it is out of date. */
    default void giveUpWaiting() {
        // Nothing to do where nothing waits.
    }

    /** Throws away everything that waits to be received; whether there was anything. */
    boolean discardPending();
}
