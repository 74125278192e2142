package org.gatun.engine.service.votequorum;

import java.util.Set;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.QuorumSettings;

/**
 * The predicted vote count of a partition under a configuration that is not in effect.
 *
 * @param quorum the votes required for quorum
 * @param votes the votes that the partition has
 */
public record QuorumPrediction(int quorum, int votes) {

    /**
     * Computes the forecast for a partition.
     *
     * @param config a configuration that contains a nodelist
     * @param ownId one node of the partition
     * @param members all nodes of the partition. Nodes missing from the nodelist are ignored.
     * @param deviceVotes whether a quorum device votes for this partition
     */
    public static QuorumPrediction of(
            final ConfigMap config, final int ownId, final Set<Integer> members, final boolean deviceVotes) {
        final int tracked = (int) config.getU32("runtime.votequorum.ev_tracking_barrier", 0);
        final QuorumSettings settings = QuorumSettings.of(
                config, new QuorumSettings.EngineState(deviceVotes, /* hasSeenWeightedNode= */ false, tracked));
        final QuorumSettings.Votes votes = settings.votes() != null
                ? settings.votes()
                : new QuorumSettings.Votes(0, (int) config.getU32("runtime.votequorum.ev_barrier", 0), 0);
        final QuorumCalculator count =
                new QuorumCalculator(ownId, settings, config, new QuorumCalculator.Listener() {});
        for (final String prefix : QuorumSettings.nodePrefixes(config)) {
            final int id = (int) config.getU32(prefix + "nodeid", 0);
            if (id == ownId || members.contains(id)) {
                final VoteNode node = id == ownId ? count.us : count.create(id);
                node.state = VoteNode.MEMBER;
                node.votes = (int) config.getU32(prefix + "quorum_votes", 1);
                node.expectedVotes = votes.expected();
            }
        }
        count.device.votes = Math.max(0, votes.device());
        count.us.assign(
                VoteNode.FLAG_QDEVICE_CAST_VOTE,
                deviceVotes && settings.device() != null && settings.device().canOperate());
        final QuorumCalculator.Tally tally = count.calculate(QuorumCalculator.Mode.ALLOW_DECREASE, 0);
        return new QuorumPrediction(tally.quorum(), tally.totalVotes());
    }
}
