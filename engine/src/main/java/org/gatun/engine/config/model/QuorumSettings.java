package org.gatun.engine.config.model;

import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * The effective quorum settings: the {@code quorum} section and the nodelist's votes, with conflicts resolved as C
 * corosync resolves them. Startup, reload, {@code gatund -t} and the tools all obtain them from {@link #of}. Immutable.
 *
 * @param votes the votes, or {@code null} if a conflict leaves them undefined. A running engine then keeps its votes
 * @param device the quorum device, or {@code null} if none is configured
 * @param problems what is wrong with the configuration; empty without a quorum provider
 */
public record QuorumSettings(
        Votes votes,
        boolean twoNode,
        boolean waitForAll,
        TieBreaker tieBreaker,
        boolean lastManStanding,
        int lastManStandingWindowMs,
        boolean allowDownscale,
        boolean expectedVotesTracking,
        Device device,
        List<QuorumProblem> problems) {
    /** The only supported value of {@code quorum.provider}. */
    public static final String VOTEQUORUM = "corosync_votequorum";
    /** The highest quorum, in votes. C corosync keeps only the lowest byte of a higher one. */
    public static final int QUORUM_MAX = 0xff;

    /**
     * The configured votes, as unsigned numbers.
     *
     * @param own the votes of the local node
     * @param expected the expected votes, until the members have more
     * @param device the votes of the quorum device, or {@link #UNDEFINED}
     */
    public record Votes(int own, int expected, int device) {
        /** The votes of a device that has no configured votes and no default. A running engine keeps its value. */
        public static final int UNDEFINED = -1;
    }

    /**
     * The settings of a quorum device.
     *
     * @param canOperate false if a conflict bars the device from registering and voting
     */
    public record Device(boolean canOperate, int timeoutMs, int syncTimeoutMs) {
        /** The settings of a device that registers although none is configured. It has no votes. */
        public static final Device DEFAULT = new Device(/* canOperate= */ true, 10_000, 30_000);
    }

    /**
     * The state of a running engine on which the settings depend.
     *
     * @param isDeviceRegistered whether a quorum device is registered on this node. It then overrides {@code two_node}
     * @param hasSeenWeightedNode whether any member has had more than one vote, which ends {@code last_man_standing}
     * @param trackedVotes the highest expected votes that {@code expected_votes_tracking} has recorded, or 0
     */
    public record EngineState(boolean isDeviceRegistered, boolean hasSeenWeightedNode, int trackedVotes) {
        /** The state of an engine at its first start. */
        public static final EngineState INITIAL =
                new EngineState(/* isDeviceRegistered= */ false, /* hasSeenWeightedNode= */ false, 0);
    }

    /** Derives the settings. The result depends only on the arguments, which are not modified. */
    public static QuorumSettings of(final ConfigMap keys, final EngineState state) {
        return new QuorumRules(keys, state).derive();
    }

    /** Derives the settings of an engine at its first start. */
    public static QuorumSettings of(final ConfigMap keys) {
        return of(keys, EngineState.INITIAL);
    }

    /**
     * Checks that an engine can start with the quorum settings of a file.
     *
     * @throws ConfigurationException with exit status 20 and a message that names the key, file and line
     */
    public static void check(final ConfigFile file) throws ConfigurationException {
        for (final QuorumProblem problem : of(file.keys()).problems()) {
            if (problem.level() == QuorumProblem.Level.ERROR) {
                throw file.invalid(ConfigurationException.EXIT_SERVICE, problem.key(), problem.text());
            }
        }
    }

    /** Returns the key prefix of each nodelist entry, such as {@code nodelist.node.0.}. */
    public static List<String> nodePrefixes(final ConfigMap keys) {
        final String nodes = "nodelist.node.";
        return keys.list(nodes).stream()
                .map(key -> key.substring(0, key.indexOf('.', nodes.length()) + 1))
                .filter(prefix -> prefix.length() > nodes.length() && Character.isDigit(prefix.charAt(nodes.length())))
                .distinct()
                .toList();
    }
}
