package org.gatun.session;

import java.nio.ByteBuffer;
import java.util.Comparator;

/**
 * What a member of a group with state had at the position of a call. Immutable.
 *
 * @param member its node id and pid, which both engines report
 * @param ring the sequence number of the last quorate ring in which it had the state, not counting a present one
 * @param position the number of messages that the state has had in quorate views
 * @param line is equal for two synchronized members only if their states are
 */
record StateAnswer(long member, boolean isSynchronized, boolean isQuorate, long ring, long position, long line) {
    /** A state that has had no message is worth less than any other. */
    static final Comparator<StateAnswer> RANK = Comparator.comparing((StateAnswer answer) -> answer.position > 0)
            .thenComparingLong(StateAnswer::ring)
            .thenComparingLong(StateAnswer::position);

    /** Returns whether a synchronized member must give up its state for this one. */
    boolean displaces(final StateAnswer other) {
        if (isSynchronized) {
            return line != other.line
                    && RANK.thenComparingLong(StateAnswer::line).compare(this, other) > 0;
        }
        final boolean isInUse = other.isQuorate && other.position > 0;
        return !isInUse && position > 0 && RANK.compare(this, other) > 0;
    }

    ByteBuffer encode() {
        return ByteBuffer.allocate(2 + 3 * Long.BYTES)
                .put((byte) (isSynchronized ? 1 : 0))
                .put((byte) (isQuorate ? 1 : 0))
                .putLong(ring)
                .putLong(position)
                .putLong(line)
                .flip();
    }

    static StateAnswer decode(final long member, final ByteBuffer in) {
        return new StateAnswer(member, in.get() != 0, in.get() != 0, in.getLong(), in.getLong(), in.getLong());
    }
}
