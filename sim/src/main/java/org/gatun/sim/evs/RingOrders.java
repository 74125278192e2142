package org.gatun.sim.evs;

import java.util.Arrays;

/**
 * The message order of each ring, as positions counted from the lowest sequence number that any process mentions.
 * Sequence numbers are compared by difference, so their starting value and wraparound do not matter.
 */
final class RingOrders {
    /** Maximum number of messages on a ring. A sequence number further away is invalid. */
    static final int POSITIONS_MAX = 1 << 22;

    private final boolean[] known;
    private final int[] base;
    private final int[] lowest;
    private final int[] highest;
    private final int[][] messages;

    RingOrders(final int configurations) {
        known = new boolean[configurations];
        base = new int[configurations];
        lowest = new int[configurations];
        highest = new int[configurations];
        messages = new int[configurations][];
    }

    /** Records a sequence number, and returns whether it is plausible for this ring. */
    boolean mention(final int ring, final int seq) {
        if (!known[ring]) {
            known[ring] = true;
            base[ring] = seq;
        }
        final int difference = seq - base[ring];
        if (Math.abs((long) difference) > POSITIONS_MAX / 2) {
            return false;
        }
        lowest[ring] = Math.min(lowest[ring], difference);
        highest[ring] = Math.max(highest[ring], difference);
        return true;
    }

    /**
     * Returns a sequence number's position in the ring's order, or -1 if it is outside the ring's range. Call it after
     * all numbers have been recorded.
     */
    int position(final int ring, final int seq) {
        final int position = seq - base[ring] - lowest[ring];
        return known[ring] && position >= 0 && position <= highest[ring] - lowest[ring] ? position : -1;
    }

    void place(final int ring, final int position, final int message) {
        if (messages[ring] == null) {
            messages[ring] = new int[highest[ring] - lowest[ring] + 1];
            Arrays.fill(messages[ring], MessageTable.NONE);
        }
        messages[ring][position] = message;
    }

    /** Returns the message at this position, or {@link MessageTable#NONE}. */
    int messageAt(final int ring, final int position) {
        return messages[ring] == null ? MessageTable.NONE : messages[ring][position];
    }

    int seqAt(final int ring, final int position) {
        return base[ring] + lowest[ring] + position;
    }
}
