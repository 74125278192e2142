package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;
import org.gatun.natives.memory.SegmentView;

/**
 * The callbacks through which a transport passes frames and events to the ring. Called on the thread that owns both.
 */
public interface TransportListener {
    /** Memory of the ring for one received frame. The {@link #HEADROOM} bytes before it may be overwritten too. */
    interface ReceiveBuffer {
        int HEADROOM = 64;

        SegmentView view();

        /** Returns the offset of the frame in the {@link #view}. */
        long offset();
    }

    /**
     * Returns the place for the next frame, where the ring can keep it without a copy. The caller may write there until
     * it passes the frame to {@link #onFrame}, and need not pass one.
     *
     * @return a buffer of at least {@code length} bytes, or {@code null} if the caller must use its own
     */
    default ReceiveBuffer receiveBuffer(final int length) {
        return null;
    }

    /** Processes one received frame. The content is untrusted, and the caller may reuse the buffer after the call. */
    void onFrame(MemorySegment segment, long offset, int length, long nowNs);

    /**
     * Reports that the local interface came up or went down. The first report starts the ring. It is the only report
     * with knet, which monitors its links itself.
     */
    void onInterfaceChange(boolean up, long nowNs);

    /**
     * Returns the ID of the node that a frame claims to originate from, or 0 if it is not a Totem frame. A
     * retransmitted message keeps the ID of its originator.
     */
    default int originatorOf(final MemorySegment segment, final long offset, final int length) {
        return 0;
    }

    /**
     * Reports a sign that two hosts use one node id, to be shown by {@code gatun why}. It has no effect on the
     * membership. The caller limits the rate.
     */
    default void onIdConflict(final NodeIdConflict kind, final int nodeId) {}

    /**
     * Reports that two processes keep sending under one node id. The caller repeats this for as long as it lasts, and
     * the next ring is formed without that node.
     */
    default void onDuplicate(final int nodeId, final long nowNs) {}

    /** Returns true if the node is in the last installed ring, and so has not been excluded yet. */
    default boolean isMember(final int nodeId) {
        return false;
    }

    /** Returns true if the ring is operational, includes the node, and is not stalled on a missing message. */
    default boolean isHealthyMember(final int nodeId) {
        return false;
    }
}
