package org.gatun.tools.metrics;

import java.util.List;

/**
 * The metadata of a Prometheus metric family.
 *
 * @param name the name, without the {@code _total} suffix of a counter
 * @param unit the unit that the name ends with, or empty for a dimensionless value
 * @param labels the label names
 * @param help the help text, without a final period
 */
record MetricFamily(String name, Kind kind, String unit, List<String> labels, String help) {
    /** The Prometheus metric type. */
    enum Kind {
        /** A metric that only increases. It resets to 0 when the engine restarts or the statistics are cleared. */
        COUNTER,
        GAUGE,
        /** A latency histogram, which the engine publishes as text. */
        HISTOGRAM,
        /** A string, which is not exported. */
        TEXT
    }

    static MetricFamily gauge(final String name, final String unit, final String help, final String... labels) {
        return new MetricFamily(name, Kind.GAUGE, unit, List.of(labels), help);
    }

    /** Returns the exported name, including the {@code _total} suffix of a counter. */
    String exportedName() {
        return kind == Kind.COUNTER ? name + "_total" : name;
    }
}
