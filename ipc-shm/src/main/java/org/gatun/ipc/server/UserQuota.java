package org.gatun.ipc.server;

import java.util.HashMap;
import java.util.Map;

/**
 * A per-user quota for a resource that clients consume. A quarter is reserved for root, whose tools must always work.
 * No other user may hold more than remains available to the rest. Not thread-safe.
 */
public final class UserQuota {
    private static final int ROOT_SHARE = 4;

    private final long total;
    private final Map<Integer, Long> users = new HashMap<>();
    private long used;

    /**
     * Creates a quota of which nothing is in use.
     *
     * @param total the total amount for all users, in any unit
     */
    public UserQuota(final long total) {
        this.total = total;
    }

    /** Returns the amount reserved for root. */
    static long reserve(final long total) {
        return total / ROOT_SHARE;
    }

    /** Returns whether a non-root user may acquire more, given what it holds, what is free, and root's reserve. */
    static boolean isFair(final long held, final long requested, final long free, final long reserve) {
        return held + requested <= free - requested - reserve;
    }

    /**
     * Acquires an amount for a user.
     *
     * @return false, without acquiring anything, if it would exceed the quota
     */
    public boolean tryAcquire(final int uid, final long amount) {
        final long held = users.getOrDefault(uid, 0L);
        if (amount > total - used || (uid != 0 && !isFair(held, amount, total - used, reserve(total)))) {
            return false;
        }
        users.put(uid, held + amount);
        used += amount;
        return true;
    }

    /** Releases an amount that the user acquired earlier. */
    public void release(final int uid, final long amount) {
        used -= amount;
        users.computeIfPresent(uid, (id, held) -> held == amount ? null : held - amount);
    }
}
