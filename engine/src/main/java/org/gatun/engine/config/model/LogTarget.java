package org.gatun.engine.config.model;

import org.gatun.natives.abi.LinuxAbi;

/**
 * The log destinations and thresholds of a subsystem. Immutable.
 *
 * @param toLogfile whether to write to the log file
 * @param logfile the path of the log file, or {@code null} for none
 * @param logfilePriority the threshold for the log file and standard error
 * @param syslogFacility the facility number, shifted as in {@code syslog.h} (daemon is 24)
 * @param debug {@link LogPriority#DEBUG} or {@link LogPriority#TRACE} to override both thresholds, or {@code null} for
 *     off
 */
public record LogTarget(
        boolean toStderr,
        boolean toSyslog,
        boolean toLogfile,
        String logfile,
        LogPriority logfilePriority,
        LogPriority syslogPriority,
        int syslogFacility,
        LogPriority debug) {
    /** The default target: priority info and above, to standard error and syslog. */
    public static final LogTarget DEFAULT = new LogTarget(
            /* toStderr= */ true,
            /* toSyslog= */ true,
            /* toLogfile= */ false,
            null,
            LogPriority.INFO,
            LogPriority.INFO,
            LinuxAbi.LOG_DAEMON,
            null);

    /** Returns whether the priority passes the threshold for standard error and the log file. */
    public boolean logs(final LogPriority priority) {
        return priority.passes(debug == null ? logfilePriority : debug);
    }

    /** Returns a copy with which warnings and errors reach standard error. */
    LogTarget withWarningsOnStderr() {
        final LogPriority threshold = logs(LogPriority.WARNING) ? logfilePriority : LogPriority.WARNING;
        return new LogTarget(
                /* toStderr= */ true, toSyslog, toLogfile, logfile, threshold, syslogPriority, syslogFacility, debug);
    }

    /** Returns whether the priority passes the threshold for syslog. */
    public boolean logsToSyslog(final LogPriority priority) {
        return priority.passes(debug == null ? syslogPriority : debug);
    }
}
