package org.gatun.engine.runtime.daemon;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.runtime.logging.LoggingSystem;
import org.gatun.engine.runtime.loop.CoalescingTask;
import org.gatun.engine.service.BlockingTaskExecutor;
import org.gatun.engine.service.stats.StatisticsMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dumps the most recent log messages to {@code fdata-TIME-PID} in the state directory, and points the symlink
 * {@code fdata} at the newest dump, where C corosync's tool expects it.
 */
final class BlackBox {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);
    private static final int LINES_PER_BATCH = 256;

    private final LoggingSystem logging;
    private final Path directory;
    private final BlockingTaskExecutor background;
    private final CoalescingTask<Boolean> files;
    private Dump state = new Dump();
    private Dump last = state;

    /**
     * Creates the black box.
     *
     * @param background runs the dumps that the service thread requests
     */
    BlackBox(final LoggingSystem logging, final Path directory, final BlockingTaskExecutor background) {
        this.logging = logging;
        this.directory = directory.toAbsolutePath();
        this.background = background;
        files = new CoalescingTask<>(
                background,
                () -> {
                    dump();
                    return true;
                },
                false);
        state.complete();
    }

    /**
     * Requests an asynchronous dump; {@link #afterDump} reports when the log file is written. Call on the service
     * thread.
     */
    void dumpAsync() {
        final Dump dump = new Dump();
        last = dump;
        files.request(done -> dump.complete());
    }

    /** Runs {@code next} when the last dump requested on the service thread has completed. */
    void afterDump(final Runnable next) {
        last.then(next);
    }

    private Path file() {
        return directory.resolve("fdata-" + TIME.format(LocalDateTime.now()) + '-'
                + ProcessHandle.current().pid());
    }

    /** Writes the dump file synchronously and logs any error. Thread-safe. */
    void dump() {
        final Path file = file();
        try {
            logging.writeFlightData(file);
        } catch (final IOException e) {
            LOG.error("Can't store blackbox file: {}", e.toString());
            return;
        }
        final Path link = directory.resolve("fdata");
        try {
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, file);
        } catch (final FileAlreadyExistsException e) {
            // Another thread wrote a dump concurrently and has already replaced the symlink.
            LOG.debug("A concurrent black box dump has already replaced the link {}", link);
        } catch (final IOException e) {
            LOG.error("Cannot link {} to the black box dump {}: {}", link, file, e.toString());
        }
    }

    /**
     * Logs all keys and values for the black box, one batch at a time. A request made while this is in progress is
     * coalesced. Call on the maps' thread; {@link #afterDump} reports completion.
     */
    void logState(final ConfigMap config, final StatisticsMap statistics) {
        last = state;
        if (state.isDone) {
            state = new Dump();
            last = state;
            logKeys(
                    config.iterate("")::next,
                    config::get,
                    () -> logKeys(statistics.iterate(""), statistics::get, state::complete));
        }
    }

    private void logKeys(final Supplier<String> keys, final Function<String, ConfigValue> values, final Runnable next) {
        for (int i = 0; i < LINES_PER_BATCH; i++) {
            final String key = keys.get();
            if (key == null) {
                next.run();
                return;
            }
            LOG.debug("{} = {}", key, values.apply(key));
        }
        // Flush between batches: a large cluster has more keys than the log queue can hold.
        background.execute(() -> {
            logging.flushBlackBox();
            return () -> logKeys(keys, values, next);
        });
    }

    /** A dump requested on the service thread, with the callbacks that wait for it. */
    private static final class Dump {
        private final List<Runnable> waiting = new ArrayList<>();
        private boolean isDone;

        void then(final Runnable next) {
            if (isDone) {
                next.run();
            } else {
                waiting.add(next);
            }
        }

        void complete() {
            isDone = true;
            waiting.forEach(Runnable::run);
        }
    }
}
