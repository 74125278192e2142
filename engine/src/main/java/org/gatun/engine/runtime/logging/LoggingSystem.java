package org.gatun.engine.runtime.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.gatun.engine.config.model.LogPriority;
import org.gatun.engine.config.model.LogTarget;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.Loggers;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Syslog;
import org.slf4j.LoggerFactory;

/**
 * The daemon's logging system, which replaces logback's automatic configuration. Any thread may log. Neither logging
 * nor {@link #apply} ever blocks on an output.
 */
public final class LoggingSystem implements AutoCloseable {
    /** The subsystem of libknet's messages. */
    private static final String LIBKNET = "KNET";

    /** The maximum time to wait for outputs. */
    private static final long FLUSH_TIMEOUT_NS = 3_000_000_000L;

    private static final int DUMP_TIMEOUT_S = 10;

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final LogWriter writer;

    private LoggingSystem(final LogWriter writer) {
        this.writer = writer;
    }

    /**
     * Opens the log files and starts logging.
     *
     * @param hostName the host name shown in log files
     * @param useStderr false when running in the background, where standard error is discarded
     * @throws ConfigurationException with exit status 7 if a file cannot be opened
     */
    public static LoggingSystem start(final LoggingSettings settings, final String hostName, final boolean useStderr)
            throws ConfigurationException {
        openSystemLog();
        @SuppressWarnings("resource") // Standard error stays open until the process exits.
        final OutputStream stderr = useStderr ? new FileOutputStream(FileDescriptor.err) : null;
        return start(settings, hostName, stderr, Syslog::syslog);
    }

    private static void openSystemLog() {
        Syslog.openlog(LogLine.IDENT, LinuxAbi.LOG_PID, LinuxAbi.LOG_DAEMON);
    }

    /** Writes an error directly to syslog, for use when {@link #start} cannot be called. May block. */
    public static void logToSyslog(final String line) {
        openSystemLog();
        Syslog.syslog(LinuxAbi.LOG_ERR, line);
    }

    static LoggingSystem start(
            final LoggingSettings settings,
            final String hostName,
            final OutputStream stderr,
            final BiConsumer<Integer, String> syslog)
            throws ConfigurationException {
        LogFile.checkAll(settings, name -> false);
        final LoggingSystem logging = new LoggingSystem(new LogWriter(stderr, syslog, hostName));
        logging.context.reset();
        logging.apply(settings);
        logging.writer.setContext(logging.context);
        logging.writer.start();
        logging.context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(logging.writer);
        return logging;
    }

    /**
     * Checks that the log files named in the settings are writable. Thread-safe; may block on disk access.
     *
     * @throws ConfigurationException with exit status 7 if one is not
     */
    public void check(final LoggingSettings settings) throws ConfigurationException {
        LogFile.checkAll(settings, writer.files()::containsKey);
    }

    /** Returns the text of the last error that was logged, or an empty string. */
    public String lastError() {
        return writer.lastError();
    }

    /** Applies new settings immediately, without accessing any file. Must not be called concurrently. */
    public void apply(final LoggingSettings settings) {
        writer.applySettings(settings);
        setLevels(settings);
    }

    /**
     * Reopens the log files after rotation ({@code corosync-cfgtool -L}).
     *
     * @return whether all were reopened within a few seconds
     */
    public boolean reopen() {
        return await(writer.files().values().stream().map(LogOutput::reopen).toList());
    }

    /**
     * Writes the most recent messages of every priority to a file for {@code qb-blackbox}, and waits for completion.
     *
     * @throws IOException if writing fails or times out
     */
    public void writeFlightData(final Path file) throws IOException {
        try {
            writer.writeFlightData(file).get(DUMP_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (final ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (final TimeoutException e) {
            throw new IOException("write timed out after " + DUMP_TIMEOUT_S + " s", e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits up to a few seconds until the black box holds all messages logged so far. */
    public void flushBlackBox() {
        await(List.of(writer.blackBox().flush()));
    }

    /** Waits until all messages logged so far are written, or for a few seconds if an output is stuck. */
    public void flush() {
        await(writer.outputs().stream().map(LogOutput::flush).toList());
    }

    /** Flushes like {@link #flush} and stops logging. */
    @Override
    public void close() {
        context.getLogger(Logger.ROOT_LOGGER_NAME).detachAppender(writer);
        await(writer.outputs().stream().map(LogOutput::close).toList());
    }

    /** Waits for the tasks and returns whether all succeeded in time. */
    private static boolean await(final List<? extends Future<?>> tasks) {
        final long endNs = System.nanoTime() + FLUSH_TIMEOUT_NS;
        boolean isDone = true;
        for (final Future<?> task : tasks) {
            try {
                task.get(Math.max(0, endNs - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (final ExecutionException | TimeoutException e) {
                isDone = false;
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return isDone;
    }

    /**
     * Sets the logger levels without creating loggers for configured names, because loggers are never freed and clients
     * can invent names. Future loggers inherit the finest level that any of them may need, and the appender filters out
     * the excess.
     */
    private void setLevels(final LoggingSettings settings) {
        for (final Logger logger : context.getLoggerList()) {
            logger.setLevel(level(settings, settings.target(LogLine.subsystem(logger.getName()))));
        }
        Level finest = level(settings, settings.common());
        for (final Map.Entry<String, LogTarget> entry : settings.subsystems().entrySet()) {
            final Level level = level(settings, entry.getValue());
            if (context.exists(Loggers.name(entry.getKey())) == null && finest.isGreaterOrEqual(level)) {
                finest = level;
            }
        }
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(finest);
        context.getLogger(Loggers.PARENT).setLevel(finest);
        // Use libknet's configured level even with a black box: its finest level logs every packet.
        context.getLogger(Loggers.name(LIBKNET)).setLevel(level(settings.target(LIBKNET)));
    }

    /** Returns TRACE if the black box is enabled, since it records everything, and otherwise the target's level. */
    private static Level level(final LoggingSettings settings, final LogTarget target) {
        return settings.blackbox() ? Level.TRACE : level(target);
    }

    /** Returns the coarsest level that passes every message that the target needs. */
    private static Level level(final LogTarget target) {
        if (target.logs(LogPriority.TRACE)) {
            return Level.TRACE;
        }
        if (target.logs(LogPriority.DEBUG) || target.logsToSyslog(LogPriority.DEBUG)) {
            return Level.DEBUG;
        }
        if (target.logs(LogPriority.NOTICE) || target.logsToSyslog(LogPriority.NOTICE)) {
            return Level.INFO;
        }
        return target.logs(LogPriority.WARNING) || target.logsToSyslog(LogPriority.WARNING) ? Level.WARN : Level.ERROR;
    }
}
