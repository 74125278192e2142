package org.gatun.tools.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.gatun.tools.observe.ClusterHealth;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.Protection;
import org.gatun.tools.text.TerminalText;

/** Renders the output of {@code gatun status}. Monitoring systems show its first line. Stateless. */
public final class StatusText {
    private static final double MICROS_PER_MS = 1e3;
    /** The rows of a standard terminal, less one for the prompt. */
    private static final int HEIGHT = 23;

    private StatusText() {}

    /** Returns one line for each problem, the most severe first. */
    public static List<String> problems(final ClusterHealth health) {
        return health.problems().stream()
                .map(problem -> TerminalText.printable(problem.severity() + ": " + problem.text()))
                .toList();
    }

    /** Returns the problems, a summary, one line for each node, and the last changes that fit on the screen. */
    public static List<String> of(
            final ClusterHealth health, final EngineState state, final List<RecentChanges.Change> changes) {
        final List<String> lines = new ArrayList<>(problems(health));
        lines.add((lines.isEmpty() ? health.severity() + ": " : "") + state.summary());
        final String cluster = state.text("totem.cluster_name");
        lines.add("Cluster " + (cluster.isEmpty() ? "without a name" : cluster)
                + state.ring().map(ring -> ", ring " + ring).orElse("") + ", as seen from "
                + state.label(state.localNodeId()));
        final SortedMap<Integer, String> nodes = state.nodes();
        final int nameWidth = nodes.values().stream().mapToInt(String::length).reduce("NAME".length(), Math::max);
        final String row = "%10s  %-" + nameWidth + "s  %-7s  %-12s  %s";
        final boolean hasLinks =
                nodes.keySet().stream().anyMatch(id -> !state.peerLinks(id).isEmpty());
        lines.add(row.formatted("NODE", "NAME", "STATE", "PROTECTION", hasLinks ? "LINKS" : ""));
        nodes.forEach((id, name) -> lines.add(row.formatted(
                Integer.toUnsignedString(id),
                name,
                id == state.localNodeId() ? "local" : state.members().contains(id) ? "member" : "MISSING",
                Protection.ofPeer(state, id).map(Protection::label).orElse(""),
                state.peerLinks(id).stream().map(StatusText::link).collect(Collectors.joining()))));
        Protection.ofRing(state).flatMap(Protection::limitation).ifPresent(lines::add);
        if (!changes.isEmpty() && lines.size() + 1 < HEIGHT) {
            lines.add("Recent membership changes (details: gatun why)");
            RecentChanges.lines(changes).stream().limit(HEIGHT - lines.size()).forEach(lines::add);
        }
        return lines.stream()
                .map(line -> TerminalText.printable(line).stripTrailing())
                .toList();
    }

    private static String link(final EngineState.Link link) {
        final String up = String.format(Locale.ROOT, "up %.2f ms", link.statistic("latency_ave") / MICROS_PER_MS);
        return String.format(
                Locale.ROOT,
                "%d: %-12s ",
                link.number(),
                !link.isConnected() ? "DOWN" : link.isDegraded() ? "DEGRADED" : up);
    }
}
