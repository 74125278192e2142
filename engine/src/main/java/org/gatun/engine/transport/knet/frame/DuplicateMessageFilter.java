package org.gatun.engine.transport.knet.frame;

import java.util.Arrays;

/**
 * A duplicate filter for one peer's messages, which may arrive late or over several links. It tracks the 4096 sequence
 * numbers up to the highest one seen. On the wire, sequence numbers have 16 bits, wrap around and skip 0. A number
 * outside the window means that the peer has restarted. Not thread-safe.
 *
 * <p>Source: kronosnet 1.25, {@code libknet/host.c}.
 */
public final class DuplicateMessageFilter {
    private static final int SIZE = 4096;
    private static final int WIRE_BITS = 16;

    private final long[] seen = new long[SIZE / Long.SIZE];
    /** The highest extended sequence number. Its low 16 bits are the number on the wire. */
    private long highest;

    private boolean empty = true;

    /**
     * Advances the window to a wire sequence number, if that is higher than all seen so far.
     *
     * @return the extended sequence number, which does not wrap
     */
    public long advanceTo(final int sequence) {
        final int ahead = (short) (sequence - (int) highest);
        if (empty || ahead > SIZE || ahead < -SIZE) {
            restart(sequence);
            return highest;
        }
        for (int i = 1; i <= ahead; i++) {
            seen[wordIndex(highest + i)] &= ~bit(highest + i);
        }
        final long number = highest + ahead;
        highest = Math.max(highest, number);
        return number;
    }

    /**
     * Returns whether the message with this extended sequence number (see {@link #advanceTo}) has not been received
     * yet.
     */
    public boolean isNew(final long number) {
        return (seen[wordIndex(number)] & bit(number)) == 0;
    }

    /** Returns the highest extended sequence number. */
    public long highest() {
        return highest;
    }

    /** Marks a message as completely received. */
    public void mark(final long number) {
        seen[wordIndex(number)] |= bit(number);
    }

    /** Restarts the window at the given wire sequence number. */
    void restart(final int sequence) {
        Arrays.fill(seen, 0);
        empty = false;
        // Extended numbers are never reused, so fragments from before the restart match no new message.
        highest = ((highest >>> WIRE_BITS) + 2) << WIRE_BITS | sequence;
    }

    /** Restarts the window at the next sequence number received. */
    public void restart() {
        empty = true;
    }

    private static int wordIndex(final long number) {
        return (int) (number % SIZE) / Long.SIZE;
    }

    private static long bit(final long number) {
        return 1L << number;
    }
}
