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

/** {@code gatun why}: tells what led to the last changes of the membership. */
@Command(name = "why",
    description =
    {"Tells what led to the last changes of the membership, the newest last, from what all members have recorded since"
    + " their start.",
    "The order is that of the rings; the times are those of one member each, whose clock may be wrong."})
public final class WhyTool extends HelpfulTool {
    private static final long NODE_ID_MAX = 0xffff_ffffL;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
        .withZone(ZoneId.systemDefault());

    private int node;

    @Option(names = "--json", description = "print JSON.")
    private boolean isJson;

    @Parameters(paramLabel = "<node>", arity = "0..1",
        description = "Id of a node: only changes in which it came, went, or had a part.")
    private void node(final String text) {
        if (text != null) {
            node = (int)number(text, 1, NODE_ID_MAX, name() + ": not the id of a node: " + text);
        }
    }

    @Override
    int run() throws CsException {
        final MemberRecords records = MemberRecords.ask(answeringEndpoint()).orElseThrow(() ->
            new ToolFailure(name()
            + ": the engine of this host keeps no record, as C corosync; ask on a node that runs Gatun"));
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
            output().line("No member has recorded a change with " + Nodes.named(List.of(node)) + '.');
        }
        conflicts.forEach(output()::line);
        if (!silent.isEmpty()) {
            output().line("Nothing is told by " + Nodes.named(silent)
                + ": no answer came in time, and C corosync never gives one.");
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
