package org.gatun.engine.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.gatun.engine.config.RateLimiter;

/** Rate-limits one kind of client-triggered log message per user, and counts the suppressed ones. Not thread-safe. */
final class PerUserLogLimiter {
    private static final int LINES = 10;
    private static final long INTERVAL_NS = 10_000_000_000L;
    /**
     * The maximum number of uids with their own limiter. One user may control thousands of uids, so any further ones
     * share a limiter.
     */
    private static final int USERS = 32;

    private final Map<Integer, RateLimiter> users = new HashMap<>();
    private final RateLimiter others = new RateLimiter(LINES, INTERVAL_NS);

    /**
     * Logs a message unless the user has exceeded the limit.
     *
     * @param line logs the message, given a suffix that is empty or states how many messages were suppressed
     */
    void write(final int uid, final Consumer<String> line) {
        final long nowNs = System.nanoTime();
        final RateLimiter limit = limit(uid, nowNs);
        if (limit.permits(nowNs)) {
            final long suppressed = limit.takeSuppressed();
            line.accept(suppressed == 0 ? "" : " (" + suppressed + " similar messages for this user suppressed)");
        }
    }

    private RateLimiter limit(final int uid, final long nowNs) {
        final RateLimiter known = users.get(uid);
        if (known != null) {
            return known;
        }
        if (users.size() == USERS) {
            users.values().removeIf(limit -> limit.isIntervalOver(nowNs));
        }
        if (users.size() == USERS) {
            return others;
        }
        final RateLimiter limit = new RateLimiter(LINES, INTERVAL_NS);
        users.put(uid, limit);
        return limit;
    }
}
