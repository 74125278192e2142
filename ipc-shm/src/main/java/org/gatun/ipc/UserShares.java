package org.gatun.ipc;

import java.util.HashMap;
import java.util.Map;

/**
 * A per-user quota for a resource that clients consume. A quarter is reserved for root, whose tools must always work.
 * No other user may hold more than remains available to the rest. Not thread-safe.
 */
public final class UserShares {
    private static final int ROOT_SHARE = 4;

    private final long all;
    private final Map<Integer, Long> users = new HashMap<>();
    private long taken;

    /** @param all the total amount for all users, in any unit */
    public UserShares(final long all) {
        this.all = all;
    }

    /** Returns the amount reserved for root. */
    static long reserve(final long all) {
        return all / ROOT_SHARE;
    }

    /**
     * Returns whether a non-root user that holds {@code held} may acquire more, given the free amount and root's
     * reserve.
     */
    static boolean isFair(final long held, final long wanted, final long free, final long reserve) {
        return held + wanted <= free - wanted - reserve;
    }

    /**
     * Acquires an amount for a user.
     *
     * @return false, without acquiring anything, if it would exceed the quota
     */
    public boolean take(final int uid, final long amount) {
        final long held = users.getOrDefault(uid, 0L);
        if (amount > all - taken || uid != 0 && !isFair(held, amount, all - taken, reserve(all))) {
            return false;
        }
        users.put(uid, held + amount);
        taken += amount;
        return true;
    }

    /** Releases an amount that the user acquired earlier. */
    public void giveBack(final int uid, final long amount) {
        taken -= amount;
        users.computeIfPresent(uid, (id, held) -> held == amount ? null : held - amount);
    }
}
