package org.gatun.tools.metrics;

import java.util.HashMap;
import java.util.Map;

/**
 * Aggregates per-connection IPC counters into monotonic per-service totals. A closed connection's counts are retained
 * up to the last scrape that saw it. Not thread-safe.
 */
final class IpcCounterTotals {
    private final Map<String, Double> totals = new HashMap<>();
    private Map<String, Double> last = new HashMap<>();
    private Map<String, Double> now = new HashMap<>();

    /**
     * Adds the increase of one connection's counter since the last scrape to a total.
     *
     * @param total the name of the total that it contributes to
     * @return the updated total
     */
    double add(final String total, final String key, final double value) {
        final double before = last.getOrDefault(key, 0.0);
        now.put(key, value);
        // A lower value means that the counter was cleared, or belongs to a new connection with the same name.
        return totals.merge(total, value < before ? value : value - before, Double::sum);
    }

    /** Ends a scrape and forgets the connections that it did not include. */
    void endScrape() {
        if (!now.isEmpty()) {
            last = now;
            now = new HashMap<>();
        }
    }
}
