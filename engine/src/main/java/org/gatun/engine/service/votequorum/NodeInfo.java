package org.gatun.engine.service.votequorum;

/**
 * A message in which a member announces its own votes, or those of the quorum device.
 *
 * @param nodeId the sender, or 0 for the device
 * @param flags the flags of {@link VoteNode}
 */
record NodeInfo(int sender, int nodeId, int votes, int expectedVotes, int flags) {
    boolean isOfDevice() {
        return nodeId == 0;
    }

    boolean has(final int flag) {
        return (flags & flag) != 0;
    }
}
