package org.gatun.engine.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.gatun.engine.config.RepeatLimit;

/**
 * Keeps log lines of one kind, which clients can cause as often as they like, to a few for each user, and counts the
 * others. One thread.
 */
final class ClientLines {
    private static final int LINES = 10;
    private static final long INTERVAL_NS = 10_000_000_000L;
    /** A user may have thousands of ids at his disposal: beyond so many at a time, all others share one limit. */
    private static final int USERS = 32;

    private final Map<Integer, RepeatLimit> users = new HashMap<>();
    private final RepeatLimit others = new RepeatLimit(LINES, INTERVAL_NS);

    /**
     * Writes a line unless the user has had his.
     *
     * @param line gets what is to be put at its end: empty, or how many lines were left out before
     */
    void write(final int uid, final Consumer<String> line) {
        final long nowNs = System.nanoTime();
        final RepeatLimit limit = limit(uid, nowNs);
        if (limit.permits(nowNs)) {
            final long left = limit.takeSuppressed();
            line.accept(left == 0 ? "" : " (" + left + " similar messages for this user suppressed)");
        }
    }

    private RepeatLimit limit(final int uid, final long nowNs) {
        final RepeatLimit known = users.get(uid);
        if (known != null) {
            return known;
        }
        if (users.size() == USERS) {
            users.values().removeIf(limit -> limit.isOver(nowNs));
        }
        if (users.size() == USERS) {
            return others;
        }
        final RepeatLimit limit = new RepeatLimit(LINES, INTERVAL_NS);
        users.put(uid, limit);
        return limit;
    }
}
