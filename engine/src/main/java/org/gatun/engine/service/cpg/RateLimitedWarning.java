package org.gatun.engine.service.cpg;

import org.gatun.engine.config.RateLimiter;
import org.gatun.engine.service.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cpg warning that is logged at most once every ten seconds, because a client or peer can trigger it without limit.
 * Not thread-safe.
 */
final class RateLimitedWarning {
    private static final Logger LOGGER = LoggerFactory.getLogger("CPG");
    private static final long INTERVAL_NS = 10_000_000_000L;

    private final RateLimiter limit = new RateLimiter(INTERVAL_NS);
    private final Timers timers;
    private final String format;

    /**
     * Creates a warning.
     *
     * @param format an SLF4J format with two placeholders
     */
    RateLimitedWarning(final Timers timers, final String format) {
        this.timers = timers;
        this.format = format + " ({} similar messages suppressed)";
    }

    void log(final long first, final long second) {
        if (limit.permits(timers.nowNs())) {
            LOGGER.warn(format, first, second, limit.takeSuppressed());
        }
    }
}
