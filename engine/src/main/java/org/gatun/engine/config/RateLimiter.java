package org.gatun.engine.config;

/**
 * Limits one kind of log message, which peers or clients could trigger without bound, to a fixed number per interval,
 * and counts the suppressed ones. Not thread-safe.
 * <pre>
 *   if (limit.permits(nowNs)) {
 *       LOGGER.warn("Dropping packet ({} similar messages suppressed)", limit.takeSuppressed());
 *   }
 * </pre>
 */
public final class RateLimiter {
    private final int lines;
    private final long intervalNs;
    private long nextNs;
    private int written;
    private boolean started;
    private long suppressed;

    /** Creates a limiter that allows one message every {@code intervalNs} nanoseconds. */
    public RateLimiter(final long intervalNs) {
        this(1, intervalNs);
    }

    /**
     * Creates a limiter that allows the given number of messages per interval. An interval starts with its first
     * message.
     */
    public RateLimiter(final int lines, final long intervalNs) {
        this.lines = lines;
        this.intervalNs = intervalNs;
    }

    /** Returns whether a message may be logged now. If not, counts it as suppressed. */
    public boolean permits(final long nowNs) {
        if (isIntervalOver(nowNs)) {
            started = true;
            nextNs = nowNs + intervalNs;
            written = 0;
        }
        if (written == lines) {
            suppressed++;
            return false;
        }
        written++;
        return true;
    }

    /** Returns whether the next message would start a new interval. */
    public boolean isIntervalOver(final long nowNs) {
        return !started || nextNs - nowNs <= 0;
    }

    /** Returns and resets the number of suppressed messages. */
    public long takeSuppressed() {
        final long count = suppressed;
        suppressed = 0;
        return count;
    }
}
