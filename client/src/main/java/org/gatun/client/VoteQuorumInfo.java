package org.gatun.client;

import org.gatun.ipc.message.VoteQuorumMessages;

/**
 * The vote information for one node and for the cluster.
 *
 * @param nodeId the queried node, unsigned
 * @param state 1 for member, 2 for dead, 3 for leaving
 * @param votes the node's votes
 * @param expectedVotes the node's expected votes
 * @param highestExpected the highest expected votes of any ring member
 * @param totalVotes the votes of all ring members, plus those of this node's quorum device if it casts them
 * @param quorum the votes that a partition needs to be quorate
 * @param flags the flag bits; see {@link #has}
 * @param qdeviceVotes the quorum device's votes
 * @param qdeviceName the quorum device's name, or empty if there is none
 */
public record VoteQuorumInfo(
        int nodeId,
        int state,
        int votes,
        int expectedVotes,
        int highestExpected,
        int totalVotes,
        int quorum,
        int flags,
        int qdeviceVotes,
        String qdeviceName) {
    /** A votequorum flag. The first six describe the responding engine, and the others describe the queried node. */
    public enum Flag {
        TWO_NODE(VoteQuorumMessages.INFO_FLAG_TWO_NODE),
        QUORATE(VoteQuorumMessages.INFO_FLAG_QUORATE),
        WAIT_FOR_ALL(VoteQuorumMessages.INFO_FLAG_WAIT_FOR_ALL),
        LAST_MAN_STANDING(VoteQuorumMessages.INFO_FLAG_LAST_MAN_STANDING),
        AUTO_TIE_BREAKER(VoteQuorumMessages.INFO_FLAG_AUTO_TIE_BREAKER),
        ALLOW_DOWNSCALE(VoteQuorumMessages.INFO_FLAG_ALLOW_DOWNSCALE),
        QDEVICE_REGISTERED(VoteQuorumMessages.INFO_FLAG_QDEVICE_REGISTERED),
        QDEVICE_ALIVE(VoteQuorumMessages.INFO_FLAG_QDEVICE_ALIVE),
        QDEVICE_CAST_VOTE(VoteQuorumMessages.INFO_FLAG_QDEVICE_CAST_VOTE),
        QDEVICE_MASTER_WINS(VoteQuorumMessages.INFO_FLAG_QDEVICE_MASTER_WINS),
        QDEVICE_HAS_EXTRA_INFO(VoteQuorumMessages.INFO_FLAG_QDEVICE_HAS_EXTRA_INFO);

        private final int bit;

        Flag(final int bit) {
            this.bit = bit;
        }
    }

    public boolean has(final Flag flag) {
        return (flags & flag.bit) != 0;
    }
}
