package org.gatun.tools.status;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.health.QuorumDevice;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.observe.MemberVersion;
import org.gatun.tools.observe.ProcessGroup;
import org.gatun.tools.observe.Protection;
import org.gatun.tools.text.TerminalText;
import org.gatun.tools.why.NodeIdFormat;

/** Renders the output of {@code gatun status}. Monitoring systems show its first line. Stateless. */
public final class StatusText {
    /** The rows of a standard terminal, less one for the prompt. */
    private static final int HEIGHT = 23;

    private static final int MAX_GROUPS = 10;

    private StatusText() {}

    /** Returns one line for each problem, the most severe first. */
    public static List<String> problems(final ClusterHealth health) {
        return health.problems().stream().map(StatusText::line).toList();
    }

    private static String line(final ClusterHealth.Problem problem) {
        return TerminalText.printable(problem.severity() + ": " + problem.text());
    }

    /** Returns the lines for an engine whose state could not be read. */
    public static List<String> of(final ClusterHealth health, final HostIdentity identity) {
        final List<String> lines = new ArrayList<>(problems(health));
        lines.add(identity.line());
        if (health.problems().stream().anyMatch(problem -> problem.id().equals("engine-down"))) {
            lines.add("Recent changes: see gatun why, which needs no running engine");
        }
        return lines;
    }

    /**
     * Returns the problems, a summary, the nodes and their links, the groups, and the last changes that fit on the
     * screen, but at least one.
     */
    public static List<String> of(
            final ClusterHealth health,
            final EngineState state,
            final List<RecentChanges.Change> changes,
            final int width) {
        final List<String> lines = new ArrayList<>();
        for (final ClusterHealth.Problem problem : health.problems()) {
            lines.add(line(problem));
            ProblemOnsets.recorded(problem, state).ifPresent(onset -> lines.add(onset.line()));
        }
        lines.add((lines.isEmpty() ? health.severity() + ": " : "")
                + state.summary()
                + health.caveat().map(caveat -> "; " + caveat).orElse(""));
        final String cluster = state.text("totem.cluster_name");
        lines.add("Cluster " + (cluster.isEmpty() ? "without a name" : cluster)
                + state.ring().map(ring -> ", ring " + ring).orElse("") + ", as seen from "
                + state.label(state.localNodeId()));
        QuorumDevice.of(state).ifPresent(device -> lines.add(device.summary()));
        NodeTable.of(state, new LinkMatrix(state), width).forEach(row -> lines.add(row.text()));
        addVersions(lines, state);
        addProtection(lines, state);
        final List<ProcessGroup> groups = ProcessGroup.of(state);
        if (!groups.isEmpty()) {
            GroupTable.of(groups, width).stream().limit(1 + MAX_GROUPS).forEach(row -> lines.add(row.text()));
        }
        if (groups.size() > MAX_GROUPS) {
            lines.add("and " + (groups.size() - MAX_GROUPS) + " more (all groups: gatun top --once)");
        }
        if (!changes.isEmpty()) {
            lines.add("Recent changes (details: gatun why)");
        }
        final int first = lines.size();
        int rows = first;
        for (final String change : RecentChanges.lines(changes)) {
            // The terminal wraps a long line.
            rows += Math.ceilDiv(change.length(), width);
            if (rows <= HEIGHT || lines.size() == first) {
                lines.add(change);
            }
        }
        return lines.stream()
                .map(line -> TerminalText.printable(line).stripTrailing())
                .toList();
    }

    private static void addVersions(final List<String> lines, final EngineState state) {
        final Map<String, List<Integer>> members = new TreeMap<>();
        for (final int id : state.members()) {
            MemberVersion.of(state, id)
                    .ifPresent(version -> members.computeIfAbsent(version.running(), _ -> new ArrayList<>())
                            .add(id));
        }
        members.forEach((version, ids) -> lines.add("Running Gatun " + version + " on "
                + (ids.size() == state.members().size() ? "all members" : NodeIdFormat.named(ids))));
    }

    private static void addProtection(final List<String> lines, final EngineState state) {
        final Map<Protection, List<Integer>> peers = new EnumMap<>(Protection.class);
        for (final int id : state.nodes().keySet()) {
            // Without any protection, the limitation says it all.
            Protection.ofPeer(state, id)
                    .filter(protection -> protection != Protection.NONE)
                    .ifPresent(protection -> peers.computeIfAbsent(protection, key -> new ArrayList<>())
                            .add(id));
        }
        peers.forEach((protection, ids) -> lines.add("Protection: " + protection.label() + " with "
                + (peers.size() == 1 ? "all reachable peers" : NodeIdFormat.named(ids))));
        Protection.ofRing(state).flatMap(Protection::limitation).ifPresent(lines::add);
    }
}
