package org.gatun.tools.admin;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.client.CsException;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.daemon.DaemonOptions;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.Json;
import org.gatun.tools.text.TerminalText;
import org.gatun.tools.why.MemberJournals;
import org.gatun.tools.why.Timeline;
import picocli.CommandLine.Command;

/** The {@code gatun why} command, which explains recent outages from the members' journals. */
@Command(
        name = "why",
        description = {
            "Explains recent outages: what failed, who kept quorum, and for how long service stopped.",
            "Also lists starts, exits, reloads and changes of votes, oldest first, and this node's degraded links.",
            "Uses the journals of all members, or the one on this host's disk if the engine is down or hung."
        })
public final class WhyTool extends AdminTool {
    private static final long NODE_ID_MAX = 0xffff_ffffL;
    private static final int DISK_TIMEOUT_S = 5;

    private int node;
    private boolean isJson;
    private Path configuration = DaemonOptions.DEFAULT_FILE;
    private Path directory;

    @Override
    void declareOptions(final OptionTable options) {
        options.flag("--json", "Print JSON.", () -> isJson = true);
        options.value(
                "-c --config",
                "<file>",
                "The corosync.conf that names the state directory, if the engine does not respond.",
                text -> configuration = Path.of(text));
        options.value(
                "--state-dir",
                "<dir>",
                "Read the journal files in this directory, such as copies from several hosts, instead of asking the engine.",
                text -> directory = Path.of(text));
        options.operands(
                "<node>",
                1,
                "Node id. Show only events in which this node was involved.",
                text -> node = (int) number(text, 1, NODE_ID_MAX, name() + ": invalid node id: " + text));
    }

    @Override
    protected int run() {
        if (directory != null) {
            return printSaved(List.of(), /* isStopped= */ false);
        }
        try {
            final EngineState state = readEngine();
            final Optional<MemberJournals> journals = MemberJournals.collect(endpoint(), state);
            if (journals.isEmpty()) {
                throw new ToolFailure(name() + ": the local engine keeps no journal (C corosync does not); run this "
                        + "command on a Gatun node, or use --state-dir");
            }
            final List<String> links = state.nodes().keySet().stream()
                    .filter(id -> node == 0 || node == id || node == state.localNodeId())
                    .flatMap(id -> state.linkFindings(id).stream())
                    .toList();
            print(journals.get(), state.nodes(), links, List.of());
            return 0;
        } catch (final CsException e) {
            return printSaved(
                    List.of("Only this host's disk was read: " + errorMessage(e)), ToolFailure.isEngineDown(e));
        }
    }

    private int printSaved(final List<String> notes, final boolean isStopped) {
        final MemberJournals saved = CompletableFuture.supplyAsync(
                        () -> MemberJournals.read(directory == null ? stateDirectory() : directory, isStopped),
                        Thread.ofPlatform().daemon()::start)
                .completeOnTimeout(
                        MemberJournals.failed("Cannot read the journal: the disk does not respond."),
                        DISK_TIMEOUT_S,
                        TimeUnit.SECONDS)
                .join();
        if (saved.journals().isEmpty()) {
            throw new ToolFailure(Stream.concat(saved.problems().stream(), notes.stream())
                    .collect(Collectors.joining("\n", name() + ": ", "")));
        }
        print(saved, Map.of(), List.of(), notes);
        return 0;
    }

    private Path stateDirectory() {
        try {
            return ConfigFile.read(configuration).path("system.state_dir", SystemSettings.DEFAULT_STATE_DIRECTORY);
        } catch (final ConfigurationException e) {
            // A broken file may be why the engine is down.
            return SystemSettings.DEFAULT_STATE_DIRECTORY;
        }
    }

    private void print(
            final MemberJournals source,
            final Map<Integer, String> names,
            final List<String> links,
            final List<String> engineNotes) {
        final Timeline timeline = new Timeline(source.journals(), names);
        final List<Timeline.Event> events = timeline.events().stream()
                .filter(event -> node == 0 || event.involvedNodes().contains(node))
                .toList();
        final List<String> conflicts = new ArrayList<>();
        source.journals()
                .forEach((observer, journal) -> journal.conflicts().stream()
                        .filter(conflict -> node == 0 || conflict.nodeId() == node)
                        .forEach(conflict -> conflicts.add(Timeline.time(Instant.ofEpochMilli(conflict.atMs()))
                                + ' '
                                + timeline.name(List.of(observer))
                                + ' '
                                + conflict.describe())));
        final List<String> notes = new ArrayList<>(timeline.notes());
        notes.addAll(source.problems());
        notes.addAll(engineNotes);
        if (!source.unresponsive().isEmpty()) {
            notes.add("No journal from " + timeline.name(source.unresponsive())
                    + ": the request timed out. C corosync nodes never respond to it.");
        }
        if (isJson) {
            output().line(new Json()
                    .put("changes", events.stream().map(WhyTool::json))
                    .put("conflicts", conflicts)
                    .put("silent", source.unresponsive())
                    .put("links", links)
                    .put("notes", notes));
            return;
        }
        final List<String> lines = new ArrayList<>();
        for (final Timeline.Event event : events) {
            lines.add(Timeline.time(event.at()) + ' ' + event.text());
            event.details().forEach(detail -> lines.add("    " + detail));
        }
        if (events.isEmpty()) {
            lines.add(
                    "No journal has an event" + (node == 0 ? "" : " involving " + timeline.name(List.of(node))) + '.');
        }
        Stream.of(lines, conflicts, links, notes)
                .flatMap(List::stream)
                .map(TerminalText::printable)
                .forEach(output()::line);
    }

    private static Json json(final Timeline.Event event) {
        return new Json()
                .put("ring", event.ring())
                .put("at", event.at())
                .put("nodes", event.involvedNodes())
                .put("text", event.text())
                .put("details", event.details());
    }
}
