package org.gatun.engine.runtime;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.gatun.engine.config.ConfigMap;
import org.gatun.engine.config.Value;
import org.gatun.engine.runtime.logging.LoggingSystem;
import org.gatun.engine.service.Background;
import org.gatun.engine.service.stats.StatisticsMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves the last log lines in the state directory, as {@code fdata-TIME-PID} with the link {@code fdata} to the
 * newest, where C corosync's tool looks for them, and beside it what the Java VM has recorded, if it does, as {@code
 * fdata-TIME-PID.jfr}.
 */
final class BlackBox {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);
    private static final int LINES_AT_ONCE = 256;

    private final LoggingSystem logging;
    private final Path directory;
    private final VmRecording recording;
    private final Background background;
    private final SharedWork<Boolean> files;
    private final AtomicBoolean isRecordingDumped = new AtomicBoolean();
    private Dump state = new Dump();
    private Dump last = state;

    /**
     * @param recording {@code null} if the Java VM does not record
     * @param background for what the services' thread asks for
     */
    BlackBox(final LoggingSystem logging, final Path directory, final VmRecording recording,
        final Background background) {
        this.logging = logging;
        this.directory = directory.toAbsolutePath();
        this.recording = recording;
        this.background = background;
        files = new SharedWork<>(background, this::dumpQuickly, false);
        state.end();
    }

    /** Writes the files and returns; any thread. What goes wrong is logged. */
    void dump() {
        final Path file = file();
        dumpLog(file);
        dumpRecording(file);
    }

    /**
     * Writes the log's file; that of the recording, which takes long, follows by itself, but for dumps that come while
     * one is written.
     */
    private boolean dumpQuickly() {
        final Path file = file();
        dumpLog(file);
        if (recording != null && isRecordingDumped.compareAndSet(false, true)) {
            try {
                Thread.ofPlatform().name("recording").daemon().start(() -> {
                    dumpRecording(file);
                    isRecordingDumped.set(false);
                });
            } catch (final OutOfMemoryError e) {
                LOG.error("Cannot write the flight recording: {}", e.getMessage());
                isRecordingDumped.set(false);
            }
        }
        return true;
    }

    /** Has the files written. On the services' thread, where {@link #afterDump} tells the end of the log's. */
    void dumpLater() {
        final Dump dump = new Dump();
        last = dump;
        files.request(done -> dump.end());
    }

    /** Runs {@code next} when the last dump that was asked for on the services' thread is done. */
    void afterDump(final Runnable next) {
        last.then(next);
    }

    private Path file() {
        return directory.resolve("fdata-" + TIME.format(LocalDateTime.now()) + '-' + ProcessHandle.current().pid());
    }

    private void dumpRecording(final Path file) {
        if (recording != null) {
            recording.dump(file.resolveSibling(file.getFileName() + ".jfr"));
        }
    }

    private void dumpLog(final Path file) {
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
            // Another thread has just dumped, too.
            LOG.debug("{} was already updated", link);
        } catch (final IOException e) {
            LOG.error("Can't create symlink to '{}' for corosync blackbox file '{}': {}", file, link, e.toString());
        }
    }

    /**
     * Logs all keys with their values, for the black box, some in each turn; once where it is asked for again
     * meanwhile. On the maps' thread, where {@link #afterDump} tells the end.
     */
    void logState(final ConfigMap config, final StatisticsMap statistics) {
        last = state;
        if (state.isDone) {
            state = new Dump();
            last = state;
            logKeys(config.iterate("")::next, config::get,
                () -> logKeys(statistics.iterate(""), statistics::get, state::end));
        }
    }

    private void logKeys(final Supplier<String> keys, final Function<String, Value> values, final Runnable next) {
        for (int i = 0; i < LINES_AT_ONCE; i++) {
            final String key = keys.get();
            if (key == null) {
                next.run();
                return;
            }
            LOG.debug("{} = {}", key, values.apply(key));
        }
        // A large cluster has more keys than lines can wait.
        background.execute(() -> {
            logging.flushBlackBox();
            return () -> logKeys(keys, values, next);
        });
    }

    /** What was asked for on the services' thread, and who waits for its end there. */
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

        void end() {
            isDone = true;
            waiting.forEach(Runnable::run);
        }
    }
}
