package org.gatun.tools.corosync;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;
import tools.jackson.core.JsonGenerator;

/**
 * The {@code corosync-blackbox} command, which makes the engine dump its recent log records of all priorities, and
 * prints them.
 */
@Command(
        name = "blackbox",
        aliases = "corosync-blackbox",
        description =
                "Dumps and prints the engine's most recent log messages, including those below the configured log "
                        + "priority. If a file is given, prints that file without contacting the engine.")
public final class BlackboxTool extends Tool {
    private static final List<String> TRIGGERS =
            List.of("runtime.blackbox.dump_state", "runtime.blackbox.dump_flight_data");
    private static final String STATE_DIRECTORY = "system.state_dir";
    private static final String STATE_DIRECTORY_DEFAULT = "/var/lib/corosync";
    private static final String NEWEST = "fdata";
    private static final List<String> PRIORITIES =
            List.of("emerg", "alert", "crit", "error", "warning", "notice", "info", "debug", "trace");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("MMM dd HH:mm:ss.SSS", Locale.ENGLISH);

    private boolean isJson;
    private final List<Path> files = new ArrayList<>();

    @Override
    protected void declare(final OptionTable options) {
        options.flag("-h", "Show this help.", this::help);
        options.flag("--json", "Print JSON.", () -> isJson = true);
        options.operands(
                "<file>",
                OptionTable.UNLIMITED,
                "A black box file written by Gatun or C corosync.",
                file -> files.add(Path.of(file)));
    }

    @Override
    protected int run() throws CsException {
        if (files.isEmpty()) {
            print(trigger());
        } else {
            files.forEach(this::print);
        }
        return 0;
    }

    /** Makes the engine write a blackbox file and returns the file's path. */
    private static Path trigger() throws CsException {
        try (Cmap cmap = Cmap.open(endpoint(), CmapMap.ICMAP)) {
            // Set the trigger key to the current time, because the engine writes a dump only when the value changes.
            final CmapValue value = CmapValue.ofString(Instant.now().toString());
            for (final String key : TRIGGERS) {
                ToolFailure.check(cmap.set(key, value), "Failed to set key " + key + ". Error ");
            }
            return Path.of(cmap.find(STATE_DIRECTORY).map(CmapValue::toString).orElse(STATE_DIRECTORY_DEFAULT), NEWEST);
        }
    }

    private void print(final Path file) {
        try {
            final BlackboxReader records = BlackboxReader.read(file);
            if (isJson) {
                printJson(records);
            } else {
                output().line("Dumping the contents of " + file);
                for (BlackboxReader.Line line = records.next(); line != null; line = records.next()) {
                    print(line);
                }
            }
        } catch (final IOException e) {
            throw new ToolFailure(file + ": " + ToolFailure.reason(e));
        }
    }

    private void printJson(final BlackboxReader records) throws IOException {
        final List<BlackboxReader.Line> lines = new ArrayList<>();
        for (BlackboxReader.Line line = records.next(); line != null; line = records.next()) {
            lines.add(line);
        }
        output().line(Json.array(json -> lines.forEach(line -> write(json, line))));
    }

    private static void write(final JsonGenerator json, final BlackboxReader.Line line) {
        json.writeStartObject()
                .writeStringProperty("time", time(line).toString())
                .writeStringProperty("priority", priority(line))
                .writeStringProperty("function", line.function())
                .writeNumberProperty("line", line.line())
                .writeStringProperty("message", line.message())
                .writeEndObject();
    }

    private void print(final BlackboxReader.Line line) {
        output().line(String.format("%-7s ", priority(line))
                + TIME.format(time(line).atZone(ZoneId.systemDefault()))
                + ' ' + line.function()
                + '(' + line.line() + "):" + line.tags() + ": " + line.message());
    }

    private static Instant time(final BlackboxReader.Line line) {
        return Instant.ofEpochSecond(line.seconds(), line.nanos());
    }

    private static String priority(final BlackboxReader.Line line) {
        return line.priority() < 0 || line.priority() >= PRIORITIES.size()
                ? "unknown"
                : PRIORITIES.get(line.priority());
    }
}
