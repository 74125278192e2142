package org.gatun.engine.transport.knet;

/**
 * Finds the longest datagram that reaches the other end of a link, by probes. One thread.
 *
 * <p>A ping follows each probe. When the ping comes back and the probe's answer has not, twice in a row, that length
 * does not pass: so the search takes as long as the way, not as long as a timeout. Until it has ended, the result of
 * the last one holds. It is tried first, and then what is a little longer: most searches end there.
 */
final class PathMtuDiscovery {
    /** Every host takes packets of 576 bytes, of which IP and UDP may take 68. */
    static final int DATAGRAM_MIN = 508;
    /** What UDP over IPv4 takes. */
    static final int DATAGRAM_MAX = 65_507;

    private static final int LOSSES = 2;
    private static final int IDLE = 0;
    private static final int TOLD = -1;

    private int length = DATAGRAM_MIN;
    private int passes;
    private int fails;
    private int step;
    /** Bytes of the datagram that is tried, or {@link #IDLE}. */
    private int tried = IDLE;
    private int losses;
    /** The first length of this search that left and did not pass, 0 = none, or {@link #TOLD}. */
    private int lost;
    private boolean isSent;
    private long pingBehindNs;
    private long nextNs;
    private boolean isFixed;
    private final SendBackoff pause = new SendBackoff();
    private boolean isPaused;
    private long pauseEndNs;

    /** @param nowNs when the first search is due */
    PathMtuDiscovery(final long nowNs) {
        nextNs = nowNs;
    }

    /** Bytes of the longest datagram that is known to pass. */
    int length() {
        return length;
    }

    /**
     * Sets the length without a search; none begins before {@link #release} or {@link #restart}.
     *
     * @param datagram bytes; what no datagram can have becomes the nearest that one can
     */
    void fix(final long datagram) {
        length = Math.clamp(datagram, DATAGRAM_MIN, DATAGRAM_MAX);
        tried = IDLE;
        nextNs = Long.MAX_VALUE;
        isFixed = true;
    }

    /** Has a length that was set be searched for again; nothing if none was. */
    void release(final long nowNs) {
        if (isFixed) {
            isFixed = false;
            restart(nowNs);
        }
    }

    boolean isDue(final long nowNs) {
        return tried == IDLE && nextNs != Long.MAX_VALUE && nextNs - nowNs <= 0;
    }

    /**
     * When {@link #isDue} is next, or a probe that had no room is; {@link Long#MAX_VALUE} while a search waits for the
     * other end.
     */
    long nextDeadlineNs() {
        return tried == IDLE ? nextNs : isPaused ? pauseEndNs : Long.MAX_VALUE;
    }

    /**
     * Begins a search.
     *
     * @param granularity bytes by which datagrams differ at least
     * @param againNs when the next search is due
     */
    void begin(final int granularity, final long againNs) {
        step = granularity;
        nextNs = againNs;
        passes = DATAGRAM_MIN;
        fails = DATAGRAM_MAX + 1;
        lost = 0;
        next(length > DATAGRAM_MIN ? length : DATAGRAM_MAX);
    }

    /** The host has refused a datagram of a message: the longest is not known any more, and a search is due. */
    void restart(final long nowNs) {
        length = DATAGRAM_MIN;
        tried = IDLE;
        nextNs = nowNs;
    }

    /**
     * The other end was silent, and may be reached by another way now: as {@link #restart}, but a length that was set
     * holds.
     */
    void forget(final long nowNs) {
        if (nextNs != Long.MAX_VALUE) {
            restart(nowNs);
        }
    }

    /** Bytes of the datagram to be sent as a probe now, 0 = none. */
    int probe(final long nowNs) {
        return isSent || isPaused && pauseEndNs - nowNs > 0 ? 0 : tried;
    }

    /** The probe has left, and behind it a ping of this time. */
    void sent(final long pingNs) {
        isSent = true;
        isPaused = false;
        pingBehindNs = pingNs;
    }

    /**
     * The host's network has no room for the probe: it is due again after a pause. What is refused after the longest
     * pause, too, does not pass. Whether the result has changed.
     */
    boolean hadNoRoom(final long nowNs, final long longestPauseNs) {
        if (pause.isLongest(longestPauseNs)) {
            return refused();
        }
        isPaused = true;
        pauseEndNs = nowNs + pause.next(longestPauseNs);
        return false;
    }

    /** This length does not pass; whether the result has changed. */
    boolean refused() {
        fails = tried;
        return goOn();
    }

    /** The answer to a probe of this length has come; whether the result has changed. */
    boolean answered(final int probe) {
        if (probe != tried || !isSent) {
            return false;
        }
        passes = tried;
        return goOn();
    }

    /** A ping has come back that was sent at this time; whether the result has changed. */
    boolean pingAnswered(final long pingNs) {
        if (tried == IDLE || !isSent || pingNs - pingBehindNs < 0) {
            return false;
        }
        losses++;
        isSent = false;
        if (losses < LOSSES) {
            return false;
        }
        lost = lost == 0 ? tried : lost;
        return refused();
    }

    /**
     * Bytes of the first datagram of this search that the host sent and the other end did not get, once; 0 = none yet.
     */
    int takeLost() {
        final int length = Math.max(lost, 0);
        lost = length > 0 ? TOLD : lost;
        return length;
    }

    private boolean goOn() {
        if (fails - passes > step) {
            final boolean isConfirmed = passes == length && passes > DATAGRAM_MIN && fails > DATAGRAM_MAX;
            next(isConfirmed ? passes + step : (passes + fails) / 2);
            return false;
        }
        final boolean isNew = length != passes;
        length = passes;
        tried = IDLE;
        return isNew;
    }

    private void next(final int datagram) {
        tried = datagram;
        losses = 0;
        isSent = false;
        isPaused = false;
        pause.reset();
    }
}
