package org.gatun.engine.service.cmap;

import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.KeyChangeListener;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.ipc.api.CsError;

/** Exposes the statistics map to cmap clients and enforces its access rules. Not thread-safe. */
final class StatisticsCmapView implements CmapView {

    private final StatisticsMap map;

    StatisticsCmapView(final StatisticsMap map) {
        this.map = map;
    }

    @Override
    public ConfigValue get(final String key) {
        return map.get(key);
    }

    @Override
    public CsError set(final String key, final ConfigValue value) {
        return map.set(key);
    }

    @Override
    public CsError delete(final String key) {
        return map.rejectChange(key);
    }

    @Override
    public CsError adjust(final String key, final int step) {
        return map.rejectChange(key);
    }

    @Override
    public Supplier<String> iterate(final String prefix) {
        return map.iterate(prefix);
    }

    /**
     * Returns the value length to report when a client iterates over the statistics. It is 0 for strings, whose length
     * is known only when they are read.
     */
    @Override
    public int listedLength(final ConfigValue value) {
        return value.type() == ConfigValueType.STR ? 0 : value.length();
    }

    @Override
    public AutoCloseable track(final String key, final int flags, final KeyChangeListener tracker) {
        return (flags & ~ConfigMap.TRACK_ALL) != 0 ? null : map.track(key, flags, tracker);
    }

    @Override
    public CsError trackError(final int flags) {
        return (flags & ~ConfigMap.TRACK_ALL) != 0 ? CsError.INVALID_PARAM : CsError.NOT_SUPPORTED;
    }
}
