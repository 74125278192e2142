package org.gatun.tools.metrics;

import java.util.Optional;

/**
 * The definition of an engine statistic and its metric. It covers all keys of a section that have the same last
 * component.
 *
 * @param name the last component of the keys
 * @param help the help text, without a final period
 */
record MetricDefinition(StatisticsSection section, String name, Type type, Scale scale, String help) {
    /** The type of a statistic's value. */
    enum Type {
        COUNTER(MetricFamily.Kind.COUNTER),
        GAUGE(MetricFamily.Kind.GAUGE),
        /** A latency histogram, which the engine publishes as text. */
        HISTOGRAM(MetricFamily.Kind.HISTOGRAM),
        /** A string, which is not exported as a metric. */
        TEXT(null);

        private final MetricFamily.Kind kind;

        Type(final MetricFamily.Kind kind) {
            this.kind = kind;
        }
    }

    /** The unit of a statistic, with its conversion to the Prometheus base unit. */
    enum Scale {
        NONE("", 1),
        BYTES("bytes", 1),
        MILLISECONDS("seconds", 1e3),
        MICROSECONDS("seconds", 1e6),
        NANOSECONDS("seconds", 1e9);

        private final String unit;
        private final double perUnit;

        Scale(final String unit, final double perUnit) {
            this.unit = unit;
            this.perUnit = perUnit;
        }

        /** Converts a key's value to the metric's unit. */
        double convert(final double value) {
            return value / perUnit;
        }
    }

    /** Returns the key pattern, with a placeholder in braces for each variable part. */
    String key() {
        return section.keys() + name;
    }

    /** Returns the metric family for this statistic, or empty for a string. */
    Optional<MetricFamily> family() {
        if (type == Type.TEXT) {
            return Optional.empty();
        }
        final String plain = section.metrics() + (name.endsWith("_us") ? name.substring(0, name.length() - 3) : name);
        final String full = scale.unit.isEmpty() || plain.endsWith('_' + scale.unit) ? plain : plain + '_' + scale.unit;
        return Optional.of(new MetricFamily(full, type.kind, scale.unit, section.metricLabels(), help));
    }
}
