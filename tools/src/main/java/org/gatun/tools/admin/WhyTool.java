package org.gatun.tools.admin;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.gatun.client.CsException;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.Json;
import org.gatun.tools.why.MemberHistories;
import org.gatun.tools.why.MembershipTimeline;
import org.gatun.tools.why.NodeIdFormat;
import picocli.CommandLine.Command;

/** The {@code gatun why} command, which explains the causes of recent membership changes. */
@Command(
        name = "why",
        description = {
            "Explains recent membership changes, oldest first, using the history that each member keeps on disk.",
            "Changes are ordered by ring id. Each timestamp comes from one member's clock, which may be inaccurate.",
            "Also reports the local node's links that are or were degraded."
        })
public final class WhyTool extends AdminTool {
    private static final long NODE_ID_MAX = 0xffff_ffffL;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());

    private int node;
    private boolean isJson;

    @Override
    void declareOptions(final OptionTable options) {
        options.flag("--json", "Print JSON.", () -> isJson = true);
        options.operands(
                "<node>",
                1,
                "Node id. Show only changes in which this node joined, left or was involved.",
                text -> node = (int) number(text, 1, NODE_ID_MAX, name() + ": invalid node id: " + text));
    }

    @Override
    protected int run() throws CsException {
        final EngineState state = readEngine();
        final MemberHistories records = MemberHistories.collect(endpoint(), state.members())
                .orElseThrow(() -> new ToolFailure(name()
                        + ": the local engine records no membership history (C corosync does not); run this command on a "
                        + "Gatun node"));
        final List<MembershipTimeline.Entry> entries = MembershipTimeline.of(records.changes()).stream()
                .filter(entry -> node == 0 || entry.involvedNodes().contains(node))
                .toList();
        final List<String> conflicts = new ArrayList<>();
        records.conflicts()
                .forEach((observer, observed) -> observed.stream()
                        .filter(conflict -> node == 0 || conflict.nodeId() == node)
                        .forEach(conflict -> conflicts.add(TIME.format(Instant.ofEpochMilli(conflict.atMs()))
                                + " " + NodeIdFormat.named(List.of(observer)) + " "
                                + conflict.describe())));
        final List<String> links = state.nodes().keySet().stream()
                .filter(id -> node == 0 || node == id || node == state.localNodeId())
                .flatMap(id -> state.linkFindings(id).stream())
                .toList();
        if (isJson) {
            output().line(new Json()
                    .put("changes", entries.stream().map(WhyTool::json))
                    .put("conflicts", conflicts)
                    .put("silent", records.unresponsive())
                    .put("links", links));
        } else {
            print(entries, conflicts, records.unresponsive());
            links.forEach(output()::line);
        }
        return 0;
    }

    private void print(
            final List<MembershipTimeline.Entry> entries,
            final List<String> conflicts,
            final List<Integer> unresponsive) {
        entries.forEach(
                entry -> output().line(TIME.format(entry.at()) + " ring " + entry.ring() + ": " + entry.text()));
        if (entries.isEmpty()) {
            output().line("No member has recorded a change involving " + NodeIdFormat.named(List.of(node)) + '.');
        }
        conflicts.forEach(output()::line);
        if (!unresponsive.isEmpty()) {
            output().line("No history from " + NodeIdFormat.named(unresponsive)
                    + ": the request timed out. C corosync nodes never respond to it.");
        }
    }

    private static Json json(final MembershipTimeline.Entry entry) {
        return new Json()
                .put("ring", entry.ring())
                .put("at", entry.at())
                .put("nodes", entry.involvedNodes())
                .put("text", entry.text());
    }
}
