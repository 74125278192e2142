package org.gatun.tools.corosync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import picocli.CommandLine.Command;

/** The {@code corosync-xmlproc} command, which converts {@code corosync.xml} to {@code corosync.conf}. */
@Command(
        name = "xmlproc",
        aliases = "corosync-xmlproc",
        description =
                "Converts corosync.xml to corosync.conf. Elements become sections and attributes become keys. External "
                        + "entities are rejected.")
public final class XmlTool extends Tool {
    private static final int STATUS_NOT_PARSED = 6;
    private static final String STANDARD_OUTPUT = "-";
    private final List<String> files = new ArrayList<>();

    @Override
    protected void declare(final OptionTable options) {
        options.flag("-h", "Show this help.", this::help);
        options.operands(
                "<file>",
                OptionTable.UNLIMITED,
                "The XML input file and the output file. Writes to standard output if the output file is omitted or -.",
                files::add);
    }

    @Override
    protected int run() {
        if (files.isEmpty() || files.getFirst().isEmpty()) {
            output().line("Usage: " + name() + " XML-FILE [OUTPUT-FILE]");
            return 1;
        }
        write(convert(files.getFirst()), files.size() > 1 && !files.get(1).isEmpty() ? files.get(1) : STANDARD_OUTPUT);
        return 0;
    }

    private byte[] convert(final String input) {
        final String time = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ssXXX", Locale.ROOT)
                .format(ZonedDateTime.now());
        try {
            final byte[] text = XmlConfiguration.convert(
                    Path.of(input), "# Corosync configuration file generated from " + input + " at " + time);
            if (text.length == 0) {
                output().error(input + ": invalid configuration: the root element is not corosync");
            }
            return text;
        } catch (final SAXParseException e) {
            throw new ToolFailure(
                    STATUS_NOT_PARSED, input + ":" + e.getLineNumber() + ": parser error : " + e.getMessage());
        } catch (final SAXException e) {
            throw new ToolFailure(STATUS_NOT_PARSED, input + ": " + e.getMessage());
        } catch (final IOException e) {
            throw new ToolFailure(STATUS_NOT_PARSED, "unable to parse " + input + ": " + ToolFailure.reason(e));
        }
    }

    private void write(final byte[] text, final String file) {
        if (STANDARD_OUTPUT.equals(file)) {
            output().print(text, text.length);
            return;
        }
        try {
            Files.write(Path.of(file), text);
        } catch (final IOException e) {
            // Report the failed write with a non-zero status, unlike the C tool, which exits with 0.
            throw new ToolFailure("Could not write " + file + ": " + ToolFailure.reason(e));
        }
    }
}
