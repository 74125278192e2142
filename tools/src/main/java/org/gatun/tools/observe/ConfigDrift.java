package org.gatun.tools.observe;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.gatun.client.CmapValue;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.service.MemberCmapKeys;
import org.gatun.tools.observe.ClusterHealth.Problem;
import org.gatun.tools.observe.ClusterHealth.Severity;
import org.gatun.tools.text.TerminalText;

/**
 * Finds refused reloads, files that differ from what their nodes run, and members that differ from each other. Of a C node
 * only {@code totem.config_version} is known. Not thread-safe.
 */
public final class ConfigDrift {
    private static final String RELOAD = "run corosync-cfgtool -R";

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
        drift.checkEach(
                "reload-refused",
                ConfigSummary::refusal,
                "the last reload failed on %s: %s. Correct that before a node restarts, and " + RELOAD);
        // A refusal explains the difference.
        drift.checkEach(
                "config-not-loaded",
                summary -> summary.refusal().isEmpty() ? summary.fileDrift() : "",
                "corosync.conf differs from the running configuration on %s: %s. Restore the file, or copy it to all nodes and "
                        + RELOAD);
        drift.compareMembers();
        return drift.problems;
    }

    /** Adds one warning for all nodes with a finding, and quotes that of the first. */
    private void checkEach(final String id, final Function<ConfigSummary, String> finding, final String format) {
        final List<Integer> nodes = summaries.keySet().stream()
                .filter(node -> !finding.apply(summaries.get(node)).isEmpty())
                .toList();
        if (!nodes.isEmpty()) {
            final String first = finding.apply(summaries.get(nodes.getFirst())).replaceFirst("\\.$", "");
            problems.add(new Problem(Severity.WARNING, id, format.formatted(labels(nodes), first), nodes));
        }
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
                        + groups.stream().map(this::labels).collect(Collectors.joining(" / ")) + " in "
                        + String.join(", ", keys) + ". Copy the right corosync.conf to all nodes, and " + RELOAD,
                groups.stream().flatMap(List::stream).sorted().toList())));
    }

    /** Groups nodes by a value, in the order of the nodes. A node whose value is not known yet is left out. */
    private static Map<String, List<Integer>> group(final List<Integer> nodes, final Function<Integer, String> value) {
        return nodes.stream()
                .filter(node -> !value.apply(node).isEmpty())
                .collect(Collectors.groupingBy(value, LinkedHashMap::new, Collectors.toList()));
    }

    private String labels(final List<Integer> nodes) {
        return TerminalText.someOf(nodes.stream().map(state::label).toList());
    }
}
