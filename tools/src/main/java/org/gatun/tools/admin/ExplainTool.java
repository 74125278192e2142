package org.gatun.tools.admin;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.runtime.logging.LogCatalogEntry;
import org.gatun.tools.check.HostPlatform;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import picocli.CommandLine.Command;

/** The {@code gatun explain} command, which explains a line of the engine's log. */
@Command(
        name = "explain",
        description = {
            "Explains a Gatun or corosync log message and what to do about it. Without an argument, prints all messages "
                    + "as Markdown."
        })
public final class ExplainTool extends AdminTool {
    /** Matches the prefix of a log line, up to and including the subsystem name. */
    private static final String LINE_PREFIX = "^.*?\\[[A-Z]+ *] ";

    private final List<String> words = new ArrayList<>();

    @Override
    void declareOptions(final OptionTable options) {
        options.operands(
                "<line>",
                OptionTable.UNLIMITED,
                "A log line, with or without its prefix, or a message id.",
                words::add);
    }

    /** Returns the catalog of all log messages, in the Markdown of {@code docs/MESSAGES.md}. */
    static String markdown() {
        final StringBuilder text = new StringBuilder();
        String part = "";
        for (final LogCatalogEntry message : LogCatalogEntry.all()) {
            if (!message.part().equals(part)) {
                part = message.part();
                text.append("\n## ").append(part).append('\n');
            }
            text.append("\n### ").append(message.id()).append("\n\n");
            message.templates().forEach(form -> text.append("    " + form.text().replace("#", "") + "\n"));
            text.append('\n').append(message.help()).append('\n');
        }
        return text.substring(1);
    }

    @Override
    protected int run() {
        if (words.isEmpty()) {
            output().print(markdown());
            return 0;
        }
        final String line = String.join(" ", words);
        final LogCatalogEntry message = find(line);
        if (message == null) {
            throw new ToolFailure(name() + ": unknown log message: " + line);
        }
        output().line(message.id() + ": " + message.help());
        HostPlatform.LOCAL.adviceFor(message.id()).ifPresent(output()::line);
        return 0;
    }

    /** Returns the message that matches a log line or a message id, or {@code null} if there is none. */
    static LogCatalogEntry find(final String line) {
        final LogCatalogEntry.Match found =
                LogCatalogEntry.find(line.replaceFirst(LINE_PREFIX, "").strip());
        return found != null ? found.message() : LogCatalogEntry.byId(line);
    }
}
