package org.gatun.engine.log;

import java.util.HashMap;
import java.util.Map;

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
    /** The interval that most log messages use: ten seconds. */
    public static final long DEFAULT_INTERVAL_NS = 10_000_000_000L;

    private final int lines;
    private final long intervalNs;
    private final Map<Object, RateLimiter> byKey = new HashMap<>();
    private long nextNs;
    private int written;
    private boolean started;
    private long suppressed;

    /** Creates a limiter that allows one message every {@link #DEFAULT_INTERVAL_NS}. */
    public RateLimiter() {
        this(DEFAULT_INTERVAL_NS);
    }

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

    /**
     * Returns a separate limiter with the same rate for a key, such as a user, so that one key's flood does not
     * suppress the messages of another.
     *
     * @param maxKeys bounds the memory: while this many keys are active, all further keys share this limiter
     */
    public RateLimiter forKey(final Object key, final int maxKeys, final long nowNs) {
        if (byKey.size() >= maxKeys && !byKey.containsKey(key)) {
            byKey.values().removeIf(limiter -> limiter.isIntervalOver(nowNs));
            if (byKey.size() >= maxKeys) {
                return this;
            }
        }
        return byKey.computeIfAbsent(key, any -> new RateLimiter(lines, intervalNs));
    }

    private boolean isIntervalOver(final long nowNs) {
        return !started || nextNs - nowNs <= 0;
    }

    /** Returns and resets the number of suppressed messages. */
    public long takeSuppressed() {
        final long count = suppressed;
        suppressed = 0;
        return count;
    }
}
