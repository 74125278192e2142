package org.gatun.engine.runtime.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.gatun.engine.config.ConfigurationException;
import org.gatun.engine.config.FileErrors;
import org.gatun.engine.config.LogPriority;
import org.gatun.engine.config.LogTarget;
import org.gatun.engine.config.LoggingSettings;
import org.gatun.natives.linux.Syslog;
import org.slf4j.LoggerFactory;

/**
 * The process's log. Replaces whatever logback had configured by itself. Lines come from any thread. Whatever an output
 * does, neither who logs a line waits for it nor {@link #apply}.
 */
public final class LoggingSystem implements AutoCloseable {
    /** The subsystem that speaks for libknet. */
    private static final String LIBKNET = "KNET";
    /** The name in syslog and in files, which administrators' filters know. */
    private static final String IDENT = "corosync";

    /** How long somebody who waits for outputs does so at most. */
    private static final long PATIENCE_NS = 3_000_000_000L;
    private static final int DUMP_S = 10;

    private final LoggerContext context;
    private final LogWriter writer;

    private LoggingSystem(final LoggerContext context, final LogWriter writer) {
        this.context = context;
        this.writer = writer;
    }

    /**
     * Opens the files and begins to log.
     *
     * @param hostName shown in files
     * @param useStderr false in the background, where standard error leads nowhere
     * @throws ConfigurationException with exit status 7 if a file cannot be opened
     */
    public static LoggingSystem start(final LoggingSettings settings, final String hostName, final boolean useStderr)
        throws ConfigurationException {
        openSystemLog();
        @SuppressWarnings("resource") // Standard error stays open as long as the process.
        final OutputStream stderr = useStderr ? new FileOutputStream(FileDescriptor.err) : null;
        return start(settings, hostName, stderr, Syslog::syslog);
    }

    private static void openSystemLog() {
        Syslog.openlog(IDENT, Syslog.LOG_PID, Syslog.LOG_DAEMON);
    }

    /** Writes a line, an error, into the system's log where {@link #start} cannot be called. May wait for it. */
    public static void tellSystemLog(final String line) {
        openSystemLog();
        Syslog.syslog(Syslog.LOG_ERR, line);
    }

    static LoggingSystem start(final LoggingSettings settings, final String hostName, final OutputStream stderr,
        final LogWriter.SystemLog syslog) throws ConfigurationException {
        check(LogWriter.fileNames(settings));
        final String process = "[" + ProcessHandle.current().pid() + "] " + hostName + ' ' + IDENT;
        final LogWriter writer = new LogWriter(stderr, syslog, settings, ZoneId.systemDefault(), process,
            new JsonFormat(hostName));
        final LoggerContext context = (LoggerContext)LoggerFactory.getILoggerFactory();
        context.reset();
        writer.setContext(context);
        writer.setName("log");
        writer.start();
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(writer);
        setLevels(context, settings);
        return new LoggingSystem(context, writer);
    }

    /**
     * Looks whether the files that settings want can be written. May wait for a disk; any thread.
     *
     * @throws ConfigurationException with exit status 7 if one cannot
     */
    public void check(final LoggingSettings settings) throws ConfigurationException {
        check(writer.newFiles(settings));
    }

    /** Changes the settings, at once and without a look at any file. One thread at a time. */
    public void apply(final LoggingSettings settings) {
        writer.use(settings);
        setLevels(context, settings);
    }

    /**
     * Opens the log files anew, after a rotation ({@code corosync-cfgtool -L}). Returns whether all were, within some
     * seconds.
     */
    public boolean reopen() {
        return await(writer.files().stream().map(LogOutput::reopen).toList());
    }

    /**
     * Writes a file of the last lines, of every priority, for {@code qb-blackbox}; returns when it is there.
     *
     * @throws IOException if it cannot be written, or was not within some seconds
     */
    public void writeFlightData(final Path file) throws IOException {
        try {
            writer.writeFlightData(file).get(DUMP_S, TimeUnit.SECONDS);
        } catch (final ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (final TimeoutException e) {
            throw new IOException("write timed out after " + DUMP_S + " s", e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns when the black box has all lines logged so far, or after some seconds. */
    public void flushBlackBox() {
        await(List.of(writer.blackBox().flush()));
    }

    /** Returns when all lines logged so far are written, or after some seconds if an output is stuck. */
    public void flush() {
        await(writer.outputs().stream().map(LogOutput::flush).toList());
    }

    /** Writes what is left, as {@link #flush}, and logs no more. */
    @Override
    public void close() {
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).detachAppender(writer);
        await(writer.outputs().stream().map(LogOutput::close).toList());
    }

    private static void check(final Set<String> files) throws ConfigurationException {
        for (final String name : files) {
            try {
                LogFile.check(name);
            } catch (final IOException e) {
                throw new ConfigurationException(ConfigurationException.EXIT_LOGGING,
                    "parse error in config: cannot open the log file '" + name + "': " + FileErrors.reason(e));
            }
        }
    }

    /** Whether all is done without an error, and in time. */
    private static boolean await(final List<? extends Future<?>> tasks) {
        final long endNs = System.nanoTime() + PATIENCE_NS;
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
     * Makes no logger for a name of the settings: it would stay for ever, and clients can make up names. Loggers that
     * are still to come get the finest level that one of them may want; the writer leaves out what is too much.
     */
    private static void setLevels(final LoggerContext context, final LoggingSettings settings) {
        for (final Logger logger : context.getLoggerList()) {
            logger.setLevel(level(settings, settings.target(LineFormat.subsystem(logger.getName()))));
        }
        Level finest = level(settings, settings.common());
        for (final Map.Entry<String, LogTarget> entry : settings.subsystems().entrySet()) {
            final Level level = level(settings, entry.getValue());
            if (context.exists(entry.getKey()) == null && finest.isGreaterOrEqual(level)) {
                finest = level;
            }
        }
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(finest);
        // What the black box has of libknet is what the log has: libknet says too much at its finest level, some of it
        // for each packet.
        context.getLogger(LIBKNET).setLevel(level(settings.target(LIBKNET)));
    }

    /** As the other one, or all lines where there is a black box, which wants them. */
    private static Level level(final LoggingSettings settings, final LogTarget target) {
        return settings.blackbox() ? Level.TRACE : level(target);
    }

    /** The coarsest level that lets all lines through that the target wants. */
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
