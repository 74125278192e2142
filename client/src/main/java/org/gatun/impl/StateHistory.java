package org.gatun.impl;

import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * How far a member's state has come, by which a {@link StateTransfer} chooses among states. It travels with each snapshot.
 * {@link StateAnswer} defines the terms. Confined to the loop thread.
 */
final class StateHistory {
    private long ring;
    private long position;
    private long line;
    /** The present ring while the state is in use, otherwise 0. */
    private long openRing;

    /** Counts a message, given the sequence number of its ring, or 0 without quorum. */
    void onMessage(final long quorateRing) {
        if (quorateRing != 0) {
            position++;
            onRing(quorateRing);
            openRing = quorateRing;
        }
    }

    /** Records the sequence number of the present ring, or 0 if the state is no longer in use. */
    void onRing(final long present) {
        if (openRing != 0 && openRing != present) {
            ring = Math.max(ring, openRing);
            openRing = present;
        }
    }

    void beginLine(final long id) {
        line = id;
    }

    /** Records a member that has stayed when others left, so that the two sides of a partition have different lines. */
    void forkLine(final long member) {
        line = Long.rotateLeft(line, 7) * 31 + member;
    }

    StateAnswer answer(final long member, final boolean isSynchronized, final boolean isQuorate) {
        return new StateAnswer(member, isSynchronized, isQuorate, openRing != 0, ring, position, line);
    }

    byte[] encode() {
        return ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(openRing)
                .putLong(ring)
                .putLong(position)
                .putLong(line)
                .array();
    }

    /** Takes over what a donor has {@linkplain #encode encoded}. */
    void restore(final DataInput in) throws IOException {
        openRing = in.readLong();
        ring = in.readLong();
        position = in.readLong();
        line = in.readLong();
    }
}
