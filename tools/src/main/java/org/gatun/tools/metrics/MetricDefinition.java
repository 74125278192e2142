package org.gatun.tools.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.engine.config.parser.TextFiles;

/**
 * An engine statistic and its metric, as defined in {@code statistics.txt}.
 *
 * @param key the key, with a placeholder in braces for each variable part
 * @param pattern matches the keys, with one group for each placeholder
 * @param divisor converts a key's value to the metric's unit
 */
record MetricDefinition(String key, Pattern pattern, MetricFamily family, double divisor) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
    private static final Map<String, Double> PER_SECOND = Map.of("ms", 1e3, "us", 1e6, "ns", 1e9);

    /** All definitions, in documentation order. */
    static final List<MetricDefinition> ALL = load();

    private static final Map<String, List<MetricDefinition>> BY_NAME =
            ALL.stream().collect(Collectors.groupingBy(definition -> lastComponent(definition.key)));

    private static List<MetricDefinition> load() {
        final List<MetricDefinition> all = new ArrayList<>();
        String[] prefixes = {};
        for (final String line : TextFiles.lines(MetricDefinition.class.getResourceAsStream("statistics.txt"))) {
            if (line.startsWith("stats.")) {
                prefixes = line.split(" ");
            } else if (line.startsWith(" ")) {
                all.add(parse(prefixes[0], prefixes[1], line.strip().split(" +", 4)));
            }
        }
        return List.copyOf(all);
    }

    private static MetricDefinition parse(final String keyPrefix, final String metricPrefix, final String[] fields) {
        final String key = keyPrefix + fields[0];
        final String unit = PER_SECOND.containsKey(fields[2]) ? "seconds" : fields[2].replace("-", "");
        final String name = metricPrefix + fields[0].replaceFirst("_[mu]s$", "");
        final Matcher placeholders = PLACEHOLDER.matcher(key.replace(".", "\\."));
        final List<String> labels =
                placeholders.results().map(found -> found.group(1)).toList();
        final MetricFamily family = new MetricFamily(
                unit.isEmpty() || name.endsWith('_' + unit) ? name : name + '_' + unit,
                MetricFamily.Kind.valueOf(fields[1].toUpperCase(Locale.ROOT)),
                unit,
                labels.contains("connection") ? List.of("service") : labels,
                fields[3]);
        return new MetricDefinition(
                key,
                Pattern.compile(placeholders.replaceAll("([^.]+)")),
                family,
                PER_SECOND.getOrDefault(fields[2], 1.0));
    }

    private static String lastComponent(final String key) {
        return key.substring(key.lastIndexOf('.') + 1);
    }

    /** Returns the definition of a key, or empty if there is none. */
    static Optional<MetricDefinition> find(final String key) {
        return BY_NAME.getOrDefault(lastComponent(key), List.of()).stream()
                .filter(definition -> definition.pattern.matcher(key).matches())
                .findFirst();
    }

    /** Returns the values of the metric's labels in one of this statistic's keys. */
    List<String> labelValues(final String actualKey) {
        final MatchResult match =
                pattern.matcher(actualKey).results().findFirst().orElseThrow();
        return IntStream.rangeClosed(1, family.labels().size())
                .mapToObj(match::group)
                .toList();
    }

    /** Returns whether the statistic is of one IPC connection. These are short-lived, so the metric is a sum per service. */
    boolean isPerConnection() {
        return key.contains("{connection}");
    }
}
