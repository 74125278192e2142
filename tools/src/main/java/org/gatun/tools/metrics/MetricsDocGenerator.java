package org.gatun.tools.metrics;

import java.util.LinkedHashMap;
import java.util.Map;

/** Generates the reference documentation of all metrics and statistics keys. */
public final class MetricsDocGenerator {
    private MetricsDocGenerator() {}

    /** Returns a Markdown list of the metrics and the statistics keys that they come from. */
    public static String markdown() {
        final StringBuilder text = new StringBuilder();
        EngineMetrics.DERIVED.forEach(family -> text.append(item(metric(family), family)));
        for (final MetricDefinition definition : MetricDefinition.ALL) {
            final MetricFamily family = definition.family();
            final String key = '`' + definition.key() + '`';
            text.append(
                    item(family.kind() == MetricFamily.Kind.TEXT ? key : metric(family) + " (" + key + ')', family));
        }
        return text.toString();
    }

    /** Returns the description of each statistics key. Variable parts of a key are placeholders in braces. */
    public static Map<String, String> keys() {
        final Map<String, String> keys = new LinkedHashMap<>();
        MetricDefinition.ALL.forEach(
                definition -> keys.put(definition.key(), definition.family().help()));
        return keys;
    }

    private static String metric(final MetricFamily family) {
        final String labels = family.labels().isEmpty() ? "" : '{' + String.join(",", family.labels()) + '}';
        return '`' + family.exportedName() + labels + '`';
    }

    private static String item(final String names, final MetricFamily family) {
        return "- " + names + ": " + family.help() + '\n';
    }
}
