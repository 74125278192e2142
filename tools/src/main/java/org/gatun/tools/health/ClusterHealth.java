package org.gatun.tools.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.gatun.client.CsException;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumInfo.Flag;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.QuorumProblem;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.text.TerminalText;

/**
 * The health of a cluster as the local engine and the other members' reports show it. {@code gatun status},
 * {@code gatun top}, the status page and {@code /health} all show this assessment. Immutable.
 *
 * @param problems the current problems, the most severe first
 * @param unknownLinks the members that have not reported their links. That is no problem, because C corosync never does
 */
public record ClusterHealth(List<Problem> problems, List<Integer> unknownLinks) {
    /** The description of an engine that is not running. */
    public static final String ENGINE_DOWN =
            "cannot connect to the engine on this host. Check its log: journalctl -u corosync";
    /** The description of an engine that does not respond. */
    public static final String ENGINE_HUNG =
            "the local engine is not responding: its process exists, but is hung or suspended";

    /** The description of a change of crypto settings that not all nodes have loaded. */
    public static final String KEY_ROTATION_PENDING = "the change of key, cipher or hash is incomplete. "
            + "Before any node restarts, copy the key and corosync.conf to all nodes and reload again";

    /** The description of an engine that has refused the user. */
    public static final String ACCESS_DENIED = "only root and the users in /etc/corosync/uidgid.d may query the engine";

    /** Above this many consecutive gather rounds, C corosync logs that it is unable to form a cluster. */
    private static final int MAX_GATHER_ROUNDS = 3;

    /** A supported network allows more than this many token rotations per token timeout. */
    private static final int MIN_ROTATIONS_PER_TIMEOUT = 8;

    /** The states of a monitoring plugin, in the order of their exit statuses. */
    public enum Severity {
        OK,
        WARNING,
        CRITICAL,
        UNKNOWN;

        public int exitStatus() {
            return ordinal();
        }
    }

    /**
     * One reason why the cluster is not healthy.
     *
     * @param id a stable identifier of the kind of problem, for scripts
     * @param nodes the ids of all affected nodes, of which the text may name only some
     */
    public record Problem(Severity severity, String id, String text, List<Integer> nodes) {}

    public ClusterHealth {
        problems = problems.stream()
                .sorted(Comparator.comparing(Problem::severity).reversed())
                .toList();
    }

    /** Returns the severity of the worst problem. */
    public Severity severity() {
        return problems.isEmpty() ? Severity.OK : problems.getFirst().severity();
    }

    /** Returns whether messages have waited for a whole token timeout. */
    public boolean isStalled() {
        return problems.stream()
                .anyMatch(problem -> problem.id().equals("ring-stalled") && problem.severity() == Severity.CRITICAL);
    }

    /** Returns a phrase that counts the {@link #unknownLinks}, if there are any. */
    public Optional<String> caveat() {
        final int count = unknownLinks.size();
        return count == 0
                ? Optional.empty()
                : Optional.of("links of " + count + (count == 1 ? " node" : " nodes") + " UNKNOWN");
    }

    /** Assesses a failure to read the engine's state. */
    public static ClusterHealth ofFailure(final Exception failure) {
        final CsError error = failure instanceof final CsException e ? e.error() : null;
        final String detail = error == null ? failure.toString() : error.symbol();
        return switch (error) {
            case LIBRARY, NOT_EXIST -> single(Severity.CRITICAL, "engine-down", ENGINE_DOWN);
            case TIMEOUT -> single(Severity.CRITICAL, "engine-hung", ENGINE_HUNG);
            case TRY_AGAIN ->
                single(Severity.UNKNOWN, "engine-busy", "the engine is starting, or its ring is changing");
            case ACCESS -> single(Severity.UNKNOWN, "access-denied", ACCESS_DENIED);
            case null, default -> single(Severity.UNKNOWN, "query-failed", "cannot query the engine: " + detail);
        };
    }

    private static ClusterHealth single(final Severity severity, final String id, final String text) {
        return new ClusterHealth(List.of(new Problem(severity, id, text, List.of())), List.of());
    }

    /** Assesses a snapshot. */
    public static ClusterHealth of(final EngineState state) {
        final LinkMatrix matrix = new LinkMatrix(state);
        final Assessment assessment = new Assessment(state, new ArrayList<>());
        assessment.checkVoters();
        assessment.problems().addAll(MemberHealth.of(state, matrix));
        assessment.checkQuorum();
        assessment.problems().addAll(new LinkProblems(state, matrix).problems());
        assessment.checkRotation();
        assessment.checkQuorumSettings();
        assessment.problems().addAll(ConfigDrift.of(state));
        return new ClusterHealth(assessment.problems(), matrix.unknown());
    }

