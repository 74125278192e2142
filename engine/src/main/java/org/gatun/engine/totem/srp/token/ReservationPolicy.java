package org.gatun.engine.totem.srp.token;

import java.util.Arrays;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.ReservationTable;

/**
 * Chooses the owners of the next reservation, from the order in which nodes have sent. D is the one-way delay.
 *
 * <pre>
 *  recent senders                 owners           a message is delivered everywhere
 *  one, or one at a time          the last sender  after D, and at its sender after 2 D
 *  two to 32                      all of them      within 2 D, or 3 D if the ring relays skips
 *  more, or over five if limited  none             after up to 5 D: each sender requests its numbers
 * </pre>
 *
 * A message waits for all owners, so a <i>slow</i> sender is none, and requests its numbers. It is slow while it keeps
 * {@linkplain AnswerTimer answering late}. The owners are <i>limited</i> after a long or safe message, and while many senders are slow.
 * Confined to the ring thread; does not allocate.
 */
final class ReservationPolicy {
    /** The most senders that own numbers while those are limited. More owners of long messages would also burst together. */
    static final int FEW_OWNERS = 5;

    /** The shortest burst. Three random senders make a run of this length once in 27 messages. */
    private static final int BURST = 4;

    /** The fewest messages for which a node is a recent sender, and those for which a costly message is remembered. */
    private static final int HISTORY = 32;
    /** A node is a recent sender for this many messages for each member. A random sender drops out once in 1000 times. */
    private static final int HISTORY_PER_MEMBER = 7;

    /** A member is slow while more than so many of its late answers count. A pause or two of its process must not suffice. */
    private static final int LATE_TOLERATED = 2;
    /** The most late answers that count at once, which bounds the time until a repaired member owns numbers again. */
    private static final int LATE_MAX = 4;
    /** The fewest messages for which a late answer counts. */
    private static final int PENALTY_MIN = 16;

    private final RingContext ring;
    /** The last senders, the latest first, or 0. One more than can be owners shows that there are too many. */
    private final int[] senders = new int[ReservationTable.OWNERS_MAX + 1];
    /** The value of {@link #messages} when each of {@link #senders} was last seen. */
    private final long[] seenAt = new long[senders.length];

    private final int[] owners = new int[senders.length];
    /** The value of {@link #penalties} at which a member's late answers have expired, by its position in the ring modulo 64. */
    private final double[] lateUntil = new double[Long.SIZE];

    private int recentSenders;
    private int ownerCount;
    private long messages;
    /** Like {@link #messages}, in units of {@link #penalty}. */
    private double penalties;
    /** The value of {@link #messages} until which the owners are limited. */
    private long limitedUntil;
    /** The consecutive messages of the latest sender and of the one before it, up to {@link #BURST}. */
    private int run;

    private int previousRun;

    ReservationPolicy(final RingContext ring) {
        this.ring = ring;
    }

    void clear() {
        Arrays.fill(senders, 0);
        Arrays.fill(lateUntil, 0);
        penalties = 0;
        recentSenders = 0;
        ownerCount = 0;
        limitedUntil = 0;
        run = 0;
        previousRun = 0;
    }

    void onMessage(final int nodeId) {
        messages++;
        penalties += 1.0 / penalty();
        moveToFront(nodeId);
        run = Math.min(BURST, run + 1);
        chooseOwners();
    }

    void onRequest(final int nodeId) {
        moveToFront(nodeId);
        chooseOwners();
    }

    /** Records that the next message needs several numbers, or the token, whose visit every owner meets with a skip. */
    void onCostlyMessage() {
        limitedUntil = Math.max(limitedUntil, messages + HISTORY);
    }

    /** Makes a node the latest sender, and so the first owner. */
    private void moveToFront(final int nodeId) {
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

    /** Records the late members that a token names. */
    void onLate(final long positions) {
        for (long rest = positions; rest != 0; rest &= rest - 1) {
            final int position = Long.numberOfTrailingZeros(rest);
            lateUntil[position] = Math.clamp(lateUntil[position] + 1, penalties + 1, penalties + LATE_MAX);
        }
        if (positions != 0) {
            chooseOwners();
        }
    }

    boolean isSlow(final int nodeId) {
        return lateUntil[Math.floorMod(ring.members().indexOf(nodeId), Long.SIZE)] - penalties > LATE_TOLERATED;
    }

    /**
     * Returns for how many messages a late answer counts: those in which the member's own numbers save the time of one repair. That takes
     * a few rotations of the ring, and the member sends only its share of the messages.
     */
    private int penalty() {
        return Math.max(PENALTY_MIN, ring.members().size() * recentSenders);
    }

    private void chooseOwners() {
        final int history =
                Math.max(HISTORY, HISTORY_PER_MEMBER * Math.min(ring.members().size(), ReservationTable.OWNERS_MAX));
        int count = 0;
        ownerCount = 0;
        while (count < senders.length && senders[count] != 0 && messages - seenAt[count] < history) {
            owners[ownerCount] = senders[count];
            ownerCount += isSlow(senders[count++]) ? 0 : 1;
        }
        recentSenders = count;
        if (4 * (count - ownerCount) > count) {
            // With loss on all paths, the senders that are not slow yet are no better.
            limitedUntil = Math.max(limitedUntil, messages + penalty());
        }
        // A configured window leaves too few numbers for each of many owners.
        final boolean isLimited = messages < limitedUntil || ring.parameters().isWindowSizeSet();
        // A sole owner makes all others send requests, which a slow representative would delay.
        if ((run == BURST || previousRun == BURST) && !isSlow(ring.rep())) {
            ownerCount = Math.min(1, ownerCount);
        } else if (count > (isLimited ? FEW_OWNERS : ReservationTable.OWNERS_MAX)) {
            ownerCount = 0;
        }
    }

    /** Returns how many nodes should own the next reservation: 0 to 32. */
    int ownerCount() {
        return ownerCount;
    }

    /** Returns those nodes at the start of an array, the latest sender first; read-only. */
    int[] owners() {
        return owners;
    }
}
