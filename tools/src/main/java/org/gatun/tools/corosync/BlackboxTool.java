package org.gatun.tools.corosync;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.natives.linux.Clock;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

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
                final List<Json> objects = new ArrayList<>();
                records.forEach(line -> objects.add(json(line)));
                output().line(Json.array(objects.stream()));
            } else {
                output().line("Dumping the contents of " + file);
                records.forEach(this::print);
            }
        } catch (final IOException e) {
            throw new ToolFailure(file + ": " + ToolFailure.reason(e));
        }
    }

    private void print(final BlackboxReader.Line line) {
        output().line(String.format("%-7s ", line.priority())
                + TIME.format(Clock.localTime(line.time()))
                + ' ' + line.function()
                + '(' + line.line() + "):" + line.tags() + ": " + line.message());
    }

    private static Json json(final BlackboxReader.Line line) {
        return new Json()
                .put("time", line.time())
                .put("priority", line.priority())
                .put("function", line.function())
                .put("line", line.line())
                .put("message", line.message());
    }
}
