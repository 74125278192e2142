package org.gatun.engine.transport.knet.link;

/**
 * Path MTU discovery for one link: a binary search for the largest datagram that reaches the peer. Not thread-safe.
 *
 * <p>Each probe is followed by a ping. The probe is lost if the pong has arrived and the {@link RetransmitTimer} has
 * expired, and a size that is lost twice in a row is too large. A late reply reverses that, because short packets may
 * overtake long ones. The previous result stays in effect during a search. It is probed first, followed by a slightly
 * larger size, which ends most searches.
 */
public final class PathMtuDiscovery {
    /** Minimum datagram size: every host accepts 576-byte packets, of which IP and UDP headers may take 68. */
    static final int DATAGRAM_MIN = 508;
    /** Maximum UDP payload over IPv4, in bytes. */
    public static final int DATAGRAM_MAX = 65_507;

    private static final int MAX_PROBE_LOSSES = 2;
    private static final int IDLE = 0;

    private final RetransmitTimer timer;
    private final int commonLength;

    private int length = DATAGRAM_MIN;
    /** The size that a search probes first: the last result, or {@link #commonLength} if there is none that passes. */
    private int expectedLength;

    private int largestWorking;
    private int smallestFailing;
    private int step;
    /** The size being probed in bytes, or {@link #IDLE}. */
    private int probeLength = IDLE;

    private int losses;
    /** The first size in this search whose probes were sent but lost, or 0 if none or once reported. */
    private int lost;
    /** The largest size that this search has sent. */
    private int largestSent;

    private boolean isSent;
    private boolean isPingAnswered;
    private long trailingPingNs;
    private long nextNs;
    private boolean isFixed;

    /**
     * Creates the path MTU discovery of one link.
     *
     * @param commonLength the most likely result in bytes (RFC 8899, section 5.3.2)
     * @param nowNs the time at which the first search is due
     */
    PathMtuDiscovery(final RetransmitTimer timer, final int commonLength, final long nowNs) {
        this.timer = timer;
        this.commonLength = commonLength;
        expectedLength = commonLength;
        nextNs = nowNs;
    }

    /** Returns the largest datagram size known to reach the peer, in bytes. */
    public int length() {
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

    /** Returns when the next search or {@link #poll} is due, or {@link Long#MAX_VALUE} while waiting for a pong. */
    long nextDeadlineNs() {
        return probeLength == IDLE ? nextNs : isSent && !isPingAnswered ? Long.MAX_VALUE : timer.deadlineNs();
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
        largestSent = 0;
        timer.reset();
        tryLength(expectedLength > DATAGRAM_MIN ? expectedLength : commonLength);
    }

    /**
     * Falls back to the minimum size and makes a search due. Called when the local host rejects a data datagram as too
     * long, or the path silently drops it.
     */
    void restart(final long nowNs) {
        expectedLength = commonLength;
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

    /** Counts an overdue probe as lost, and returns the size of the probe to send now in bytes, or 0 if none is due. */
    int poll(final long nowNs) {
        if (probeLength != IDLE && isSent && isPingAnswered && timer.isExpired(nowNs)) {
            isSent = false;
            if (++losses == MAX_PROBE_LOSSES) {
                lost = lost == 0 ? probeLength : lost;
                onTooLarge();
            }
        }
        return probeLength != IDLE && !isSent && timer.poll(nowNs) ? probeLength : 0;
    }

    /** Records that the probe was sent, followed by a ping with the given timestamp. */
    void onProbeSent(final long pingNs) {
        isSent = true;
        isPingAnswered = false;
        trailingPingNs = pingNs;
        largestSent = Math.max(largestSent, probeLength);
    }

    /** Records a back-pressured probe. Its size is too large if the timeout has already grown to the given maximum. */
    void onBackPressure(final long maxTimeoutNs) {
        if (timer.timeoutNs() >= maxTimeoutNs) {
            timer.reset();
            onTooLarge();
        }
    }

    /**
     * Records that the probed size is too large.
     *
     * @return the next size to probe in bytes, or 0 if the search has ended
     */
    int onTooLarge() {
        smallestFailing = probeLength;
        continueSearch();
        return probeLength;
    }

    /** Handles the reply to any probe of this search. */
    void onProbeReply(final int probe) {
        if (probeLength != IDLE && probe > largestWorking && probe <= largestSent) {
            largestWorking = probe;
            smallestFailing = probe < smallestFailing ? smallestFailing : DATAGRAM_MAX + 1;
            lost = probe < lost ? lost : 0;
            timer.onReply();
            continueSearch();
        }
    }

    /** Handles the pong for the ping with the given timestamp. */
    void onPong(final long pingNs) {
        isPingAnswered |= pingNs - trailingPingNs >= 0;
    }

    /**
     * Returns the size of the first probe that was sent but lost, or 0 if there is none. Returns it only once, after the
     * search has ended.
     */
    int takeLost() {
        final int result = probeLength == IDLE ? lost : 0;
        lost -= result;
        return result;
    }

    private void continueSearch() {
        if (smallestFailing - largestWorking > step) {
            final boolean isConfirmed =
                    largestWorking == expectedLength && largestWorking > DATAGRAM_MIN && smallestFailing > DATAGRAM_MAX;
            tryLength(isConfirmed ? largestWorking + step : (largestWorking + smallestFailing) / 2);
        } else {
            length = largestWorking;
            expectedLength = length;
            probeLength = IDLE;
        }
    }

    private void tryLength(final int datagram) {
        probeLength = datagram;
        losses = 0;
        isSent = false;
    }
}
