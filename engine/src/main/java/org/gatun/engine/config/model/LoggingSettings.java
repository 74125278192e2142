package org.gatun.engine.config.model;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The validated {@code logging} section. Immutable.
 *
 * @param fileline whether messages include the source file and line
 * @param functionName whether messages include the function name
 * @param blackbox whether messages are kept in the flight recorder
 * @param common the target for subsystems that have none of their own
 * @param subsystems the targets by subsystem name
 * @param jsonLog {@code gatun.json_log}: a file that receives the log file messages as JSON, or {@code null} for none
 */
public record LoggingSettings(
        Timestamp timestamp,
        boolean fileline,
        boolean functionName,
        boolean blackbox,
        LogTarget common,
        Map<String, LogTarget> subsystems,
        String jsonLog) {
    /** The timestamp format of log messages. */
    public enum Timestamp {
        /** Log lines have no timestamp. */
        OFF,
        /** Timestamps in whole seconds: {@code Nov 22 22:59:41}. */
        ON,
        /** Timestamps with milliseconds, the default: {@code Nov 22 22:59:41.123}. */
        HIRES
    }

    /** Returns the log target of a subsystem. */
    public LogTarget target(final String subsystem) {
        return subsystems.getOrDefault(subsystem, common);
    }

    /** Returns the names of all log files. */
    public Set<String> fileNames() {
        final Set<String> names = new HashSet<>();
        names.add(common.logfile());
        subsystems.values().forEach(target -> names.add(target.logfile()));
        names.add(jsonLog);
        names.remove(null);
        return names;
    }

    /** Returns a copy with which the warnings and errors of all subsystems reach standard error. */
    public LoggingSettings withWarningsOnStderr() {
        final Map<String, LogTarget> targets = new HashMap<>(subsystems);
        targets.replaceAll((subsystem, target) -> target.withWarningsOnStderr());
        return new LoggingSettings(
                timestamp,
                fileline,
                functionName,
                blackbox,
                common.withWarningsOnStderr(),
                Map.copyOf(targets),
                jsonLog);
    }
}
