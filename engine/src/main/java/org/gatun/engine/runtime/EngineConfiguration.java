package org.gatun.engine.runtime;

import java.nio.file.Path;
import org.gatun.engine.config.MisspelledKey;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/**
 * A parsed and validated engine configuration. Not thread-safe.
 *
 * @param source the source to read on reload
 * @param file the keys with their source locations; its map is {@link #keys()}
 */
public record EngineConfiguration(
        ConfigSource source, ConfigFile file, SystemSettings system, GatunSettings gatun, TotemSettings totem) {
    private static final Logger LOGGER = Loggers.get("MAIN");

    /**
     * Validates the configuration in the same order as corosync, and adds the derived keys, including
     * {@code runtime.config.totem}, to the map.
     *
     * @param file the source's current contents
     * @param reader a reader for that file
     * @param defaultStateDirectory the state directory if the file names none
     */
    public static EngineConfiguration check(
            final ConfigSource source,
            final ConfigFile file,
            final TotemConfigReader reader,
            final Path defaultStateDirectory)
            throws ConfigurationException {
        MisspelledKey.logAll(file);
        try {
            return validate(source, file, reader, defaultStateDirectory);
        } finally {
            reader.warnings().forEach(LOGGER::warn);
        }
    }

    /** Like {@link #check}, but logs nothing. */
    public static EngineConfiguration validate(
            final ConfigSource source,
            final ConfigFile file,
            final TotemConfigReader reader,
            final Path defaultStateDirectory)
            throws ConfigurationException {
        final SystemSettings system = SystemSettings.read(file, defaultStateDirectory);
        final GatunSettings gatun = GatunSettings.read(file);
        final TotemSettings totem = reader.read();
        QuorumSettings.check(file);
        totem.publish(file.keys());
        return new EngineConfiguration(source, file, system, gatun, totem);
    }

    /** Returns the typed keys, which become the node's live cmap. */
    public ConfigMap keys() {
        return file.keys();
    }
}
