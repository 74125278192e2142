package org.gatun.engine.service.cpg;

import org.gatun.engine.config.RepeatLimit;
import org.gatun.engine.service.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One kind of log line, which a client or another node may cause without end: written once in ten seconds. One thread.
 */
final class Complaint {
    private static final Logger LOGGER = LoggerFactory.getLogger("CPG");
    private static final long INTERVAL_NS = 10_000_000_000L;

    private final RepeatLimit limit = new RepeatLimit(INTERVAL_NS);
    private final Timers timers;
    private final String format;

    /** @param format has room for two values */
    Complaint(final Timers timers, final String format) {
        this.timers = timers;
        this.format = format + " ({} similar messages suppressed)";
    }

    void log(final long first, final long second) {
        if (limit.permits(timers.nowNs())) {
            LOGGER.warn(format, first, second, limit.takeSuppressed());
        }
    }
}
