package org.gatun.engine.config.parser;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigMap;

/**
 * The parsed contents of {@code corosync.conf} and the adjacent {@code uidgid.d} directory: typed keys with their
 * source lines, not yet checked for consistency. Not thread-safe.
 */
public final class ConfigFile {
    /** The maximum file size in bytes, several hundred times what the largest cluster needs. */
    private static final int FILE_LENGTH_MAX = 16 << 20;
    /** Admits users of this host only, until it reboots. The unit of a store's server writes a file here. */
    private static final Path VOLATILE_ACCESS = Path.of("/run/gatun/uidgid.d");

    /** A key that has two values, with the file and line of each. */
    public record Repetition(String key, String ignored, String used) {}

    private final List<Repetition> repetitions = new ArrayList<>();
    private final String name;
    private final ConfigMap keys;
    private final Map<String, String> lines = new HashMap<>();

    private ConfigFile(final String name, final ConfigMap keys) {
        this.name = name;
        this.keys = keys;
    }

    /** Wraps an engine's keys so that they can be read as if they came from a file with the given name. */
    public static ConfigFile of(final String name, final ConfigMap keys) {
        return new ConfigFile(name, keys);
    }

    /**
     * Reads the file and, if present, the files in the adjacent {@code uidgid.d} directory and in that of {@code /run/gatun}.
     *
     * @throws ConfigurationException with exit status 8 and the message {@code parser error: FILE:LINE: reason}
     */
    public static ConfigFile read(final Path path) throws ConfigurationException {
        // The C library reads a directory as an empty file.
        final ConfigFile file = parse(path.toString(), Files.isDirectory(path) ? new byte[0] : contents(path));
        for (final Path access : accessFilesOf(path)) {
            file.parseAccess(access.toString(), contents(access));
        }
        return file;
    }

    /** Returns the other files that {@link #read} reads with the given one. */
    public static List<Path> accessFilesOf(final Path path) throws ConfigurationException {
        return Stream.concat(
                        accessFiles(path.resolveSibling("uidgid.d")).stream(), accessFiles(VOLATILE_ACCESS).stream())
                .toList();
    }

    /** Returns whether a key comes from {@code /run/gatun}. The unit that wrote it there also admits its user at once. */
    public boolean isVolatile(final String key) {
        return where(key).startsWith(VOLATILE_ACCESS + "/");
    }

    /** Parses configuration text held in memory. */
    public static ConfigFile parse(final String name, final byte[] text) throws ConfigurationException {
        final ConfigFile file = new ConfigFile(name, new ConfigMap());
        new SectionReader(file, new ConfigParser(name, text)).readConfiguration();
        return file;
    }

    /** Adds the users and groups that a file of {@code uidgid.d} lists. */
    public void parseAccess(final String fileName, final byte[] text) throws ConfigurationException {
        new SectionReader(this, new ConfigParser(fileName, text)).readAccess();
    }

    private static byte[] contents(final Path path) throws ConfigurationException {
        // Bound the read itself: the size reported by the file system is unreliable.
        try (InputStream stream = Files.newInputStream(path)) {
            final byte[] text = stream.readNBytes(FILE_LENGTH_MAX + 1);
            if (text.length > FILE_LENGTH_MAX) {
                throw new IOException(
                        "the file is larger than " + FILE_LENGTH_MAX + " bytes, the limit for a configuration file");
            }
            return text;
        } catch (final IOException e) {
            throw new ConfigurationException("Can't read file " + path + ": " + FileErrorFormatter.reason(e));
        }
    }

    private static List<Path> accessFiles(final Path directory) throws ConfigurationException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        } catch (final IOException e) {
            throw new ConfigurationException("Can't read directory " + directory + ": " + FileErrorFormatter.reason(e));
        }
    }

    /** Returns the file name as given. */
    public String name() {
        return name;
    }

    /** Returns the keys. The caller may add to the map. */
    public ConfigMap keys() {
        return keys;
    }

    /** Returns whether the key is set explicitly in the file, rather than derived from other keys. */
    public boolean sets(final String key) {
        return lines.containsKey(key);
    }

    /** Returns the file and line where a key was set, or only the file name if it was not set. */
    public String where(final String key) {
        return lines.getOrDefault(key, name);
    }

    /**
     * Returns the value of a key as a path, or the default if the key is not set.
     *
     * @throws ConfigurationException if the path cannot be represented in this system's locale
     */
    public Path path(final String key, final Path defaultValue) throws ConfigurationException {
        final String text = keys.getString(key);
        try {
            return text == null ? defaultValue : Path.of(text);
        } catch (final InvalidPathException e) {
            throw invalid(key, "is not a valid path: " + e.getReason());
        }
    }

    /**
     * Returns the value of a key that must be one of the given words, or the default if the key is not set.
     *
     * @throws ConfigurationException with the given exit status if the value is another word
     */
    public String choice(final int exitStatus, final String key, final String defaultValue, final String... words)
            throws ConfigurationException {
        final String text = keys.getString(key);
        if (text != null && !List.of(words).contains(text)) {
            throw unexpected(exitStatus, key, String.join(", ", words));
        }
        return text == null ? defaultValue : text;
    }

    /** Returns an exception that reports what a key's value should have been. */
    public ConfigurationException unexpected(final int exitStatus, final String key, final String wanted) {
        return invalid(exitStatus, key, "expected " + wanted + ", but \"" + keys.getString(key) + "\" was given");
    }

    /** Returns the settings that have no effect, because a later line gives their key another value. */
    public List<Repetition> repetitions() {
        return List.copyOf(repetitions);
    }

    void recordRepetition(final String key, final String ignored, final String used) {
        repetitions.add(new Repetition(key, ignored, used));
    }

    void recordLocation(final String key, final String where) {
        lines.put(key, where);
    }

    /** Returns an exception that reports an invalid key and its location. */
    public ConfigurationException invalid(final int exitStatus, final String key, final String problem) {
        return new ConfigurationException(
                exitStatus, "parse error in config: " + where(key) + ": " + key + ": " + problem);
    }

    public ConfigurationException invalid(final String key, final String problem) {
        return invalid(ConfigurationException.EXIT_CONFIGURATION, key, problem);
    }
}
