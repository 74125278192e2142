package org.gatun.engine.config;

/** The severity of a log message: the {@code syslog(3)} priorities plus trace. */
public enum LogPriority {
    /** The system is unusable. */
    EMERG("emerg"),
    /** Action must be taken at once. */
    ALERT("alert"),
    /** A critical condition. */
    CRIT("crit"),
    /** An error; the configuration calls it {@code err}. */
    ERR("error"),
    /** A warning. */
    WARNING("warning"),
    /** Normal but significant. */
    NOTICE("notice"),
    /** Informational; the default threshold. */
    INFO("info"),
    /** For debugging. */
    DEBUG("debug"),
    /** For debugging, in detail; unknown to syslog. */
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
    static LogPriority parse(final String word) {
        for (final LogPriority priority : values()) {
            if (priority != TRACE && word.equals(priority == ERR ? "err" : priority.label)) {
                return priority;
            }
        }
        return null;
    }
}
