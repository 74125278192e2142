package org.gatun.test.coordination;

/**
 * One acquisition of a lock, with times like those of a {@link Call}. Immutable.
 *
 * @param grantedNs a time after the lock was acquired
 * @param heldNs a time before {@code isHeld()} last returned true, or {@link Call#NEVER} if it still does
 * @param endedNs when the holder recorded the end, or {@link Call#NEVER}
 */
record Grant(
        String process, String lock, long token, long requestedNs, long grantedNs, long heldNs, long endedNs, End end) {
    enum End {
        NONE,
        RELEASED,
        /** The holder has seen {@code isHeld()} become false. */
        LOST,
        KILLED
    }

    Grant ended(final long lastHeldNs, final long nowNs, final End how) {
        return new Grant(process, lock, token, requestedNs, grantedNs, lastHeldNs, nowNs, how);
    }
}
