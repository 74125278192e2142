package org.gatun.engine.config.model;

import org.gatun.engine.config.cmap.ConfigMap;

/**
 * The configuration that an engine is currently running with. Immutable: each change creates a new instance.
 *
 * @param keys the keys as read from the file. They are never modified; changes by clients go to the live map
 * @param logging the logging settings, or {@code null} if unchanged since startup
 */
public record EffectiveConfig(ConfigMap keys, TotemSettings totem, LoggingSettings logging) {
    /** Creates the configuration at startup. */
    public EffectiveConfig(final ConfigMap keys, final TotemSettings totem) {
        this(keys, totem, null);
    }

    /** Returns a copy with different ring timers and limits. */
    public EffectiveConfig with(final TotemTunables tunables) {
        return new EffectiveConfig(keys, totem.with(tunables), logging);
    }

    /** Returns a copy with different logging settings. */
    public EffectiveConfig with(final LoggingSettings newLogging) {
        return new EffectiveConfig(keys, totem, newLogging);
    }

    /**
     * Returns whether this configuration and the other come from the same load of the file, with no reload in between.
     */
    public boolean isFromSameLoad(final EffectiveConfig other) {
        return keys == other.keys;
    }
}
