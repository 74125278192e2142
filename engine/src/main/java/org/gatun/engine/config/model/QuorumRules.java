package org.gatun.engine.config.model;

import static org.gatun.engine.config.model.QuorumProblem.Level.ERROR;
import static org.gatun.engine.config.model.QuorumProblem.Level.NOTE;
import static org.gatun.engine.config.model.QuorumProblem.Level.WARNING;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.QuorumSettings.Device;
import org.gatun.engine.config.model.QuorumSettings.EngineState;
import org.gatun.engine.config.model.QuorumSettings.Votes;

/**
 * One derivation of {@link QuorumSettings}. The order of the rules matters, because one rule may disable an option that
 * a later one tests. All nodes of a mixed ring must reach the same result as C corosync. Not thread-safe.
 */
final class QuorumRules {
    private static final String PROVIDER = "quorum.provider";
    private static final String EXPECTED_VOTES = "quorum.expected_votes";
    private static final String OWN_VOTES = "quorum.votes";
    private static final String TWO_NODE = "quorum.two_node";
    private static final String WAIT_FOR_ALL = "quorum.wait_for_all";
    private static final String TIE_BREAKER = "quorum.auto_tie_breaker";
    private static final String TIE_BREAKER_NODE = "quorum.auto_tie_breaker_node";
    private static final String LAST_MAN_STANDING = "quorum.last_man_standing";
    private static final String DOWNSCALE = "quorum.allow_downscale";
    private static final String DEVICE_VOTES = "quorum.device.votes";
    private static final int DEFAULT_WINDOW_MS = 10_000;

    private final ConfigMap keys;
    private final EngineState state;
    private final List<QuorumProblem> problems = new ArrayList<>();
    private final List<String> nodes;
    private final long nodelistVotes;
    private final long configuredExpected;
    private final boolean hasDevice;
    private final boolean lastManStanding;
    private final boolean isTracking;
    private boolean twoNode;
    private boolean waitForAll;
    private TieBreaker tieBreaker;
    private boolean canDeviceOperate = true;

    QuorumRules(final ConfigMap keys, final EngineState state) {
        this.keys = keys;
        this.state = state;
        nodes = QuorumSettings.nodePrefixes(keys);
        nodelistVotes = nodes.stream().mapToLong(this::votesOf).sum();
        configuredExpected = keys.getU32(EXPECTED_VOTES, 0);
        final String model = keys.getString("quorum.device.model");
        hasDevice = model != null && !model.isEmpty();
        lastManStanding = isOn(LAST_MAN_STANDING) && !state.hasSeenWeightedNode();
        isTracking = isOn(DOWNSCALE) || isOn("quorum.expected_votes_tracking");
    }

    QuorumSettings derive() {
        final String provider = keys.getString(PROVIDER);
        if (provider != null && !provider.equals(QuorumSettings.VOTEQUORUM)) {
            report(ERROR, PROVIDER, "must be " + QuorumSettings.VOTEQUORUM + ", but is " + provider);
        }
        tieBreaker = readTieBreaker();
        resolveTwoNode();
        final Votes votes = resolveOddVotes() && hasExpectedVotes() ? resolveVotes() : null;
        checkOptions();
        return new QuorumSettings(
                votes,
                twoNode,
                waitForAll,
                tieBreaker,
                lastManStanding,
                (int) keys.getU32("quorum.last_man_standing_window", DEFAULT_WINDOW_MS),
                isOn(DOWNSCALE),
                isTracking,
                hasDevice ? device() : null,
                provider == null ? List.of() : List.copyOf(problems));
    }

