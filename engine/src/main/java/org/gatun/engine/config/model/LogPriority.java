package org.gatun.engine.config.model;

import java.util.Locale;

/** The severity of a log message: the {@code syslog(3)} priorities plus trace. */
public enum LogPriority {
    /** The syslog priority for an unusable system. */
    EMERG,
    /** The syslog priority for a condition that needs immediate action. */
    ALERT,
    /** The syslog priority for critical conditions. */
    CRIT,
    /** The syslog priority for errors, written {@code err} in the configuration file. */
    ERR,
    /** The syslog priority for warnings. */
    WARNING,
    /** The syslog priority for normal but significant events. */
    NOTICE,
    /** The syslog priority for informational messages, and the default threshold. */
    INFO,
    /** The syslog priority for debug messages. */
    DEBUG,
    /** The priority of detailed debug messages, which syslog does not have. */
    TRACE;

    /** Returns the label used in log output. */
    public String label() {
        return this == ERR ? "error" : name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether this priority is at least as severe as the threshold. */
    public boolean passes(final LogPriority threshold) {
        return ordinal() <= threshold.ordinal();
    }

    /** Returns the {@code syslog(3)} priority number, 0..7. */
    public int syslogNumber() {
        return Math.min(ordinal(), DEBUG.ordinal());
    }

    /**
     * Returns the priority for a configuration value, or {@code null} if it is unknown. The value {@code trace} is not
     * accepted.
     */
    public static LogPriority parse(final String word) {
        for (final LogPriority priority : values()) {
            if (priority != TRACE && word.equals(priority.name().toLowerCase(Locale.ROOT))) {
                return priority;
            }
        }
        return null;
    }
}
