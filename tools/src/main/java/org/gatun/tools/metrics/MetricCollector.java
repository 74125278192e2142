package org.gatun.tools.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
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
    private final List<MetricSnapshot> histograms = new ArrayList<>();

    /** Sets the value for these labels. */
    void put(final MetricFamily family, final double value, final String... labels) {
        numbers.computeIfAbsent(family, key -> new LinkedHashMap<>()).put(List.of(labels), value);
    }

    /** Adds to the value for these labels. */
    void add(final MetricFamily family, final double value, final List<String> labels) {
        numbers.computeIfAbsent(family, key -> new LinkedHashMap<>()).merge(labels, value, Double::sum);
    }

    /** Sets a histogram without labels. */
    void put(final MetricFamily family, final DurationHistogram value) {
        final ClassicHistogramBuckets buckets = ClassicHistogramBuckets.of(DurationHistogram.BOUNDS_S, value.counts());
        histograms.add(new HistogramSnapshot(
                metadata(family),
                List.of(new HistogramDataPointSnapshot(buckets, value.sumSeconds(), Labels.EMPTY, null, 0))));
    }

    /** Returns the values as snapshots for the Prometheus library, which sorts them by name. */
    MetricSnapshots snapshots() {
        final List<MetricSnapshot> all = new ArrayList<>(histograms);
        numbers.forEach((family, values) -> all.add(snapshot(family, values)));
        return new MetricSnapshots(all);
    }

    private static MetricSnapshot snapshot(final MetricFamily family, final Map<List<String>, Double> values) {
        if (family.kind() == MetricFamily.Kind.COUNTER) {
            final List<CounterDataPointSnapshot> points = new ArrayList<>();
            values.forEach((labels, value) ->
                    points.add(new CounterDataPointSnapshot(value, Labels.of(family.labels(), labels), null, 0)));
            return new CounterSnapshot(metadata(family), points);
        }
        final List<GaugeDataPointSnapshot> points = new ArrayList<>();
        values.forEach((labels, value) ->
                points.add(new GaugeDataPointSnapshot(value, Labels.of(family.labels(), labels), null)));
        return new GaugeSnapshot(metadata(family), points);
    }

    private static MetricMetadata metadata(final MetricFamily family) {
        return new MetricMetadata(
                family.name(), family.help() + '.', family.unit().isEmpty() ? null : new Unit(family.unit()));
    }
}
