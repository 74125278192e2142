package org.gatun.impl;

import java.nio.ByteBuffer;
import java.util.Comparator;

/**
 * What a member of a group with state had at the position of a call. Immutable.
 *
 * @param member its node id and pid, which both engines report
 * @param isInUse whether the state has had a message with quorum, and has kept that quorum since
 * @param ring the sequence number of the last ring in which the state was in use, not counting a present one
 * @param position the number of messages that the state has had in quorate views
 * @param line is equal for two synchronized members only if their states are
 */
record StateAnswer(
        long member, boolean isSynchronized, boolean isQuorate, boolean isInUse, long ring, long position, long line) {
    static final Comparator<StateAnswer> RANK =
            Comparator.comparingLong(StateAnswer::ring).thenComparingLong(StateAnswer::position);

    /** Returns whether a synchronized member must give up its state for this one. */
    boolean displaces(final StateAnswer other) {
        if (isSynchronized) {
            return line != other.line
                    && RANK.thenComparingLong(StateAnswer::line).compare(this, other) > 0;
        }
        return !other.isInUse && RANK.compare(this, other) > 0;
    }

    ByteBuffer encode() {
        return ByteBuffer.allocate(3 + 3 * Long.BYTES)
                .put((byte) (isSynchronized ? 1 : 0))
                .put((byte) (isQuorate ? 1 : 0))
                .put((byte) (isInUse ? 1 : 0))
                .putLong(ring)
                .putLong(position)
                .putLong(line)
                .flip();
    }

    static StateAnswer decode(final long member, final ByteBuffer in) {
        return new StateAnswer(
                member, in.get() != 0, in.get() != 0, in.get() != 0, in.getLong(), in.getLong(), in.getLong());
    }
}