    private TieBreaker readTieBreaker() {
        final String text = keys.getString(TIE_BREAKER_NODE);
        if (!isOn(TIE_BREAKER)) {
            if (text != null) {
                report(NOTE, TIE_BREAKER_NODE, "has no effect without auto_tie_breaker");
            }
            return TieBreaker.NONE;
        }
        final TieBreaker parsed = TieBreaker.parse(text);
        final List<Integer> ids = parsed.list();
        if (!parsed.isOn()) {
            report(
                    WARNING,
                    TIE_BREAKER_NODE,
                    "is not lowest, highest or a list of node ids, so auto_tie_breaker is disabled");
        } else if (!ids.isEmpty() && !text.strip().matches("0*[1-9]\\d*(\\s+0*[1-9]\\d*)*+")) {
            report(WARNING, TIE_BREAKER_NODE, "is read as " + ids + ". Separate the node ids with spaces");
        } else if (!ids.isEmpty()
                && !nodes.isEmpty()
                && nodes.stream().noneMatch(node -> ids.contains((int) keys.getU32(node + "nodeid", 0)))) {
            report(WARNING, TIE_BREAKER_NODE, "names no node of the nodelist, so no partition wins a tie");
        }
        return parsed;
    }

    private void resolveTwoNode() {
        twoNode = isOn(TWO_NODE);
        if (twoNode && hasDevice) {
            report(ERROR, TWO_NODE, "cannot be combined with a quorum device");
            twoNode = !state.isDeviceRegistered();
            canDeviceOperate = !twoNode;
        }
        // The default stays on if the tie breaker then overrides two_node.
        waitForAll = keys.getU8(WAIT_FOR_ALL, twoNode ? 1 : 0) != 0;
        if (twoNode && tieBreaker.isOn()) {
            report(
                    WARNING,
                    TWO_NODE,
                    "is disabled by auto_tie_breaker: a node without the tie breaker cannot continue alone");
            twoNode = false;
        }
    }

    /** Disables the tie breaker if the votes are odd. Returns false if that conflict cannot be resolved. */
    private boolean resolveOddVotes() {
        if (!tieBreaker.isOn() || nodelistVotes % 2 == 0 || waitForAll) {
            return true;
        }
        final String cause = "the nodelist has an odd number of votes (" + nodelistVotes + ')';
        if (lastManStanding) {
            report(ERROR, TIE_BREAKER, "with last_man_standing requires wait_for_all, because " + cause);
            return false;
        }
        report(WARNING, TIE_BREAKER, "is disabled, because " + cause + " and wait_for_all is off");
        tieBreaker = TieBreaker.NONE;
        return true;
    }

    private boolean hasExpectedVotes() {
        if (nodes.isEmpty() && configuredExpected == 0) {
            report(ERROR, EXPECTED_VOTES, "is required without a nodelist");
            return false;
        }
        return true;
    }

    private Votes resolveVotes() {
        int deviceVotes = hasDevice ? (int) keys.getU32(DEVICE_VOTES, Votes.UNDEFINED) : 0;
        long expected =
                configuredExpected == 0 || (isTracking && !nodes.isEmpty()) ? nodelistVotes : configuredExpected;
        if (hasDevice) {
            disableDeviceIf(lastManStanding, LAST_MAN_STANDING, "cannot be combined with a quorum device");
            disableDeviceIf(tieBreaker.isOn(), TIE_BREAKER, "cannot be combined with a quorum device");
            disableDeviceIf(isOn(DOWNSCALE), DOWNSCALE, "cannot be combined with a quorum device");
        }
        if (deviceVotes != Votes.UNDEFINED) {
            disableDeviceIf(
                    deviceVotes != 0 && configuredExpected != 0 && (int) configuredExpected - deviceVotes < 2,
                    DEVICE_VOTES,
                    "must leave at least 2 of the " + configuredExpected + " expected_votes to the nodes");
        } else if (configuredExpected != 0) {
            disableDevice(DEVICE_VOTES, "is required if expected_votes is set");
        } else if (nodelistVotes != nodes.size()) {
            disableDevice(DEVICE_VOTES, "is required unless each node has one vote");
        } else {
            deviceVotes = nodes.size() - 1;
            expected += deviceVotes;
        }
        if (!nodes.isEmpty()) {
            checkVotes(expected, nodelistVotes + Math.max(0, deviceVotes));
        }
        final String local = "nodelist.node." + keys.getU32("nodelist.local_node_pos", -1) + '.';
        return new Votes(
                (int) (nodes.contains(local) ? votesOf(local) : keys.getU32(OWN_VOTES, 1)),
                isTracking && state.trackedVotes() != 0 ? state.trackedVotes() : (int) expected,
                deviceVotes);
    }

