package org.gatun.engine.transport.knet.link;

/**
 * Decides whether a link could carry the ring's load. The ring repairs loss within milliseconds, but a link that is too
 * slow delays every message by seconds. <b>Invariant:</b> a link replaces a degraded one only while it is known to carry twice
 * the load. A light load needs no evidence. Otherwise a <i>train</i> of full pings, sent back to back, measures the link by
 * the spacing of their pongs. Not thread-safe.
 */
final class LinkCapacity {
    static final int TRAIN_PINGS = ControlBudget.BURST;

    /** What a link is taken to carry without a measurement, in bytes per second: 256 kbit/s. */
    private static final double ASSUMED = 32_000;
    /** The pongs between which the spacing is measured. A shaper passes the first pings at once, and a few may be lost. */
    private static final int FIRST_TIMED = 20;

    private static final int LAST_TIMED = 28;
    /** The limits of the time between two trains, which doubles, because a train fills a slow link for a while. */
    private static final long MIN_INTERVAL_NS = 2_000_000_000L;

    private static final long MAX_INTERVAL_NS = 128 * MIN_INTERVAL_NS;
    private static final double NANOS_PER_SECOND = 1e9;

    private double bytesPerSecond = ASSUMED;
    private double load;
    private long intervalNs;
    /** The timestamp of the last train's first ping. Those of the others count up from it. */
    private long trainNs;

    private int pingBytes;
    /** One bit for each ping of the train that has no pong yet. */
    private long unanswered;

    private long firstTimedNs;

    boolean suffices() {
        return 2 * load <= bytesPerSecond;
    }

    /** Records the ring's load in bytes per second, and returns whether that changes {@link #suffices}. */
    boolean onLoad(final double latest) {
        final boolean before = suffices();
        load = latest;
        return suffices() != before;
    }

    /** Discards the measurement, which would be out of date by the next time that it is needed. */
    void forget() {
        bytesPerSecond = ASSUMED;
        intervalNs = 0;
        unanswered = 0;
    }

    boolean isTrainDue(final long nowNs) {
        return !suffices() && (intervalNs == 0 || nowNs - trainNs >= intervalNs);
    }

    /** Records that a train is being sent, with the timestamps from {@code nowNs} up. */
    void onTrain(final int bytes, final long nowNs) {
        trainNs = nowNs;
        pingBytes = bytes;
        unanswered = (1L << TRAIN_PINGS) - 1;
        intervalNs = Math.clamp(2 * intervalNs, MIN_INTERVAL_NS, MAX_INTERVAL_NS);
    }

    /** Records the pong of any quality ping, and returns whether it has completed a measurement. */
    boolean onPong(final long sentNs, final long minRttNs, final long nowNs) {
        final long index = sentNs - trainNs;
        if (index < 0 || index >= TRAIN_PINGS || (unanswered & 1L << index) == 0) {
            return false;
        }
        unanswered &= ~(1L << index);
        final int answered = TRAIN_PINGS - Long.bitCount(unanswered);
        firstTimedNs = answered == FIRST_TIMED ? nowNs : firstTimedNs;
        if (answered == LAST_TIMED) {
            // A pause of either node bunches the pongs, but does not shorten the whole train.
            final double spacingNs = Math.max(
                    (double) (nowNs - firstTimedNs) / (LAST_TIMED - FIRST_TIMED),
                    (double) (nowNs - trainNs - minRttNs) / LAST_TIMED);
            bytesPerSecond = Math.max(ASSUMED, pingBytes * NANOS_PER_SECOND / Math.max(1, spacingNs));
        }
        return answered == LAST_TIMED;
    }
}
