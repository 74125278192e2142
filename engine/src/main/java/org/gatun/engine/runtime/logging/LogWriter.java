package org.gatun.engine.runtime.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.gatun.engine.config.model.LogPriority;
import org.gatun.engine.config.model.LogTarget;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logback appender, which routes each message to the queues of the matching outputs. Thread-safe and non-blocking.
 */
final class LogWriter extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(Loggers.name("MAIN"));
    private static final int FLIGHT_BYTES = 4 << 20;
    /**
     * The maximum number of log files with a thread. Closed files may hang, and clients can configure one new file
     * after another.
     */
    private static final int FILES_MAX = 64;
    /** The maximum number of closing log files that may keep their queued messages. */
    private static final int CLOSING_MAX = 8;

    private final BlackBoxBuffer flight = new BlackBoxBuffer(FLIGHT_BYTES);
    private final LogOutput blackBox = new LogOutput(
            "the black box",
            /* isRateLimited= */ false,
            line -> flight.add(line.event().getTimeStamp(), line.priority(), line.subsystem(), line.message()));
    private final LogOutput stderr;
    private final LogOutput syslog;
    private final String hostName;
    /** The outputs that have been closed but had not terminated at the last check. */
    private final List<LogOutput> closing = new ArrayList<>();

    private volatile String lastError = "";
    private volatile Settings current = new Settings(null, new HashMap<>());

    /** The logging settings with the outputs of their files. The map is never modified, and accepts a null name. */
    private record Settings(LoggingSettings logging, Map<String, LogOutput> files) {}

    /**
     * Creates the appender and its outputs. It needs {@link #applySettings} before the first message.
     *
     * @param stderr standard error, or {@code null} to disable it regardless of the settings
     * @param syslog {@code syslog(3)}, which takes the priority and the text
     */
    LogWriter(final OutputStream stderr, final BiConsumer<Integer, String> syslog, final String hostName) {
        final LogOutput.Sink toStderr =
                line -> stderr.write((line.forStderr() + '\n').getBytes(StandardCharsets.UTF_8));
        final LogOutput.Sink toSyslog = line ->
                syslog.accept(line.target().syslogFacility() | line.priority().syslogNumber(), line.forSyslog());
        this.stderr = stderr == null ? null : new LogOutput("standard error", /* isRateLimited= */ true, toStderr);
        this.syslog = new LogOutput("the system log", /* isRateLimited= */ true, toSyslog);
        this.hostName = hostName;
    }

    /** Applies new settings to messages logged from now on. Must not be called concurrently. */
    @SuppressWarnings("FutureReturnValueIgnored") // Closing is tracked through the output, not awaited.
    void applySettings(final LoggingSettings settings) {
        final Map<String, LogOutput> before = current.files();
        closing.removeIf(LogOutput::isTerminated);
        if (closing.size() > CLOSING_MAX) {
            closing.forEach(LogOutput::discardQueued);
        }
        final Map<String, LogOutput> files = new HashMap<>();
        for (final String name : settings.fileNames()) {
            final LogOutput open = before.get(name);
            if (open != null) {
                files.put(name, open);
            } else if (files.size() + closing.size() < FILES_MAX) {
                files.put(
                        name,
                        new LogOutput("log file " + name, /* isRateLimited= */ true, new LogFile(name, hostName)));
            } else {
                LOG.error(
                        "Cannot open log file {}: {} previous log files are still blocked on I/O. Messages for this file will be dropped",
                        name,
                        closing.size());
            }
        }
        current = new Settings(settings, files);
        before.forEach((name, file) -> {
            if (!files.containsKey(name)) {
                file.close();
                closing.add(file);
            }
        });
    }

    @Override
    protected void append(final ILoggingEvent event) {
        final Settings settings = current;
        final LogPriority priority = LogLine.priority(event);
        final LogLine line = new LogLine(event, priority, settings.logging());
        if (priority.compareTo(LogPriority.ERR) <= 0) {
            lastError = event.getFormattedMessage();
        }
        final LogTarget target = line.target();
        final boolean forBlackBox = settings.logging().blackbox();
        final boolean passesThreshold = target.logs(priority);
        final boolean forSyslog = target.toSyslog() && target.logsToSyslog(priority);
        if (!forBlackBox && !passesThreshold && !forSyslog) {
            return;
        }
        event.prepareForDeferredProcessing();
        if (line.needsCaller()) {
            event.getCallerData();
        }
        if (forBlackBox) {
            blackBox.add(line);
        }
        if (passesThreshold && target.toStderr() && stderr != null) {
            stderr.add(line);
        }
        final LogOutput file = target.toLogfile() ? settings.files().get(target.logfile()) : null;
        if (passesThreshold && file != null) {
            file.add(line);
        }
        final LogOutput json = settings.files().get(settings.logging().jsonLog());
        if (passesThreshold && json != null && json != file) {
            json.add(line);
        }
        if (forSyslog) {
            syslog.add(line);
        }
    }

    String lastError() {
        return lastError;
    }

    LogOutput blackBox() {
        return blackBox;
    }

    /** Returns the outputs of the log files, by file name. */
    Map<String, LogOutput> files() {
        return current.files();
    }

    List<LogOutput> outputs() {
        final List<LogOutput> outputs = new ArrayList<>(files().values());
        outputs.add(blackBox);
        outputs.add(syslog);
        if (stderr != null) {
            outputs.add(stderr);
        }
        return outputs;
    }

    /** Asynchronously writes the black box to a file; see {@link BlackBoxBuffer#writeTo}. */
    Future<?> writeFlightData(final Path file) {
        return blackBox.execute(() -> {
            if (!current.logging().blackbox()) {
                throw new IOException("logging.blackbox is off");
            }
            flight.writeTo(file);
            return null;
        });
    }
}