    private record Assessment(EngineState state, List<Problem> problems) {
        void checkVoters() {
            final ConfigMap keys = state.keys();
            final Map<Integer, Long> configured = new HashMap<>();
            for (final String node : QuorumSettings.nodePrefixes(keys)) {
                configured.put((int) keys.getU32(node + "nodeid", 0), keys.getU32(node + "quorum_votes", 1));
            }
            final List<Integer> missing = state.nodes().keySet().stream()
                    .filter(id -> !state.members().contains(id) && configured.getOrDefault(id, 1L) != 0)
                    .toList();
            warn("node-missing", "the ring is missing ", missing);
            QuorumDevice.of(state).ifPresent(device -> problems.addAll(device.problems()));
            final VoteQuorumInfo votes = state.votes().get(state.localNodeId());
            if (votes != null) {
                final long listed = configured.values().stream().reduce(0L, Long::sum);
                checkExpectedVotes(votes, QuorumSettings.of(keys), listed + votes.qdeviceVotes());
                checkNodeVotes(configured, QuorumSettings.of(keys));
            }
            // The expected votes may include nodes that the nodelist does not identify.
            if (problems.isEmpty() && votes != null && votes.totalVotes() < votes.highestExpected()) {
                add(
                        Severity.WARNING,
                        "votes-missing",
                        "only " + votes.totalVotes() + " of " + votes.highestExpected()
                                + " expected votes are present. Start the nodes that have the others, or correct "
                                + "quorum.expected_votes and run corosync-cfgtool -R");
            }
        }

        private void checkNodeVotes(final Map<Integer, Long> listed, final QuorumSettings settings) {
            final Map<Integer, Long> configured = new HashMap<>(listed);
            if (settings.votes() != null) {
                configured.putIfAbsent(
                        state.localNodeId(),
                        Integer.toUnsignedLong(settings.votes().own()));
            }
            final List<Integer> nodes = state.members().stream()
                    .filter(id -> configured.containsKey(id) && state.votes().containsKey(id))
                    .filter(id ->
                            state.votes().get(id).votes() != configured.get(id).intValue())
                    .toList();
            if (!nodes.isEmpty()) {
                final List<String> changes = nodes.stream()
                        .map(id -> state.label(id) + " has "
                                + Integer.toUnsignedString(state.votes().get(id).votes()) + " instead of "
                                + configured.get(id))
                        .toList();
                problems.add(new Problem(
                        Severity.WARNING,
                        "votes-forced",
                        "the votes differ from the configuration: " + TerminalText.someOf(changes)
                                + QuorumRisk.withReload(state, ". To restore them, run corosync-cfgtool -R"),
                        nodes));
            }
        }

        /** The engine itself raises the expected votes to those present, and tracks or lowers them on request. */
        private void checkExpectedVotes(final VoteQuorumInfo votes, final QuorumSettings settings, final long listed) {
            if (settings.votes() == null || settings.expectedVotesTracking()) {
                return;
            }
            final int expected = votes.highestExpected();
            final int configured = settings.votes().expected();
            final boolean isLower = expected < configured && !settings.lastManStanding();
            if (isLower || expected > Math.max(listed, Math.max(configured, votes.totalVotes()))) {
                add(
                        Severity.WARNING,
                        "expected-votes-forced",
                        "the expected votes are forced to " + expected + ", but the configuration gives " + configured
                                + (isLower ? ": two partitions can both be quorate" : ": quorum is lost sooner")
                                + QuorumRisk.withReload(state, ". To restore them, run corosync-cfgtool -R"));
            }
        }

        void checkQuorum() {
            if (state.number("stats.srp.continuous_gather") > MAX_GATHER_ROUNDS) {
                add(Severity.CRITICAL, "ring-not-forming", "the engine cannot form a ring. Check the firewall");
            }
            if (!state.hasQuorumProvider()) {
                add(
                        Severity.WARNING,
                        "no-quorum-provider",
                        "quorum.provider is not set, so every partition is quorate");
            } else if (!state.isQuorate()) {
                final VoteQuorumInfo votes = state.votes().get(state.localNodeId());
                final boolean isWaiting =
                        votes != null && votes.has(Flag.WAIT_FOR_ALL) && votes.totalVotes() >= votes.quorum();
                add(
                        Severity.CRITICAL,
                        "no-quorum",
                        "this partition has no quorum"
                                + (isWaiting ? " until all nodes have joined (wait_for_all)" : ""));
            }
        }

        void checkRotation() {
            final long rotationMs = (long) state.number("stats.engine.median_rotation_us") / 1000;
            final long tokenMs = (long) EngineState.number(state.settings().get("runtime.config.totem.token"));
            if (tokenMs > 0 && MIN_ROTATIONS_PER_TIMEOUT * rotationMs >= tokenMs) {
                add(
                        Severity.WARNING,
                        "rotation-slow",
                        "a token rotation takes " + rotationMs + " ms, at least an eighth of the token timeout of "
                                + tokenMs + " ms. Give the ring a faster or dedicated link, or raise totem.token");
            }
        }

        void checkQuorumSettings() {
            for (final QuorumProblem problem : QuorumSettings.of(state.keys()).problems()) {
                if (problem.level() != QuorumProblem.Level.NOTE) {
                    final boolean isFatal = problem.level() == QuorumProblem.Level.ERROR;
                    add(
                            Severity.WARNING,
                            "quorum-settings",
                            problem.describe() + (isFatal ? ". The engine will not restart with it" : ""));
                }
            }
        }

        private void add(final Severity severity, final String id, final String text) {
            problems.add(new Problem(severity, id, text, List.of()));
        }

        /** Adds a warning whose text ends with the affected nodes, if there are any. */
        private void warn(final String id, final String text, final List<Integer> nodes) {
            if (!nodes.isEmpty()) {
                final String names = state.labels(nodes);
                problems.add(new Problem(Severity.WARNING, id, text + names, List.copyOf(nodes)));
            }
        }
    }
}
