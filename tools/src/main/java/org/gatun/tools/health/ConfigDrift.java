package org.gatun.tools.health;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.gatun.client.CmapValue;
import org.gatun.client.VoteQuorumInfo.Flag;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.config.model.ConfigSummary.Finding;
import org.gatun.engine.service.MemberCmapKeys;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.health.ClusterHealth.Severity;
import org.gatun.tools.observe.EngineState;

/**
 * Finds refused reloads, files that differ from what their nodes run, and members that differ from each other. Of a C node
 * only {@code totem.config_version} is known. Not thread-safe.
 */
public final class ConfigDrift {
    private static final String RELOAD = "run corosync-cfgtool -R";
    private static final int QUOTED_MAX = 3;

    private final EngineState state;
    private final Map<Integer, ConfigSummary> summaries = new LinkedHashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    private ConfigDrift(final EngineState state) {
        this.state = state;
        for (final int member : state.members()) {
            final CmapValue text = state.statistics().get(ConfigSummary.key(member));
            if (text != null) {
                summaries.put(member, ConfigSummary.parse(text.toString()));
            }
        }
    }

    /** Returns the warnings about a snapshot. Each names the nodes, the keys and the remedy. */
    public static List<Problem> of(final EngineState state) {
        final ConfigDrift drift = new ConfigDrift(state);
        final QuorumRisk risk = new QuorumRisk(state);
        drift.checkEach(
                "reload-refused",
                Finding.REFUSED,
                "the last reload failed on %s: %s. Correct that before a node restarts, and " + RELOAD,
                _ -> risk.ofReload());
        drift.checkEach(
                "config-not-loaded",
                Finding.INVALID,
                "the configuration cannot be loaded on %s: %s. Correct that before a node restarts",
                _ -> Optional.empty());
        drift.checkEach(
                "config-not-loaded",
                Finding.FILE,
                "corosync.conf, or what it refers to, differs from the running configuration on %s: %s. "
                        + "Undo the change, or make it on all nodes and " + RELOAD,
                _ -> risk.ofReload());
        drift.checkEach(
                "config-not-loaded",
                Finding.RESTART,
                "a change of corosync.conf needs a restart on %s: %s. Undo it, or run gatun check and restart the engine",
                risk::ofRestart);
        drift.checkEach(
                "host-mismatch",
                Finding.HOST,
                "the nodelist does not match the host of %s: %s. Correct the host or corosync.conf",
                _ -> Optional.empty());
        drift.checkEach(
                "qdevice-outdated",
                Finding.DEVICE,
                "the quorum device still has its old settings on %s: %s. Restart corosync-qdevice there",
                _ -> risk.ofDeviceRestart());
        drift.checkEach(
                "restart-pending",
                Finding.INSTALLED,
                "the engine on %s runs on files that have been replaced by version %s. "
                        + "Run gatun switch there, on one node at a time",
                _ -> Optional.empty());
        drift.compareMembers();
        return drift.problems;
    }

    /** Adds one warning for all nodes with a finding. It quotes the different ones, and adds the risk of the remedy. */
    private void checkEach(
            final String id,
            final Finding kind,
            final String format,
            final Function<List<Integer>, Optional<String>> risk) {
        final List<Integer> nodes = summaries.keySet().stream()
                .filter(node -> !summaries.get(node).finding(kind).isEmpty() && isRelevant(node, kind))
                .toList();
        if (!nodes.isEmpty()) {
            final String quoted = nodes.stream()
                    .map(node -> summaries.get(node).finding(kind).replaceFirst("\\.$", ""))
                    .distinct()
                    // Errors are long, and may differ only in a path.
                    .limit(kind == Finding.REFUSED || kind == Finding.INVALID ? 1 : QUOTED_MAX)
                    .collect(Collectors.joining(" / "));
            final String text = QuorumRisk.append(format.formatted(state.labels(nodes), quoted), risk.apply(nodes));
            problems.add(new Problem(Severity.WARNING, id, text, nodes));
        }
    }

    private boolean isRelevant(final int node, final Finding kind) {
        return switch (kind) {
            // A refusal explains the difference.
            case FILE, INVALID, RESTART ->
                summaries.get(node).finding(Finding.REFUSED).isEmpty();
            case DEVICE ->
                state.votes().containsKey(node) && state.votes().get(node).has(Flag.QDEVICE_REGISTERED);
            default -> true;
        };
    }

    private void compareMembers() {
        final Map<String, Map<String, List<Integer>>> nodesByValue = new LinkedHashMap<>();
        nodesByValue.put(
                "totem.config_version",
                group(List.copyOf(state.members()), node -> state.text(MemberCmapKeys.key(node, "config_version"))));
        summaries.values().stream()
                .flatMap(summary -> summary.settings().keySet().stream())
                .forEach(key -> nodesByValue.computeIfAbsent(
                        key,
                        _ -> group(
                                List.copyOf(summaries.keySet()),
                                node -> summaries.get(node).settings().getOrDefault(key, "0"))));
        nodesByValue.values().removeIf(values -> values.size() < 2);
        if (nodesByValue.isEmpty()) {
            return;
        }
        // The keys that divide the members alike share one list of the nodes.
        final Map<List<List<Integer>>, List<String>> keysByDivision = new LinkedHashMap<>();
        nodesByValue.forEach((key, values) -> keysByDivision
                .computeIfAbsent(List.copyOf(values.values()), _ -> new ArrayList<>())
                .add(key.contains("*") ? key : key + " (" + String.join(" / ", values.keySet()) + ')'));
        keysByDivision.forEach((groups, keys) -> problems.add(new Problem(
                Severity.WARNING,
                "config-differs",
                "the configuration differs between "
                        + groups.stream().map(state::labels).collect(Collectors.joining(" / ")) + " in "
                        + String.join(", ", keys) + ". Copy the right corosync.conf to all nodes, and "
                        + QuorumRisk.withReload(state, RELOAD),
                groups.stream().flatMap(List::stream).sorted().toList())));
    }

    /** Groups nodes by a value, in the order of the nodes. A node whose value is not known yet is left out. */
    private static Map<String, List<Integer>> group(final List<Integer> nodes, final Function<Integer, String> value) {
        return nodes.stream()
                .filter(node -> !value.apply(node).isEmpty())
                .collect(Collectors.groupingBy(value, LinkedHashMap::new, Collectors.toList()));
    }
}
