package org.gatun.engine.totem.srp.token;

import java.util.Arrays;
import org.gatun.engine.totem.srp.wire.ReservationTable;

/**
 * Chooses the owners of the next reservation, from the order in which nodes have sent. D is the one-way delay.
 *
 * <pre>
 *  recent senders         owners           a message is delivered everywhere
 *  one, or one at a time  the last sender  after D, and at its sender after 2 D
 *  two to five            all of them      within 2 D
 *  more                   none             after up to 5 D: each sender requests its numbers
 * </pre>
 *
 * Does not allocate. Not thread-safe.
 */
final class ReservationPolicy {
    /** The shortest burst. Three random senders make a run of this length once in 27 messages. */
    private static final int BURST = 4;

    /** A node is a recent sender for this many messages. One of five random senders drops out once in 1000 times. */
    private static final int HISTORY = 32;

    /** The last senders, the latest first, or 0. One more than can be owners shows that there are too many. */
    private final int[] senders = new int[ReservationTable.OWNERS_MAX + 1];
    /** The value of {@link #messages} when each of {@link #senders} was last seen. */
    private final long[] seenAt = new long[senders.length];

    private long messages;
    /** The consecutive messages of the latest sender and of the one before it, up to {@link #BURST}. */
    private int run;

    private int previousRun;

    void clear() {
        Arrays.fill(senders, 0);
        run = 0;
        previousRun = 0;
    }

    void onMessage(final int nodeId) {
        messages++;
        onRequest(nodeId);
        run = Math.min(BURST, run + 1);
    }

    /** Makes a node the latest sender, and so the first owner. */
    void onRequest(final int nodeId) {
        int at = 0;
        while (at < senders.length - 1 && senders[at] != nodeId) {
            at++;
        }
        if (at > 0) {
            System.arraycopy(senders, 0, senders, 1, at);
            System.arraycopy(seenAt, 0, seenAt, 1, at);
            senders[0] = nodeId;
            previousRun = run;
            run = 0;
        }
        seenAt[0] = messages;
    }

    /** Returns how many of the last senders should own the next reservation: 0 to 5. */
    int ownerCount() {
        if (run == BURST || previousRun == BURST) {
            return 1;
        }
        int count = 0;
        while (count < senders.length && senders[count] != 0 && messages - seenAt[count] < HISTORY) {
            count++;
        }
        return count == senders.length ? 0 : count;
    }

    /** Returns the last senders, the latest first; read-only. The first {@link #ownerCount()} are the owners. */
    int[] senders() {
        return senders;
    }
}
