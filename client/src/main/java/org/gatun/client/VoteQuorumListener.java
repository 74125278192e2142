package org.gatun.client;

import java.util.List;
import org.gatun.ipc.api.RingId;

/**
 * Receives notifications from the votequorum service. Called inside {@link VoteQuorum#dispatch}; may call any other
 * method of the connection.
 */
public interface VoteQuorumListener {
    /**
     * A node and its state as seen by the local node.
     *
     * @param nodeId the node id, unsigned; 0 for a quorum device, whose state is meaningless
     * @param state 1 for member, 2 for dead, 3 for leaving
     */
    record Node(int nodeId, int state) {}

    /**
     * Called with the current quorum state.
     *
     * @param context the value passed to {@link VoteQuorum#trackStart}
     * @param nodes all nodes seen so far, in no particular order
     */
    default void quorum(final long context, final boolean isQuorate, final List<Node> nodes) {}

    /**
     * Called when the ring membership changes, before the quorum notification.
     *
     * @param members the ring members in ascending order
     */
    default void nodeList(final long context, final RingId ringId, final int[] members) {}

    /** Called when the cluster's expected votes change. */
    default void expectedVotes(final long context, final int votes) {}

    /** Called with the extra information of a node's quorum device, which is empty if it has been cleared. */
    default void qdeviceExtraInfo(final long context, final int nodeId, final byte[] info) {}
}
