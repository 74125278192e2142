package org.gatun.engine.config;

import static org.gatun.engine.config.parser.ConfigurationException.EXIT_LOGGING;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.gatun.engine.config.cmap.KeyCursor;
import org.gatun.engine.config.model.LogPriority;
import org.gatun.engine.config.model.LogTarget;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * Reads {@link LoggingSettings} from the {@code logging} keys and {@code gatun.json_log}. An unknown value is rejected
 * with exit status 7.
 */
public final class LoggingConfigReader {
    /**
     * The key that enables logging in JSON. It is in the {@code gatun} section because C corosync does not know it, but
     * can change at run time like the {@code logging} keys.
     */
    static final String JSON_LOG = "gatun.json_log";

    private static final String PREFIX = "logging.";
    private static final String SUBSYSTEMS = PREFIX + "logger_subsys.";
    /** C corosync's limit on the number of subsystems, including its built-in ones. */
    private static final int SUBSYSTEMS_MAX = 32;

    private static final int NAME_LENGTH_MAX = 63;
    /** The names of the syslog facilities 0 to 11. */
    private static final List<String> FACILITIES = List.of(
            "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp", "cron", "authpriv", "ftp");
    /** The number of the facility {@code local0}, which seven more follow. */
    private static final int LOCAL0 = 16;

    private final ConfigFile file;

    private LoggingConfigReader(final ConfigFile file) {
        this.file = file;
    }

    /** Reads and validates all logging keys. */
    public static LoggingSettings read(final ConfigFile file) throws ConfigurationException {
        return new LoggingConfigReader(file).read();
    }

    private LoggingSettings read() throws ConfigurationException {
        final LogTarget common = target(PREFIX, LogTarget.DEFAULT);
        final String timestamp = word("timestamp", "hires", "off", "on", "hires");
        return new LoggingSettings(
                LoggingSettings.Timestamp.valueOf(timestamp.toUpperCase(Locale.ROOT)),
                word("fileline", "off", "on", "off").equals("on"),
                word("function_name", "off", "on", "off").equals("on"),
                word("blackbox", "on", "on", "off").equals("on"),
                common,
                subsystems(common),
                file.keys().getString(JSON_LOG));
    }

    /**
     * Returns the log targets by subsystem name. The number of keys read is bounded, because clients can create any
     * number and each change triggers another read.
     */
    private Map<String, LogTarget> subsystems(final LogTarget common) throws ConfigurationException {
        final Map<String, LogTarget> subsystems = new HashMap<>();
        final KeyCursor cursor = file.keys().iterate(SUBSYSTEMS);
        int names = 0;
        for (String key = cursor.next(); key != null; key = cursor.next()) {
            names++;
            if (names > SUBSYSTEMS_MAX) {
                throw file.invalid(EXIT_LOGGING, key, "at most " + SUBSYSTEMS_MAX + " subsystems are supported");
            }
            final int dot = key.indexOf('.', SUBSYSTEMS.length());
            if (dot < 0) {
                continue;
            }
            final String prefix = key.substring(0, dot + 1);
            cursor.skip(prefix);
            final String name = key.substring(SUBSYSTEMS.length(), dot);
            if (name.length() > NAME_LENGTH_MAX) {
                throw file.invalid(EXIT_LOGGING, key, "the name is longer than " + NAME_LENGTH_MAX + " characters");
            }
            if (!name.isEmpty() && file.keys().get(prefix + "subsys") != null) {
                subsystems.put(name, target(prefix, common));
            }
        }
        return Map.copyOf(subsystems);
    }

    private LogTarget target(final String prefix, final LogTarget outer) throws ConfigurationException {
        final boolean toLogfile = yes(prefix + "to_logfile", yes(prefix + "to_file", outer.toLogfile()));
        return new LogTarget(
                yes(prefix + "to_stderr", outer.toStderr()),
                yes(prefix + "to_syslog", outer.toSyslog()),
                toLogfile,
                file.keys().getString(prefix + "logfile", outer.logfile()),
                priority(prefix + "logfile_priority", outer.logfilePriority()),
                priority(prefix + "syslog_priority", priority(prefix + "syslog_level", outer.syslogPriority())),
                facility(prefix + "syslog_facility", outer.syslogFacility()),
                debug(prefix + "debug", outer.debug()));
    }

    private String word(final String name, final String defaultValue, final String... words)
            throws ConfigurationException {
        return file.choice(EXIT_LOGGING, PREFIX + name, defaultValue, words);
    }

    private boolean yes(final String key, final boolean defaultValue) throws ConfigurationException {
        final String text = file.choice(EXIT_LOGGING, key, defaultValue ? "yes" : "no", "yes", "no", "on", "off");
        return text.equals("yes") || text.equals("on");
    }

    private LogPriority priority(final String key, final LogPriority defaultValue) throws ConfigurationException {
        final String text = file.keys().getString(key);
        if (text == null) {
            return defaultValue;
        }
        final LogPriority priority = LogPriority.parse(text);
        if (priority == null) {
            throw file.unexpected(EXIT_LOGGING, key, "alert, crit, debug, emerg, err, info, notice, warning");
        }
        return priority;
    }

    private LogPriority debug(final String key, final LogPriority defaultValue) throws ConfigurationException {
        return switch (file.choice(EXIT_LOGGING, key, "", "on", "off", "trace")) {
            case "on" -> LogPriority.DEBUG;
            case "trace" -> LogPriority.TRACE;
            case "off" -> null;
            default -> defaultValue;
        };
    }

    private int facility(final String key, final int defaultValue) throws ConfigurationException {
        final String text = file.keys().getString(key);
        if (text == null) {
            return defaultValue;
        }
        final int index = text.matches("local[0-7]") ? LOCAL0 + text.charAt(5) - '0' : FACILITIES.indexOf(text);
        if (index < 0) {
            throw file.unexpected(EXIT_LOGGING, key, "a facility of syslog.h such as daemon, local0 to local7");
        }
        return index << 3;
    }
}
