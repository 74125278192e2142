package org.gatun.engine.journal;

/**
 * A node's quorum after a ring has synchronised or its votes have changed. Immutable.
 *
 * @param state whether the node has quorum; unknown until a ring has synchronised
 * @param was the previous state
 * @param votes the votes present. Like the other numbers, it is 0 without a quorum provider
 * @param needed the votes required for quorum
 * @param device whether the quorum device votes for this node; unknown without a device
 */
public record QuorumChange(VoteState state, VoteState was, long votes, long expected, long needed, VoteState device) {
    /** Nothing is known about the quorum. */
    public static final QuorumChange NONE =
            new QuorumChange(VoteState.UNKNOWN, VoteState.UNKNOWN, 0, 0, 0, VoteState.UNKNOWN);

    /** Returns whether the node had quorum before, and has none now. */
    public boolean isLoss() {
        return was == VoteState.YES && state == VoteState.NO;
    }
}
