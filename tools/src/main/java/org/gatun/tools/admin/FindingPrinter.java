package org.gatun.tools.admin;

import java.util.List;
import java.util.Locale;
import org.gatun.tools.check.Finding;
import org.gatun.tools.text.Json;

/** Prints the findings of a check as text or JSON. Stateless. */
final class FindingPrinter {
    private static final int LEVEL_WIDTH = 9;

    private FindingPrinter() {}

    /** Prints the title and then the findings, most severe first. */
    static void print(final Output output, final String whenEmpty, final String title, final List<Finding> findings) {
        output.line(findings.isEmpty() ? whenEmpty : title);
        for (final Finding.Level level : Finding.Level.values()) {
            findings.stream()
                    .filter(finding -> finding.level() == level)
                    .forEach(finding -> output.line("  " + Output.left(levelName(finding), LEVEL_WIDTH) + finding.key()
                            + ": " + finding.text()));
        }
    }

    /** Writes the findings as a JSON array. */
    static void print(final Json json, final List<Finding> findings) {
        json.array();
        findings.forEach(finding -> json.object()
                .field("level", levelName(finding))
                .field("key", finding.key())
                .field("text", finding.text())
                .endObject());
        json.endArray();
    }

    private static String levelName(final Finding finding) {
        return finding.level().name().toLowerCase(Locale.ROOT);
    }
}
