package org.gatun.engine.service.cmap;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.KeyChangeListener;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CmapMessages;

/**
 * Per-client state of the cmap service: the open iterations and tracks, and the selected map, which is either the
 * configuration or the statistics. Not thread-safe.
 */
final class CmapConnection {
    /** The recipient of a subscription's events, and the action that ends the subscription. */
    record ClientTrack(TrackEventDispatcher.Recipient recipient, Runnable unsubscribe) {}

    final Map<Long, Supplier<String>> iterations = new HashMap<>();
    final Map<Long, ClientTrack> tracks = new HashMap<>();

    private final ConfigMap config;
    private final StatisticsMap statistics;
    private boolean usesStatistics;
    private int lastIndex;

    /** The statistic whose length the last read asked for, or {@code null}. */
    private Map.Entry<String, ConfigValue> measured;

    CmapConnection(final ConfigMap config, final StatisticsMap statistics) {
        this.config = config;
        this.statistics = statistics;
    }

    /** Selects a map by its number, unless an iteration or track is open. */
    CsError select(final int map) {
        if (!iterations.isEmpty() || !tracks.isEmpty()) {
            return CsError.BUSY;
        }
        if (map != CmapMessages.MAP_ICMAP && map != CmapMessages.MAP_STATS) {
            return CsError.NOT_EXIST;
        }
        usesStatistics = map == CmapMessages.MAP_STATS;
        return CsError.OK;
    }

    /** Returns the number of open iterations and tracks. */
    int handles() {
        return iterations.size() + tracks.size();
    }

    /** Returns a new handle that, in practice, is unique for this client. */
    long newHandle() {
        final long check = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        return check << 32 | (lastIndex++ & 0xffff_ffffL);
    }

    /** Returns the value of a key, or {@code null} if the key does not exist. */
    ConfigValue get(final String key) {
        return usesStatistics ? statistics.get(key) : config.get(key);
    }

    /**
     * Returns the value for a client's read, or {@code null} if the key does not exist. libcmap reads a string in two
     * requests, first its length and then its bytes. If a statistic has grown in between, the second gets the value that
     * the first has measured.
     *
     * @param capacity the size of the client's buffer in bytes, or 0 if it asks for the length
     */
    ConfigValue read(final String key, final long capacity) {
        final ConfigValue value = get(key);
        final Map.Entry<String, ConfigValue> previous = measured;
        measured = null;
        if (!usesStatistics || value == null) {
            return value;
        }
        if (capacity == 0) {
            measured = Map.entry(key, value);
            return value;
        }
        return capacity < value.length()
                        && previous != null
                        && previous.getKey().equals(key)
                ? previous.getValue()
                : value;
    }

    /** Sets a key. A {@code null} value represents a request whose value length does not match its type. */
    CsError set(final String key, final ConfigValue value) {
        if (usesStatistics) {
            return statistics.set(key);
        }
        if (value == null) {
            return config.isReadOnly(key) ? CsError.ACCESS : CsError.INVALID_PARAM;
        }
        return config.setByClient(key, value);
    }

    CsError delete(final String key) {
        return usesStatistics ? statistics.rejectChange(key) : config.deleteByClient(key);
    }

    CsError adjust(final String key, final int step) {
        return usesStatistics ? statistics.rejectChange(key) : config.adjustByClient(key, step);
    }

    Supplier<String> iterate(final String prefix) {
        return usesStatistics ? statistics.iterate(prefix) : config.iterate(prefix)::next;
    }

    /** Returns the length that an iteration reports. That of a string statistic is known only when it is read. */
    int listedLength(final ConfigValue value) {
        return usesStatistics && value.type() == ConfigValueType.STR ? 0 : value.length();
    }

    /** Tracks a key or prefix. Returns the action that ends this, or {@code null} if the map does not support it. */
    Runnable track(final String key, final int flags, final KeyChangeListener listener) {
        return usesStatistics ? statistics.track(key, flags, listener) : config.track(key, flags, listener)::close;
    }
}
