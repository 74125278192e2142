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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.runtime.logging.LoggingSystem;
import org.gatun.engine.runtime.loop.CoalescingTask;
import org.gatun.engine.service.LogControl;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.ipc.api.CsError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes, reopens and dumps the daemon's log without blocking the ring thread. A dump of the most recent messages
 * goes to {@code fdata-TIME-PID} in the state directory, and the symlink {@code fdata} points at the newest one, where
 * C corosync's tool expects it.
 */
final class DaemonLogControl implements LogControl {
    private static final Logger LOG = LoggerFactory.getLogger(Loggers.name("MAIN"));
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);
    private static final int LINES_PER_BATCH = 256;

    private final LoggingSystem logging;
    private final Path directory;
    private final BlockingTaskExecutor background;
    private final CoalescingTask<Boolean> files;
    private final CoalescingTask<CsError> reopening;
    private final BlockingTaskExecutor finalFlush;
    private Dump state = new Dump();
    private Dump last = state;

    /**
     * Creates the control.
     *
     * @param background runs the dumps and reopens the files
     * @param finalFlush flushes the log before a failed monitored resource resets the machine. It must never wait behind
     *     a dump
     */
    DaemonLogControl(
            final LoggingSystem logging,
            final Path directory,
            final BlockingTaskExecutor background,
            final BlockingTaskExecutor finalFlush) {
        this.logging = logging;
        this.directory = directory.toAbsolutePath();
        this.background = background;
        this.finalFlush = finalFlush;
        files = new CoalescingTask<>(background, this::dump, /* whenFailed= */ false);
        reopening = new CoalescingTask<>(
                background, () -> logging.reopen() ? CsError.OK : CsError.LIBRARY, CsError.LIBRARY);
        state.complete();
    }

    @Override
    public void flushLogs(final Runnable next) {
        finalFlush.execute(
                () -> {
                    logging.flush();
                    return next;
                },
                next);
    }

    @Override
    public void reopenLogs(final Consumer<CsError> result) {
        reopening.request(result);
    }

    @Override
    public void dumpFlightData() {
        final Dump dump = new Dump();
        last = dump;
        files.request(done -> dump.complete());
    }

    @Override
    public void afterDump(final Runnable next) {
        last.then(next);
    }

    /** Writes the dump file synchronously, logs any error, and returns whether the file was written. Thread-safe. */
    boolean dump() {
        final Path file = directory.resolve("fdata-" + TIME.format(LocalDateTime.now()) + '-'
                + ProcessHandle.current().pid());
        try {
            logging.writeFlightData(file);
        } catch (final IOException e) {
            LOG.error("Can't store blackbox file: {}", e.toString());
            return false;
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
        return true;
    }

    @Override
    public void dumpState(final ConfigMap keys, final StatisticsMap statistics) {
        last = state;
        if (state.isDone) {
            state = new Dump();
            last = state;
            logKeys(
                    keys.iterate("")::next,
                    keys::get,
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

    /** A dump requested on the ring thread, with the callbacks that wait for it. */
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
