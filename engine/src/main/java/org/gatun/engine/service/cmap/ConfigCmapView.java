package org.gatun.engine.service.cmap;

import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.KeyChangeListener;
import org.gatun.ipc.api.CsError;

/** Exposes the configuration map to cmap clients and enforces its read-only keys. Not thread-safe. */
final class ConfigCmapView implements CmapView {
    private final ConfigMap map;

    ConfigCmapView(final ConfigMap map) {
        this.map = map;
    }

    @Override
    public ConfigValue get(final String key) {
        return map.get(key);
    }

    @Override
    public CsError set(final String key, final ConfigValue value) {
        if (value == null) {
            return map.isReadOnly(key) ? CsError.ACCESS : CsError.INVALID_PARAM;
        }
        return map.setByClient(key, value);
    }

    @Override
    public CsError delete(final String key) {
        return map.deleteByClient(key);
    }

    @Override
    public CsError adjust(final String key, final int step) {
        return map.adjustByClient(key, step);
    }

    @Override
    public Supplier<String> iterate(final String prefix) {
        return map.iterate(prefix)::next;
    }

    @Override
    public int listedLength(final ConfigValue value) {
        return value.length();
    }

    @Override
    public AutoCloseable track(final String key, final int flags, final KeyChangeListener tracker) {
        return map.track(key, flags, tracker);
    }

    @Override
    public CsError trackError(final int flags) {
        return CsError.INVALID_PARAM;
    }
}
