package org.gatun.bench.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The values of one metric over several rounds. Not thread-safe. */
final class MetricSamples {
    private final List<Double> ascending = new ArrayList<>();

    void add(final double sample) {
        final int place = Collections.binarySearch(ascending, sample);
        ascending.add(place < 0 ? -place - 1 : place, sample);
    }

    int count() {
        return ascending.size();
    }

    /** Returns the median, or NaN if there are no samples. */
    double median() {
        final int count = ascending.size();
        return count == 0 ? Double.NaN : (ascending.get((count - 1) / 2) + ascending.get(count / 2)) / 2;
    }

    /** Returns the minimum, or NaN if there are no samples. */
    double min() {
        return ascending.isEmpty() ? Double.NaN : ascending.getFirst();
    }

    /** Returns the maximum, or NaN if there are no samples. */
    double max() {
        return ascending.isEmpty() ? Double.NaN : ascending.getLast();
    }
}
