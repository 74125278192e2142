package org.gatun.engine.service.stats;

import org.gatun.engine.config.cmap.ConfigValue;

/**
 * Publishes the most recent scheduling stalls of the engine, newest first, as {@code stats.schedmiss.N.timestamp} (u64,
 * ms since the epoch) and {@code .delay} (float, ms). Confined to the thread that owns the statistics map.
 */
public final class SchedulingMisses {
    private static final int COUNT_MAX = 10;

    private final StatisticsMap map;
    private final long[] timestampMs = new long[COUNT_MAX];
    private final float[] delayMs = new float[COUNT_MAX];
    private int count;

    /** Creates an empty record, which clients can reset through {@code stats.clear.schedmiss}. */
    public SchedulingMisses(final StatisticsMap map) {
        this.map = map;
        map.onClear("schedmiss", this::clear);
    }

    /** Records a stall. Only the ten most recent are kept. */
    public void add(final long atMs, final float durationMs) {
        System.arraycopy(timestampMs, 0, timestampMs, 1, COUNT_MAX - 1);
        System.arraycopy(delayMs, 0, delayMs, 1, COUNT_MAX - 1);
        timestampMs[0] = atMs;
        delayMs[0] = durationMs;
        if (count < COUNT_MAX) {
            final int n = count++;
            map.addUntracked(key(n, "timestamp"), () -> ConfigValue.ofU64(timestampMs[n]));
            map.addUntracked(key(n, "delay"), () -> ConfigValue.ofFloat(delayMs[n]));
        }
    }

    private void clear() {
        for (int n = 0; n < count; n++) {
            map.removeUntracked(key(n, "timestamp"));
            map.removeUntracked(key(n, "delay"));
        }
        count = 0;
    }

    private static String key(final int n, final String name) {
        return "stats.schedmiss." + n + '.' + name;
    }
}
