package org.gatun.engine.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.worker.BlockingTaskExecutor;

/**
 * Compares {@code corosync.conf} with the keys that the engine has loaded from it. Confined to the ring thread; the file
 * is read in the background, if it has changed or had an error.
 */
final class ConfigFileMonitor {
    static final long INTERVAL_NS = 1_000_000_000L;

    private static final int KEYS_NAMED = 5;
    /** A file that was copied here by mistake must not exhaust the heap. The largest cluster needs a tenth of this. */
    private static final int FILE_LENGTH_MAX = 1 << 20;

    /**
     * The state of the file.
     *
     * @param stamp changes whenever the file does, or is {@code null} if the file must be read again
     * @param keys its keys, or {@code null} if it has an error
     */
    private record Contents(List<Object> stamp, ConfigMap keys, String error) {}

    private final BlockingTaskExecutor reader;
    private final Runnable onChange;
    private ConfigMap running;
    /** The keys whose changes the last reload has ignored. */
    private Collection<String> needRestart = List.of();

    private Contents file;
    private boolean isReading;

    /**
     * Creates a monitor, which takes the file to be unchanged until {@link #poll}.
     *
     * @param loaded the keys as they were in the file, without derived ones
     * @param onChange called when {@link #drift} may have changed through a poll
     */
    ConfigFileMonitor(final ConfigMap loaded, final BlockingTaskExecutor reader, final Runnable onChange) {
        this.reader = reader;
        this.onChange = onChange;
        running = loaded;
        file = new Contents(null, loaded, null);
    }

    /** Records the keys of a successful reload, of which the engine has ignored some. */
    void onReload(final ConfigMap loaded, final Collection<String> ignored) {
        final ConfigMap before = running;
        running = loaded.copy();
        for (final String key : ignored) {
            if (before.get(key) == null) {
                running.delete(key);
            } else {
                running.put(key, before.get(key));
            }
        }
        needRestart = ignored;
        file = new Contents(null, loaded, null);
    }

    /** Starts to check the file, unless the last check still waits for the disk. */
    void poll(final Path path) {
        if (isReading) {
            return;
        }
        isReading = true;
        final Contents known = file;
        reader.execute(
                () -> {
                    final Contents read = read(path, known);
                    return () -> {
                        isReading = false;
                        if (read != known && !read.equals(file)) {
                            file = read;
                            onChange.run();
                        }
                    };
                },
                () -> isReading = false);
    }

    private static Contents read(final Path path, final Contents known) {
        try {
            final BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
            final List<Object> stamp = List.of(now.fileKey(), now.lastModifiedTime(), now.size());
            if (now.size() > FILE_LENGTH_MAX) {
                return new Contents(null, null, path + ": it has " + now.size() + " bytes, too many to compare");
            }
            // A read would consume the contents of a pipe.
            return stamp.equals(known.stamp) || now.isOther()
                    ? known
                    : new Contents(stamp, ConfigFile.read(path).keys(), null);
        } catch (final IOException e) {
            return new Contents(null, null, path + ": " + FileErrorFormatter.reason(e));
        } catch (final ConfigurationException e) {
            // The error may be temporary, such as a lack of descriptors.
            return new Contents(null, null, e.getMessage());
        }
    }

    /** Returns the error in the file, or the keys in which it differs from the running ones, or an empty string. */
    String drift() {
        if (file.keys == null) {
            return file.error;
        }
        final List<String> keys = Stream.concat(file.keys.list("").stream(), running.list("").stream())
                .distinct()
                // These also come from other files, whose changes are not noticed.
                .filter(key -> !key.startsWith("uidgid."))
                .filter(key -> !Objects.equals(file.keys.get(key), running.get(key)))
                .sorted()
                .toList();
        return keys.stream()
                        .limit(KEYS_NAMED)
                        .map(key -> needRestart.contains(key) ? key + " (needs a restart)" : key)
                        .collect(Collectors.joining(", "))
                + (keys.size() > KEYS_NAMED ? " and " + (keys.size() - KEYS_NAMED) + " more" : "");
    }
}
