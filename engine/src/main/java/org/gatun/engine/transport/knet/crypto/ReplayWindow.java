package org.gatun.engine.transport.knet.crypto;

/**
 * Accepts each value of a sender's counter at most once. A value is also rejected if it is too far behind the highest
 * one, by count or by age. Allocation-free. Not thread-safe.
 *
 * <p>Source: RFC 6479. The age limit is an addition: on an idle ring, the window alone would span many minutes.
 */
public final class ReplayWindow {
    private static final int WORDS = 128;
    /** How far a value may be behind the highest. This exceeds the datagrams of one token rotation. */
    public static final int SIZE = (WORDS - 1) * Long.SIZE;

    private final long[] seen = new long[WORDS];
    private long highest;
    /** This value and all lower ones are rejected. */
    private long floor;

    private long nextFloor;

    /** Creates a window that accepts only values above {@code floor}, which must not be negative. */
    ReplayWindow(final long floor) {
        this.floor = floor;
        nextFloor = floor;
        highest = floor;
    }

    long highest() {
        return highest;
    }

    boolean isNew(final long value) {
        return value > highest
                || (value > floor && highest - value <= SIZE && (seen[index(value / Long.SIZE)] & 1L << value) == 0);
    }

    /** Records a value that {@link #isNew} has accepted. Call only after its datagram has been authenticated. */
    void mark(final long value) {
        final long word = value / Long.SIZE;
        for (long stale = Math.max(highest / Long.SIZE, word - WORDS) + 1; stale <= word; stale++) {
            seen[index(stale)] = 0;
        }
        highest = Math.max(highest, value);
        seen[index(word)] |= 1L << value;
    }

    /** Rejects from now on all values that a higher one had already overtaken at the previous call. */
    void age() {
        floor = nextFloor;
        nextFloor = highest;
    }

    private static int index(final long word) {
        return (int) (word % WORDS);
    }
}
