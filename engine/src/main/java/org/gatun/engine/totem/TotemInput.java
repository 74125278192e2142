package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;

/** What a transport hands to the ring, on the thread that owns both. */
public interface TotemInput {
    /** One received frame; the bytes are the caller's again on return. Anything may be in it. */
    void onFrame(MemorySegment segment, long offset, int length, long nowNs);

    /**
     * The local interface came up or went down. The first report begins the ring; over knet, which watches links
     * itself, there is no other.
     */
    void onInterfaceChange(boolean up, long nowNs);

    /**
     * Returns the ID of the node that a frame claims to originate from, or 0 if it is not a Totem frame. A
     * retransmitted message keeps the ID of its originator.
     */
    default int originatorOf(final MemorySegment segment, final long offset, final int length) {
        return 0;
    }

    /** Reports an observation for {@code gatun why}. It has no effect on the membership. The caller limits the rate. */
    default void onIdConflict(final IdConflict kind, final int nodeId) {
    }

    /**
     * Reports that two processes keep sending under one node id. The caller repeats this for as long as it lasts, and
     * the next ring is formed without that node.
     */
    default void onDuplicate(final int nodeId, final long nowNs) {
    }

    /** Returns true if the ring is operational, includes the node, and is not stalled on a missing message. */
    default boolean isHealthyMember(final int nodeId) {
        return false;
    }
}
