package org.gatun.tools.metrics;

import java.util.LinkedHashMap;
import java.util.Map;

/** Generates the reference documentation of all metrics and statistics keys. */
public final class MetricsDocGenerator {
    private MetricsDocGenerator() {}

    /** Returns a Markdown table of the metrics and the statistics keys that they come from. */
    public static String markdown() {
        final StringBuilder text = new StringBuilder("| metric | labels | key | what |\n|---|---|---|---|\n");
        EngineMetrics.DERIVED.forEach(family -> text.append(row(family, "")));
        MetricDefinition.ALL.forEach(definition -> text.append(row(definition.family(), '`' + definition.key() + '`')));
        return text.toString();
    }

    /** Returns the description of each statistics key. Variable parts of a key are placeholders in braces. */
    public static Map<String, String> keys() {
        final Map<String, String> keys = new LinkedHashMap<>();
        MetricDefinition.ALL.forEach(
                definition -> keys.put(definition.key(), definition.family().help()));
        return keys;
    }

    private static String row(final MetricFamily family, final String key) {
        final String metric = '`' + family.exportedName() + "` | " + String.join(", ", family.labels());
        return "| " + (family.kind() == MetricFamily.Kind.TEXT ? " | " : metric) + " | " + key + " | " + family.help()
                + " |\n";
    }
}
