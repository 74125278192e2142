package org.gatun.engine.service.votequorum;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.KeyCursor;

/**
 * An immutable snapshot of the {@code quorum} section and the nodelist's votes in the configuration map. Times are in
 * milliseconds.
 *
 * @param nodes the number of nodelist entries, 0 if there is no nodelist
 * @param nodelistVotes the total votes of the nodelist
 * @param oneVotePerNode whether every node in the nodelist has exactly one vote
 * @param ownVotes this node's votes
 * @param expectedVotes the configured expected votes, or 0 if unset
 * @param waitForAll the wait_for_all setting, or {@code null} if it is unset and follows two_node
 * @param device whether a quorum device is configured
 * @param deviceVotes the device's votes, or {@code -1} if unset
 */
record VoteSettings(
        int nodes,
        int nodelistVotes,
        boolean oneVotePerNode,
        int ownVotes,
        int expectedVotes,
        boolean twoNode,
        Boolean waitForAll,
        boolean lastManStanding,
        int lastManStandingWindow,
        boolean autoTieBreaker,
        String autoTieBreakerNode,
        boolean allowDownscale,
        boolean expectedVotesTracking,
        boolean device,
        int deviceVotes,
        int deviceTimeout,
        int deviceSyncTimeout) {

    /** The expected votes of the nodes and quorum device together, and the device's share. */
    record Votes(int expected, int deviceShare) {}

    /**
     * Computes the expected votes and the device's votes.
     *
     * @param operate whether a quorum device is configured and no other setting conflicts with it
     * @param configured expected votes that override those of the nodelist, or 0 for none
     */
    Votes votes(final boolean operate, final int configured) {
        if (operate && deviceVotes < 0 && configured == 0) {
            return new Votes(2 * nodes - 1, nodes - 1);
        }
        return new Votes(configured > 0 ? configured : nodelistVotes, operate ? Math.max(0, deviceVotes) : 0);
    }

    static VoteSettings read(final ConfigMap config) {
        final List<String> positions = positions(config);
        final long local = config.getU32("nodelist.local_node_pos", -1);
        int votes = 0;
        boolean oneVotePerNode = true;
        int own = (int) config.getU32("quorum.votes", 1);
        for (final String position : positions) {
            final int nodeVotes = (int) config.getU32("nodelist.node." + position + ".quorum_votes", 1);
            votes += nodeVotes;
            oneVotePerNode &= nodeVotes == 1;
            if (position.equals(Long.toString(local))) {
                own = nodeVotes;
            }
        }
        final boolean downscale = config.getU8("quorum.allow_downscale", 0) != 0;
        final String model = config.getString("quorum.device.model");
        return new VoteSettings(
                positions.size(),
                votes,
                oneVotePerNode,
                own,
                (int) config.getU32("quorum.expected_votes", 0),
                config.getU8("quorum.two_node", 0) != 0,
                config.get("quorum.wait_for_all") == null ? null : config.getU8("quorum.wait_for_all", 0) != 0,
                config.getU8("quorum.last_man_standing", 0) != 0,
                (int) config.getU32("quorum.last_man_standing_window", 10_000),
                config.getU8("quorum.auto_tie_breaker", 0) != 0,
                config.getString("quorum.auto_tie_breaker_node"),
                downscale,
                downscale || config.getU8("quorum.expected_votes_tracking", 0) != 0,
                model != null && !model.isEmpty(),
                (int) config.getU32("quorum.device.votes", -1),
                (int) config.getU32("quorum.device.timeout", 10_000),
                (int) config.getU32("quorum.device.sync_timeout", 30_000));
    }

    /** Returns the indices of the nodelist entries. */
    static List<String> positions(final ConfigMap config) {
        final List<String> positions = new ArrayList<>();
        final KeyCursor keys = config.iterate("nodelist.node.");
        for (String key = keys.next(); key != null; key = keys.next()) {
            final String position = key.substring("nodelist.node.".length()).split("\\.", 2)[0];
            if (!positions.contains(position)) {
                positions.add(position);
            }
        }
        return positions;
    }
}
