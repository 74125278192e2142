package org.gatun.engine.service;

import java.util.function.Consumer;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.ipc.api.CsError;

/**
 * The operations on the log and the black box that services can request. Call on the ring thread. The defaults suit
 * an embedded engine, whose logging belongs to the application.
 */
public interface LogControl {
    /** Runs {@code next} once all messages logged so far are written, or after a few seconds if an output is stuck. */
    default void flushLogs(final Runnable next) {
        next.run();
    }

    /** Asynchronously reopens the log files and reports the result. */
    default void reopenLogs(final Consumer<CsError> result) {
        result.accept(CsError.NOT_SUPPORTED);
    }

    /** Asynchronously writes the black box to the state directory. */
    default void dumpFlightData() {}

    /** Logs all keys and statistics, for the black box. A request made while this is in progress is coalesced. */
    default void dumpState(final ConfigMap keys, final StatisticsMap statistics) {}

    /**
     * Runs {@code next} when the last requested {@link #dumpFlightData} or {@link #dumpState} has completed, or
     * immediately if none is pending.
     */
    default void afterDump(final Runnable next) {
        next.run();
    }
}
