package org.gatun.tools.admin;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.gatun.client.CsException;
import org.gatun.tools.text.Json;
import org.gatun.tools.why.MemberHistories;
import org.gatun.tools.why.MembershipTimeline;
import org.gatun.tools.why.NodeIdFormat;
import org.gatun.tools.why.TimelineEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code gatun why} command, which explains the causes of recent membership changes. */
@Command(
        name = "why",
        description = {
            "Explains recent membership changes, oldest first, using the history that each member has recorded since it "
                    + "started.",
            "Changes are ordered by ring id. Each timestamp comes from one member's clock, which may be inaccurate."
        })
public final class WhyTool extends ToolWithHelp {
    private static final long NODE_ID_MAX = 0xffff_ffffL;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());

    private int node;

    @Option(names = "--json", description = "Print JSON.")
    private boolean isJson;

    @Parameters(
            paramLabel = "<node>",
            arity = "0..1",
            description = "Node id. Show only changes in which this node joined, left or was involved.")
    private void node(final String text) {
        if (text != null) {
            node = (int) number(text, 1, NODE_ID_MAX, name() + ": invalid node id: " + text);
        }
    }

    @Override
    int run() throws CsException {
        final MemberHistories records = MemberHistories.collect(responsiveEndpoint())
                .orElseThrow(() -> new ToolFailure(name()
                        + ": the local engine records no membership history (C corosync does not); run this command on a "
                        + "Gatun node"));
        final List<TimelineEntry> entries = MembershipTimeline.of(records.changes()).stream()
                .filter(entry -> node == 0 || entry.involvedNodes().contains(node))
                .toList();
        final List<String> conflicts = new ArrayList<>();
        records.conflicts()
                .forEach((observer, observed) -> observed.stream()
                        .filter(conflict -> node == 0 || conflict.nodeId() == node)
                        .forEach(conflict -> conflicts.add(TIME.format(Instant.ofEpochMilli(conflict.atMs()))
                                + ' '
                                + NodeIdFormat.named(List.of(observer))
                                + ' '
                                + conflict.describe())));
        if (isJson) {
            output().line(json(entries, conflicts, records.unresponsive()));
        } else {
            print(entries, conflicts, records.unresponsive());
        }
        return 0;
    }

    private void print(
            final List<TimelineEntry> entries, final List<String> conflicts, final List<Integer> unresponsive) {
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

    private static String json(
            final List<TimelineEntry> entries, final List<String> conflicts, final List<Integer> unresponsive) {
        final Json json = new Json().object().name("changes").array();
        for (final TimelineEntry entry : entries) {
            json.object()
                    .field("ring", entry.ring().toString())
                    .field("at", entry.at().toString())
                    .name("nodes")
                    .array();
            entry.involvedNodes().forEach(id -> json.plain(Integer.toUnsignedString(id)));
            json.endArray().field("text", entry.text()).endObject();
        }
        json.endArray().name("conflicts").array();
        conflicts.forEach(json::value);
        json.endArray().name("silent").array();
        unresponsive.forEach(id -> json.plain(Integer.toUnsignedString(id)));
        return json.endArray().endObject().toString();
    }
}
