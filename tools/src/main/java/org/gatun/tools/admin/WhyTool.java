package org.gatun.tools.admin;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.gatun.client.CsException;
import org.gatun.tools.text.Json;
import org.gatun.tools.why.Chapter;
import org.gatun.tools.why.Chronicle;
import org.gatun.tools.why.MemberRecords;
import org.gatun.tools.why.Nodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code gatun why} command, which explains the causes of recent membership changes. */
@Command(name = "why",
    description =
    {"Explains recent membership changes, oldest first, using the history that each member has recorded since it "
        + "started.",
    "Changes are ordered by ring id. Each timestamp comes from one member's clock, which may be inaccurate."})
public final class WhyTool extends HelpfulTool {
    private static final long NODE_ID_MAX = 0xffff_ffffL;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
        .withZone(ZoneId.systemDefault());

    private int node;

    @Option(names = "--json", description = "Print JSON.")
    private boolean isJson;

    @Parameters(paramLabel = "<node>", arity = "0..1",
        description = "Node id. Show only changes in which this node joined, left or was involved.")
    private void node(final String text) {
        if (text != null) {
            node = (int)number(text, 1, NODE_ID_MAX, name() + ": invalid node id: " + text);
        }
    }

    @Override
    int run() throws CsException {
        final MemberRecords records = MemberRecords.ask(answeringEndpoint()).orElseThrow(() ->
            new ToolFailure(name()
            + ": the local engine records no membership history (C corosync does not); run this command on a "
                + "Gatun node"));
        final List<Chapter> chapters = Chronicle.of(records.changes()).stream()
            .filter(chapter -> node == 0 || chapter.concerned().contains(node)).toList();
        final List<String> conflicts = new ArrayList<>();
        records.conflicts().forEach((observer, observed) -> observed.stream()
            .filter(conflict -> node == 0 || conflict.nodeId() == node)
            .forEach(conflict -> conflicts.add(TIME.format(Instant.ofEpochMilli(conflict.atMs())) + ' '
                + Nodes.named(List.of(observer)) + ' ' + conflict.describe())));
        if (isJson) {
            output().line(json(chapters, conflicts, records.silent()));
        } else {
            print(chapters, conflicts, records.silent());
        }
        return 0;
    }

    private void print(final List<Chapter> chapters, final List<String> conflicts, final List<Integer> silent) {
        chapters.forEach(chapter ->
            output().line(TIME.format(chapter.at()) + " ring " + chapter.ring() + ": " + chapter.text()));
        if (chapters.isEmpty()) {
            output().line("No member has recorded a change involving " + Nodes.named(List.of(node)) + '.');
        }
        conflicts.forEach(output()::line);
        if (!silent.isEmpty()) {
            output().line("No history from " + Nodes.named(silent)
                + ": the request timed out. C corosync nodes never respond to it.");
        }
    }

    private static String json(final List<Chapter> chapters, final List<String> conflicts,
        final List<Integer> silent) {
        final Json json = new Json().object().name("changes").array();
        for (final Chapter chapter : chapters) {
            json.object().field("ring", chapter.ring().toString()).field("at", chapter.at().toString()).name("nodes")
                .array();
            chapter.concerned().forEach(id -> json.plain(Integer.toUnsignedString(id)));
            json.endArray().field("text", chapter.text()).endObject();
        }
        json.endArray().name("conflicts").array();
        conflicts.forEach(json::value);
        json.endArray().name("silent").array();
        silent.forEach(id -> json.plain(Integer.toUnsignedString(id)));
        return json.endArray().endObject().toString();
    }
}
