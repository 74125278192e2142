package org.gatun.tools.admin;

import java.util.List;
import java.util.Locale;
import org.gatun.tools.check.CheckFinding;
import org.gatun.tools.cli.ToolOutput;
import tools.jackson.core.JsonGenerator;

/** Prints the findings of a check as text or JSON. Stateless. */
final class FindingPrinter {
    private static final int LEVEL_WIDTH = 9;

    private FindingPrinter() {}

    /** Prints the title and then the findings, most severe first. */
    static void print(
            final ToolOutput output, final String whenEmpty, final String title, final List<CheckFinding> findings) {
        output.line(findings.isEmpty() ? whenEmpty : title);
        for (final CheckFinding.Level level : CheckFinding.Level.values()) {
            findings.stream()
                    .filter(finding -> finding.level() == level)
                    .forEach(finding -> output.line("  " + ToolOutput.left(levelName(finding), LEVEL_WIDTH)
                            + finding.key() + ": " + finding.text()));
        }
    }

    /** Writes the findings as a JSON array. */
    static void print(final JsonGenerator json, final List<CheckFinding> findings) {
        json.writeStartArray();
        findings.forEach(finding -> json.writeStartObject()
                .writeStringProperty("level", levelName(finding))
                .writeStringProperty("key", finding.key())
                .writeStringProperty("text", finding.text())
                .writeEndObject());
        json.writeEndArray();
    }

    private static String levelName(final CheckFinding finding) {
        return finding.level().name().toLowerCase(Locale.ROOT);
    }
}
