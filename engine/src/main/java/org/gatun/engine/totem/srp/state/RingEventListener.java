package org.gatun.engine.totem.srp.state;

import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.RingId;

/**
 * Receives protocol events for logging. Called on the ring thread. Implementations must not call back into the ring.
 */
public interface RingEventListener {
    /** Reports the initial ring id, loaded when the interface state is first reported. */
    default void ringIdLoaded(RingId ringId) {}

    /** Reports a state transition. The {@code reason} is {@code null} unless the new state is gather. */
    default void stateEntered(RingState state, GatherReason reason, RingId ringId) {}

    /**
     * Reports that a regular configuration was installed. The listener may retain the arrays. The last one lists the
     * nodes that left without a leave message.
     */
    default void membershipFormed(RingId ringId, int[] members, int[] joined, int[] left, int[] failedToAnnounce) {}

    /**
     * Reports that no token has arrived for the percentage of the token timeout set by {@code token_warning}. Times are
     * in milliseconds.
     */
    default void tokenWarning(long sinceLastTokenMs, int tokenTimeoutMs) {}

    /** Reports that the token timeout expired in the given state. */
    default void tokenLost(RingState state) {}

    /**
     * Reports that a join was read after a process pause of more than half the token timeout. Frames queued during the
     * pause are discarded.
     */
    default void pauseDetected(long pauseMs) {}

    /** Reports that a timer has found such a pause. No join may follow, because the others have stopped sending. */
    default void pauseEnded(long pauseMs) {}

    /** Reports that this node has been missing messages that the others have for too many token visits. */
    default void failedToReceive() {}

    /** Reports the retransmit requests in the token being processed. The array is valid only during the call. */
    default void retransmitList(int[] sequences, int count) {}

    /** Reports how many old-ring messages this node has to retransmit at the start of recovery. */
    default void recoveryOriginates(int messages) {}

    /**
     * Reports a malformed frame. Any host can send these at any rate, so the implementation must rate-limit its
     * logging.
     */
    default void badFrame(int length) {}

    /** Reports a valid exit notice, whose hash must not be kept. The member is excluded without waiting for any timeout. */
    default void memberExited(final int nodeId, final byte[] noticeHash) {}

    /** Reports that no working ring has replaced the lost one in time, so that this node forms a ring of its own. */
    default void fencingDeadlineExpired() {}

    /** Called when this node merges with nodes that may have continued without its last messages. */
    default void messagesContested() {}

    /**
     * Reports that the set of dead or lossy links between running nodes has changed and has since been stable for a
     * while.
     *
     * @param pairs the links, such as {@code 1-3 2-4}, or an empty string if none remain
     * @param clique the nodes of this node's clique
     */
    default void linksMissing(final String pairs, final String clique) {}

    /** Reports that two running hosts send probes with the same node id. */
    default void duplicateNode(final int nodeId) {}

    /** Reports a node id conflict that the transport has observed and logged. */
    default void idConflict(final NodeIdConflict kind, final int nodeId) {}
}
