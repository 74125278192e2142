package org.gatun.engine.config.model;

/** The severity of a log message: the {@code syslog(3)} priorities plus trace. */
public enum LogPriority {
    /** The syslog priority for an unusable system. */
    EMERG("emerg"),
    /** The syslog priority for a condition that needs immediate action. */
    ALERT("alert"),
    /** The syslog priority for critical conditions. */
    CRIT("crit"),
    /** The syslog priority for errors, written {@code err} in the configuration file. */
    ERR("error"),
    /** The syslog priority for warnings. */
    WARNING("warning"),
    /** The syslog priority for normal but significant events. */
    NOTICE("notice"),
    /** The syslog priority for informational messages, and the default threshold. */
    INFO("info"),
    /** The syslog priority for debug messages. */
    DEBUG("debug"),
    /** The priority of detailed debug messages, which syslog does not have. */
    TRACE("trace");

    private final String label;

    LogPriority(final String label) {
        this.label = label;
    }

    /** Returns the label used in log output. */
    public String label() {
        return label;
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
            if (priority != TRACE && word.equals(priority == ERR ? "err" : priority.label)) {
                return priority;
            }
        }
        return null;
    }
}