    private void disableDeviceIf(final boolean hasConflict, final String key, final String text) {
        if (hasConflict) {
            disableDevice(key, text);
        }
    }

    private void disableDevice(final String key, final String text) {
        report(ERROR, key, text);
        canDeviceOperate = false;
    }

    /** Compares the expected votes with the total of the nodelist and the quorum device. */
    private void checkVotes(final long expected, final long total) {
        final long quorum = Math.max(expected, total) / 2 + 1;
        final String comparison = "is " + expected + ", but " + total + " votes are configured: ";
        if (configuredExpected != 0 && isTracking) {
            report(NOTE, EXPECTED_VOTES, "has no effect with expected_votes_tracking or allow_downscale");
        } else if (configuredExpected != 0 && expected < total) {
            report(WARNING, EXPECTED_VOTES, comparison + "two partitions can both be quorate after a start or reload");
        } else if (expected > total && (waitForAll || (quorum > total && !twoNode))) {
            report(WARNING, EXPECTED_VOTES, comparison + "the cluster does not become quorate after a start");
        }
        if (quorum > QuorumSettings.QUORUM_MAX) {
            report(
                    WARNING,
                    expected > total ? EXPECTED_VOTES : "nodelist",
                    "needs a quorum of " + quorum + " votes, which overflows to " + (quorum & QuorumSettings.QUORUM_MAX)
                            + ": two partitions can both be quorate. Use fewer votes");
        }
    }

    /** Reports options that stay as configured, but may not do what the administrator expects. */
    private void checkOptions() {
        if (twoNode && nodes.size() > 2) {
            report(
                    WARNING,
                    TWO_NODE,
                    "is set, but the nodelist has " + nodes.size() + " nodes: every partition of one or two nodes "
                            + "can be quorate. Remove it");
        } else if (twoNode && !waitForAll) {
            report(NOTE, WAIT_FOR_ALL, "is off with two_node: a node that starts alone is quorate at once");
        }
        if (isOn(LAST_MAN_STANDING) && nodes.stream().anyMatch(node -> votesOf(node) > 1)) {
            report(WARNING, LAST_MAN_STANDING, "is disabled as soon as a node with more than one vote joins");
        } else if (lastManStanding && !waitForAll) {
            report(
                    WARNING,
                    LAST_MAN_STANDING,
                    "is set without wait_for_all: restarted nodes can form a second quorate partition");
        }
        if (isOn(DOWNSCALE)) {
            report(NOTE, DOWNSCALE, "is incomplete and unsupported in corosync; see votequorum(5)");
        }
        if (!nodes.isEmpty() && keys.get(OWN_VOTES) != null) {
            report(NOTE, OWN_VOTES, "has no effect with a nodelist. Use quorum_votes");
        }
    }

    private Device device() {
        return new Device(
                canDeviceOperate, (int) keys.getU32("quorum.device.timeout", Device.DEFAULT.timeoutMs()), (int)
                        keys.getU32("quorum.device.sync_timeout", Device.DEFAULT.syncTimeoutMs()));
    }

    private long votesOf(final String node) {
        return keys.getU32(node + "quorum_votes", 1);
    }

    private boolean isOn(final String key) {
        return keys.getU8(key, 0) != 0;
    }

    private void report(final QuorumProblem.Level level, final String key, final String text) {
        problems.add(new QuorumProblem(level, key, text));
    }
}
