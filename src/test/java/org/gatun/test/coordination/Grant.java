package org.gatun.test.coordination;

/**
 * One acquisition of a lock, with times like those of a {@link Call}. Immutable.
 *
 * @param endedNs when the holder stopped relying on the lock, or {@link Call#NEVER}
 */
record Grant(String process, String lock, long token, long requestedNs, long grantedNs, long endedNs, End end) {
    enum End {
        NONE,
        RELEASED,
        /** The holder was told that it may have lost the lock. */
        LOST,
        KILLED
    }

    Grant ended(final long nowNs, final End how) {
        return new Grant(process, lock, token, requestedNs, grantedNs, nowNs, how);
    }
}
