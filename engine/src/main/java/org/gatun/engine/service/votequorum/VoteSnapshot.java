package org.gatun.engine.service.votequorum;

import java.util.Arrays;
import java.util.Map;
import org.gatun.engine.totem.QuorumRule;

/**
 * The votes of a ring that may be quorate, as {@link QuorumCalculator} has counted them. Immutable.
 *
 * @param votes the votes of the nodes that may count, by node id
 * @param deviceVotes the most that the quorum device can add, or 0 if none is registered
 * @param allowsDisjointQuorums whether {@code two_node} is in effect, or a quorum device has votes
 */
record VoteSnapshot(
        Map<Integer, Integer> votes, QuorumThreshold threshold, int deviceVotes, boolean allowsDisjointQuorums)
        implements QuorumRule {
    @Override
    public Outcome apply(final int[] partition) {
        final long total = Arrays.stream(partition).mapToLong(this::votesOf).sum();
        if (threshold.isMetBy(partition, total)) {
            return Outcome.UNCHANGED;
        }
        return total + deviceVotes >= threshold.quorum() ? Outcome.DEVICE_DECIDES : Outcome.LOST;
    }

    @Override
    public int votesOf(final int nodeId) {
        return votes.getOrDefault(nodeId, 0);
    }

    @Override
    public long quorumVotes() {
        return threshold.quorum();
    }

    @Override
    public boolean hasDevice() {
        return deviceVotes > 0;
    }
}
