package org.gatun.tools.health;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.client.CpgIterationEntry;
import org.gatun.engine.service.HealthReport;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.health.ClusterHealth.Severity;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.TerminalText;

/**
 * The last status that a replica has written to cmap. The key outlives the process, so only the members of the
 * group show which replicas are running. Any client can write such a key. Immutable.
 *
 * @param nodeId the node that has the key
 * @param diverged the nodes whose command outcomes differ from this replica's
 */
record ReplicaHealth(int nodeId, String key, Phase phase, List<Integer> voters, List<Integer> diverged, String group) {
    private static final Pattern KEY = Pattern.compile("replica\\.[\\w-]+");
    private static final Pattern VALUE =
            Pattern.compile("(\\w+) voters=([\\d,]*) diverged=([\\d,]*) group=(replica\\..{1,120})", Pattern.DOTALL);

    /** Returns the problems of all replicas that have a valid key on a member. Of those that several see, the first counts. */
    static Collection<Problem> of(final EngineState state, final Map<Integer, SortedMap<String, String>> keysByNode) {
        final Map<List<Object>, Problem> problems = new LinkedHashMap<>();
        keysByNode.forEach((node, keys) -> keys.forEach((key, text) -> parse(node, key, text).stream()
                .flatMap(replica -> replica.problems(state).stream())
                .forEach(problem -> problems.putIfAbsent(List.of(key, problem.id(), problem.nodes()), problem))));
        return problems.values();
    }

    private static Optional<ReplicaHealth> parse(final int nodeId, final String key, final String text) {
        final Matcher value = VALUE.matcher(text);
        if (!KEY.matcher(key).matches() || !value.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ReplicaHealth(
                    nodeId,
                    key,
                    Phase.valueOf(value.group(1)),
                    ids(value.group(2)),
                    ids(value.group(3)),
                    value.group(4)));
        } catch (final IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static List<Integer> ids(final String list) {
        final Stream<String> ids = list.isEmpty() ? Stream.empty() : Stream.of(list.split(",", -1));
        return ids.map(Integer::parseUnsignedInt).distinct().toList();
    }

    private List<Problem> problems(final EngineState state) {
        final Set<Integer> running = state.processes().stream()
                .filter(process -> process.groupName().equals(group))
                .map(CpgIterationEntry::nodeId)
                .collect(Collectors.toSet());
        if (phase == Phase.CLOSED && running.isEmpty()) {
            return List.of();
        }
        final List<Integer> missing =
                voters.stream().filter(id -> !running.contains(id)).toList();
        final List<Integer> local = List.of(nodeId);
        final boolean isLocalRunning = running.containsAll(local);
        final boolean hasMajority = missing.isEmpty() || 2 * missing.size() < voters.size();
        final List<Problem> problems = new ArrayList<>();
        if (!missing.isEmpty()) {
            // A replica on a node outside the ring may still be running.
            final String text = (state.members().containsAll(missing)
                            ? "is not running on %s. Start it there"
                            : "is down or cut off on %s. Bring back the nodes that the ring is missing first")
                    + (isLocalRunning ? "" : ". If it is retired, run corosync-cmapctl -d " + key + " on %2$s");
            problems.add(
                    hasMajority
                            ? problem(state, Severity.WARNING, "replica-missing", text, missing)
                            : problem(
                                    state,
                                    Severity.CRITICAL,
                                    "replica-no-quorum",
                                    "has no quorum: it " + text,
                                    missing));
        }
        if (isLocalRunning && phase == Phase.NO_QUORUM && hasMajority && !voters.isEmpty()) {
            final String text = "has no quorum on %s: too few voters hold the state. Check the replicas' logs";
            problems.add(problem(state, Severity.CRITICAL, "replica-no-quorum", text, local));
        } else if (isLocalRunning && phase == Phase.STATE_LOST && !voters.isEmpty()) {
            final String text = "reports a lost state on %s. Recover it from a survivor or a backup";
            problems.add(problem(state, Severity.CRITICAL, "replica-state-lost", text, local));
        } else if (isLocalRunning && phase == Phase.TRANSFER_FAILED) {
            final String text = "cannot transfer its state on %s. Check its log and its disk";
            problems.add(problem(state, Severity.WARNING, "replica-transfer-failed", text, local));
        }
        if (!diverged.isEmpty()) {
            final String text = "has other command outcomes on %s than on %2$s. Make its state machine deterministic, "
                    + "and rebuild the wrong copy";
            problems.add(problem(state, Severity.WARNING, "replica-diverged", text, diverged));
        }
        return List.copyOf(problems);
    }

    private Problem problem(
            final EngineState state,
            final Severity severity,
            final String id,
            final String format,
            final List<Integer> nodes) {
        final String name = TerminalText.printable(group.substring(HealthReport.REPLICAS.length()));
        final String labels = state.labels(nodes);
        return new Problem(
                severity, id, "replica " + name + ' ' + format.formatted(labels, state.label(nodeId)), nodes);
    }
}
