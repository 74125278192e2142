package org.gatun.engine.totem.srp.stats;

import java.util.Arrays;
import java.util.StringJoiner;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Finds the members whose messages this node keeps missing, with any transport. It only observes. A burst of losses, as after a
 * pause, does not count: they must go on for three periods of four seconds. Confined to the ring thread; counting does not
 * allocate.
 */
public final class MissedMessages {
    /** The length of a period in nanoseconds. */
    public static final long PERIOD_NS = 4_000_000_000L;

    private static final int PERIODS = 3;
    /** A sound network loses far less, and the ring repairs that unnoticed. */
    private static final int PERCENT_MIN = 1;

    // Indexed by the sender's position in the ring.
    private final long[] received = new long[NodeSet.MAX];
    private final long[] missed = new long[NodeSet.MAX];
    private final int[] lossyPeriods = new int[NodeSet.MAX];

    private RingId ring = RingId.NONE;
    private String report = "";

    /** Counts a new message from the member at a position of the ring. */
    public void onReceived(final int sender) {
        received[sender]++;
    }

    /** Records that such a message has arrived only after this node requested its retransmission. */
    public void onMissed(final int sender) {
        missed[sender]++;
    }

    /** Ends a period. One in which the ring has changed does not count. */
    public void endPeriod(final RingId present, final int[] members) {
        final StringJoiner senders = new StringJoiner(" ");
        for (int i = 0; i < members.length; i++) {
            final long percent = 100 * missed[i] / Math.max(1, received[i]);
            final boolean isLossy = percent >= PERCENT_MIN && present.equals(ring);
            lossyPeriods[i] = isLossy ? Math.min(PERIODS, lossyPeriods[i] + 1) : 0;
            if (lossyPeriods[i] == PERIODS) {
                senders.add(Integer.toUnsignedString(members[i]) + ':' + percent);
            }
        }
        Arrays.fill(received, 0);
        Arrays.fill(missed, 0);
        ring = present;
        report = senders.toString();
    }

    /** Returns the node id of each such member and the percentage missed in the last period, as in {@code 2:14 5:3}. */
    public String report() {
        return report;
    }
}
