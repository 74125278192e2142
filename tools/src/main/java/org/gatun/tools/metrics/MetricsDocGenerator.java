package org.gatun.tools.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Generates the reference documentation of all metrics and statistics keys. */
public final class MetricsDocGenerator {
    private MetricsDocGenerator() {}

    /** Returns a Markdown table of the metrics and the statistics keys that they come from. */
    public static String markdown() {
        final StringBuilder text = new StringBuilder("| metric | labels | key | what |\n|---|---|---|---|\n");
        EngineMetrics.DERIVED.forEach(family -> row(text, Optional.of(family), "", family.help()));
        MetricDefinitions.ALL.forEach(
                definition -> row(text, definition.family(), '`' + definition.key() + '`', definition.help()));
        return text.toString();
    }

    /** Returns the description of each statistics key. Variable parts of a key are placeholders in braces. */
    public static Map<String, String> keys() {
        final Map<String, String> keys = new LinkedHashMap<>();
        MetricDefinitions.ALL.forEach(definition -> keys.put(definition.key(), definition.help()));
        return keys;
    }

    private static void row(
            final StringBuilder text, final Optional<MetricFamily> family, final String key, final String help) {
        text.append("| ")
                .append(family.map(known -> '`' + known.exportedName() + '`').orElse(""))
                .append(" | ")
                .append(family.map(known -> String.join(", ", known.labels())).orElse(""))
                .append(" | ")
                .append(key)
                .append(" | ")
                .append(help)
                .append(" |\n");
    }
}
