package org.gatun.tools.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.gatun.tools.observe.DurationHistogram;

/** Collects the metric values of one scrape. Not thread-safe. */
final class MetricCollector {
    private final Map<MetricFamily, Map<List<String>, Double>> numbers = new LinkedHashMap<>();
    private final Map<MetricFamily, DurationHistogram> durations = new LinkedHashMap<>();

    /** Sets the value for these labels. */
    void put(final MetricFamily family, final double value, final String... labels) {
        put(family, value, List.of(labels));
    }

    void put(final MetricFamily family, final double value, final List<String> labels) {
        numbers.computeIfAbsent(family, key -> new LinkedHashMap<>()).put(labels, value);
    }

    /** Adds to the value for these labels. */
    void add(final MetricFamily family, final double value, final List<String> labels) {
        numbers.computeIfAbsent(family, key -> new LinkedHashMap<>()).merge(labels, value, Double::sum);
    }

    /** Sets a histogram without labels. */
    void put(final MetricFamily family, final DurationHistogram value) {
        durations.put(family, value);
    }

    /** Returns the values as snapshots for the Prometheus library, which sorts them by name. */
    MetricSnapshots snapshots() {
        final List<MetricSnapshot> all = new ArrayList<>();
        numbers.forEach((family, values) ->
                all.add(family.kind() == MetricFamily.Kind.COUNTER ? counter(family, values) : gauge(family, values)));
        durations.forEach((family, value) -> all.add(new HistogramSnapshot(
                metadata(family),
                List.of(new HistogramSnapshot.HistogramDataPointSnapshot(
                        ClassicHistogramBuckets.of(DurationHistogram.BOUNDS_S, value.counts()),
                        value.sumSeconds(),
                        Labels.EMPTY,
                        null,
                        0)))));
        return new MetricSnapshots(all);
    }

    private static MetricSnapshot counter(final MetricFamily family, final Map<List<String>, Double> values) {
        final List<CounterSnapshot.CounterDataPointSnapshot> points = new ArrayList<>();
        values.forEach((labels, value) ->
                points.add(new CounterSnapshot.CounterDataPointSnapshot(value, labels(family, labels), null, 0)));
        return new CounterSnapshot(metadata(family), points);
    }

    private static MetricSnapshot gauge(final MetricFamily family, final Map<List<String>, Double> values) {
        final List<GaugeSnapshot.GaugeDataPointSnapshot> points = new ArrayList<>();
        values.forEach((labels, value) ->
                points.add(new GaugeSnapshot.GaugeDataPointSnapshot(value, labels(family, labels), null)));
        return new GaugeSnapshot(metadata(family), points);
    }

    private static Labels labels(final MetricFamily family, final List<String> values) {
        return Labels.of(family.labels(), values);
    }

    private static MetricMetadata metadata(final MetricFamily family) {
        return new MetricMetadata(
                family.name(), family.help() + '.', family.unit().isEmpty() ? null : new Unit(family.unit()));
    }
}
