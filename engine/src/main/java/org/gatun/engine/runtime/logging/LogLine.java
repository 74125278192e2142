package org.gatun.engine.runtime.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.gatun.engine.config.model.LogPriority;
import org.gatun.engine.config.model.LogTarget;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.parser.VisibleText;
import org.gatun.natives.linux.Clock;
import org.slf4j.Marker;

/**
 * A log event with the settings in effect when it was logged, and its text for each destination.
 * <pre>
 *   stderr   Nov 22 22:59:41.123 notice  [TOTEM ] text
 *   file     Nov 22 22:59:41.123 [4711] host corosync notice  [TOTEM ] text
 *   syslog                                 [TOTEM ] text
 * </pre>
 * <p>If enabled, the source line, the function name or both precede the text: {@code Ring.java:12}, {@code enter},
 * {@code Ring.java:enter:12}. Immutable.
 */
record LogLine(ILoggingEvent event, LogPriority priority, LoggingSettings settings) {
    /** The program name in syslog and log files, which administrators' filters rely on. */
    static final String IDENT = "corosync";

    static final long PID = ProcessHandle.current().pid();

    /** Spelled out, because the JDK would load its locale data for them. */
    private static final List<String> MONTHS =
            List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec");

    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern(" dd HH:mm:ss ", Locale.ROOT);
    private static final DateTimeFormatter MILLISECONDS = DateTimeFormatter.ofPattern(" dd HH:mm:ss.SSS ", Locale.ROOT);

    /** Returns the priority given by the event's marker, or else by its level. */
    static LogPriority priority(final ILoggingEvent event) {
        final List<Marker> markers = event.getMarkerList();
        final LogPriority marked =
                markers == null ? null : LogPriority.parse(markers.getFirst().getName());
        if (marked != null) {
            return marked;
        }
        return switch (event.getLevel().toInt()) {
            case Level.ERROR_INT -> LogPriority.ERR;
            case Level.WARN_INT -> LogPriority.WARNING;
            case Level.INFO_INT -> LogPriority.INFO;
            case Level.DEBUG_INT -> LogPriority.DEBUG;
            default -> LogPriority.TRACE;
        };
    }

    /** Returns the subsystem of a logger, which is the last component of its name. */
    static String subsystem(final String logger) {
        return logger.substring(logger.lastIndexOf('.') + 1);
    }

    String subsystem() {
        return subsystem(event.getLoggerName());
    }

    LogTarget target() {
        return settings.target(subsystem());
    }

    String forStderr() {
        return time() + prioritised();
    }

    String forFile(final String hostName) {
        final String time = time();
        // Without a timestamp, C corosync also omits the space after its name.
        return time + '[' + PID + "] " + hostName + ' ' + IDENT + (time.isEmpty() ? "" : " ") + prioritised();
    }

    String forSyslog() {
        return "  " + text();
    }

    /** Returns the formatted message, followed by the stack trace if there is one. */
    String message() {
        final IThrowableProxy thrown = event.getThrowableProxy();
        return thrown == null
                ? event.getFormattedMessage()
                : event.getFormattedMessage()
                        + '\n'
                        + ThrowableProxyUtil.asString(thrown).stripTrailing();
    }

    boolean needsCaller() {
        return settings.fileline() || settings.functionName();
    }

    private String prioritised() {
        return padded(priority.label(), 7) + ' ' + text();
    }

    private String text() {
        return '[' + padded(subsystem(), 6) + "] " + caller() + VisibleText.of(message());
    }

    private String caller() {
        if (!needsCaller() || event.getCallerData().length == 0) {
            return "";
        }
        final StackTraceElement caller = event.getCallerData()[0];
        if (!settings.fileline()) {
            return caller.getMethodName() + ' ';
        }
        final String function = settings.functionName() ? ':' + caller.getMethodName() : "";
        return caller.getFileName() + function + ':' + caller.getLineNumber() + ' ';
    }

    /** Returns the timestamp with a trailing space, or an empty string if timestamps are off. */
    private String time() {
        if (settings.timestamp() == LoggingSettings.Timestamp.OFF) {
            return "";
        }
        final LocalDateTime time = Clock.localTime(Instant.ofEpochMilli(event.getTimeStamp()));
        final DateTimeFormatter format = settings.timestamp() == LoggingSettings.Timestamp.ON ? SECONDS : MILLISECONDS;
        return MONTHS.get(time.getMonthValue() - 1) + format.format(time);
    }

    private static String padded(final String text, final int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }
}
