package org.gatun.engine.transport.knet;

/**
 * Path MTU discovery for one link: a binary search for the largest datagram that reaches the peer. Not thread-safe.
 *
 * <p>Each probe is followed by a ping. If the pong arrives without the probe reply twice in a row, the size is too
 * large. Each step therefore takes a round trip, not a timeout. The previous result stays in effect during a search. It
 * is probed first, followed by a slightly larger size, which ends most searches.
 */
final class PathMtuDiscovery {
    /** Minimum datagram size: every host accepts 576-byte packets, of which IP and UDP headers may take 68. */
    static final int DATAGRAM_MIN = 508;
    /** Maximum UDP payload over IPv4, in bytes. */
    static final int DATAGRAM_MAX = 65_507;

    private static final int MAX_PROBE_LOSSES = 2;
    private static final int IDLE = 0;
    private static final int REPORTED = -1;

    private int length = DATAGRAM_MIN;
    /** The size that a search probes first: the last result, or the minimum if that no longer passes. */
    private int expectedLength = DATAGRAM_MIN;

    private int largestWorking;
    private int smallestFailing;
    private int step;
    /** The size being probed in bytes, or {@link #IDLE}. */
    private int probeLength = IDLE;

    private int losses;
    /** The first size in this search whose probes were sent but lost; 0 if none, or {@link #REPORTED} once reported. */
    private int lost;

    private boolean isSent;
    private long trailingPingNs;
    private long nextNs;
    private boolean isFixed;
    private final SendBackoff backoff = new SendBackoff();
    private boolean backingOff;
    private long backoffEndNs;

    /**
     * Creates the path MTU discovery of one link.
     *
     * @param nowNs the time at which the first search is due
     */
    PathMtuDiscovery(final long nowNs) {
        nextNs = nowNs;
    }

    /** Returns the largest datagram size known to reach the peer, in bytes. */
    int length() {
        return length;
    }

    /**
     * Sets a fixed size and disables discovery until {@link #clearFixed} or {@link #restart}.
     *
     * @param datagram the size in bytes, clamped to the valid range
     */
    void setFixed(final long datagram) {
        length = Math.clamp(datagram, DATAGRAM_MIN, DATAGRAM_MAX);
        probeLength = IDLE;
        nextNs = Long.MAX_VALUE;
        isFixed = true;
    }

    /** Restarts discovery if a fixed size was set; otherwise does nothing. */
    void clearFixed(final long nowNs) {
        if (isFixed) {
            isFixed = false;
            restart(nowNs);
        }
    }

    boolean isFixed() {
        return isFixed;
    }

    boolean isDue(final long nowNs) {
        return probeLength == IDLE && nextNs != Long.MAX_VALUE && nextNs - nowNs <= 0;
    }

    /**
     * Returns when the next search or the retry of a back-pressured probe is due, or {@link Long#MAX_VALUE} while
     * waiting for the peer.
     */
    long nextDeadlineNs() {
        return probeLength == IDLE ? nextNs : backingOff ? backoffEndNs : Long.MAX_VALUE;
    }

    /**
     * Starts a search.
     *
     * @param granularity the smallest difference between datagram sizes, in bytes
     * @param nextSearchNs the time at which the following search is due
     */
    void begin(final int granularity, final long nextSearchNs) {
        step = granularity;
        nextNs = nextSearchNs;
        largestWorking = DATAGRAM_MIN;
        smallestFailing = DATAGRAM_MAX + 1;
        lost = 0;
        tryLength(expectedLength > DATAGRAM_MIN ? expectedLength : DATAGRAM_MAX);
    }

    /**
     * Falls back to the minimum size and makes a search due. Called when the local host rejects a data datagram as too
     * long, or the path silently drops it.
     */
    void restart(final long nowNs) {
        expectedLength = DATAGRAM_MIN;
        fallBack(nowNs);
    }

    private void fallBack(final long nowNs) {
        length = DATAGRAM_MIN;
        probeLength = IDLE;
        nextNs = nowNs;
    }

    /**
     * Like {@link #restart}, but keeps a fixed size and probes the last result first. Called when the link goes down,
     * because the route may change. It seldom does, and full searches on all links would delay the ring's merge.
     */
    void onLinkDown(final long nowNs) {
        if (nextNs != Long.MAX_VALUE) {
            fallBack(nowNs);
        }
    }

    /** Returns the size of the probe to send now in bytes, or 0 if none is due. */
    int probe(final long nowNs) {
        return isSent || backingOff && backoffEndNs - nowNs > 0 ? 0 : probeLength;
    }

    /** Records that the probe was sent, followed by a ping with the given timestamp. */
    void onProbeSent(final long pingNs) {
        isSent = true;
        backingOff = false;
        trailingPingNs = pingNs;
    }

    /**
     * Schedules a retry of a back-pressured probe. If it still fails after the maximum backoff, its size counts as too
     * large.
     *
     * @return true if the path MTU changed
     */
    boolean onBackPressure(final long nowNs, final long maxBackoffNs) {
        if (backoff.isAtMaximum(maxBackoffNs)) {
            return onTooLarge();
        }
        backingOff = true;
        backoffEndNs = nowNs + backoff.next(maxBackoffNs);
        return false;
    }

    /**
     * Records that the probed size is too large.
     *
     * @return true if the path MTU changed
     */
    boolean onTooLarge() {
        smallestFailing = probeLength;
        return continueSearch();
    }

    /**
     * Handles the reply to a probe of the given size.
     *
     * @return true if the path MTU changed
     */
    boolean onProbeReply(final int probe) {
        if (probe != probeLength || !isSent) {
            return false;
        }
        largestWorking = probeLength;
        return continueSearch();
    }

    /**
     * Handles the pong for the ping with the given timestamp.
     *
     * @return true if the path MTU changed
     */
    boolean onPong(final long pingNs) {
        if (probeLength == IDLE || !isSent || pingNs - trailingPingNs < 0) {
            return false;
        }
        losses++;
        isSent = false;
        if (losses < MAX_PROBE_LOSSES) {
            return false;
        }
        lost = lost == 0 ? probeLength : lost;
        return onTooLarge();
    }

    /**
     * Returns the size of the first probe in this search that was sent but lost, or 0 if there is none. Returns it only
     * once per search.
     */
    int takeLost() {
        final int length = Math.max(lost, 0);
        lost = length > 0 ? REPORTED : lost;
        return length;
    }

    private boolean continueSearch() {
        if (smallestFailing - largestWorking > step) {
            final boolean isConfirmed =
                    largestWorking == expectedLength && largestWorking > DATAGRAM_MIN && smallestFailing > DATAGRAM_MAX;
            tryLength(isConfirmed ? largestWorking + step : (largestWorking + smallestFailing) / 2);
            return false;
        }
        final boolean isNew = length != largestWorking;
        length = largestWorking;
        expectedLength = length;
        probeLength = IDLE;
        return isNew;
    }

    private void tryLength(final int datagram) {
        probeLength = datagram;
        losses = 0;
        isSent = false;
        backingOff = false;
        backoff.reset();
    }
}
