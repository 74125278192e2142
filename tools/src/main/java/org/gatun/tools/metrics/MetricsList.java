package org.gatun.tools.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Generates the reference documentation of all metrics and statistics keys. */
public final class MetricsList {
    private MetricsList() {
    }

    /** Returns a Markdown table of the metrics and the statistics keys that they come from. */
    public static String markdown() {
        final StringBuilder text = new StringBuilder("| metric | labels | key | what |\n|---|---|---|---|\n");
        EngineMetrics.OWN.forEach(family -> row(text, Optional.of(family), "", family.help()));
        Figures.ALL.forEach(figure -> row(text, figure.family(), '`' + figure.key() + '`', figure.help()));
        return text.toString();
    }

    /** Returns the description of each statistics key. Variable parts of a key are placeholders in braces. */
    public static Map<String, String> keys() {
        final Map<String, String> keys = new LinkedHashMap<>();
        Figures.ALL.forEach(figure -> keys.put(figure.key(), figure.help()));
        return keys;
    }

    private static void row(final StringBuilder text, final Optional<Family> family, final String key,
        final String help) {
        text.append("| ").append(family.map(known -> '`' + known.shownName() + '`').orElse("")).append(" | ")
            .append(family.map(known -> String.join(", ", known.labels())).orElse("")).append(" | ").append(key)
            .append(" | ").append(help).append(" |\n");
    }
}
