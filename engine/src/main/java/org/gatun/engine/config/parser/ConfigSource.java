package org.gatun.engine.config.parser;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Supplies an engine's configuration at startup and on each reload. May be called from any thread and may block on disk
 * access.
 */
@FunctionalInterface
public interface ConfigSource {
    /** Reads the whole configuration. Throws the same exceptions as {@link ConfigFile#read}. */
    ConfigFile read() throws ConfigurationException;

    /** Returns the file that is read, if there is one. */
    default Optional<Path> path() {
        return Optional.empty();
    }

    /** Returns a source that reads a file and the adjacent {@code uidgid.d} directory. */
    static ConfigSource of(final Path file) {
        return new ConfigSource() {
            @Override
            public ConfigFile read() throws ConfigurationException {
                return ConfigFile.read(file);
            }

            @Override
            public Optional<Path> path() {
                return Optional.of(file);
            }
        };
    }

    /** Returns a source that parses the given text. The name appears in error messages. */
    static ConfigSource ofText(final String name, final String text) {
        return () -> ConfigFile.parse(name, text.getBytes(StandardCharsets.UTF_8));
    }
}
