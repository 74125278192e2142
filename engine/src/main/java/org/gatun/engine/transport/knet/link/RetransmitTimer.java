package org.gatun.engine.transport.knet.link;

/**
 * Decides when a control request is sent and retransmitted. Each kind of request has one timer per peer or link.
 *
 * <p>The first timeout is {@link PeerLink#retransmitTimeoutNs}. Each transmission doubles it, up to the ping interval,
 * and {@link Jitter} is added. An unanswered request therefore soon costs no more than the heartbeat, and is never
 * repeated less often than libknet's pings. Every transmission takes a slot of the {@link ControlBudget}.
 *
 * <pre>
 *  state     event                                  next state
 *  DUE       {@link #poll}, and a slot is free      WAITING; the caller transmits
 *  DUE       {@link #poll}, and no slot is free     RESERVED
 *  RESERVED  {@link #poll} at the slot's time       WAITING; the caller transmits
 *  WAITING   the timeout expires                    DUE; the backoff ends if another timeout passes without a poll
 *  WAITING   {@link #reset} or {@link #onReply}     DUE
 * </pre>
 *
 * <p>Source: RFC 9147, section 5.8.2. Allocation-free. Confined to the ring thread.
 */
public final class RetransmitTimer {
    private final PeerLink[] links;
    private long deadlineNs = Long.MIN_VALUE;
    /** The last timeout without its jitter, or 0 if there is no backoff. */
    private long timeoutNs;
    /** When the backoff ends unless the request is transmitted again. */
    private long idleNs = Long.MIN_VALUE;

    private int transmissions;
    private boolean reserved;

    /**
     * Creates a timer that is due.
     *
     * @param links the links on which each request is sent. The array is not copied, and may have {@code null} entries
     */
    public RetransmitTimer(final PeerLink... links) {
        this.links = links;
    }

    /** Returns true if the caller must transmit its request now. Otherwise it must poll again at {@link #deadlineNs}. */
    public boolean poll(final long nowNs) {
        if (!reserved && isExpired(nowNs)) {
            timeoutNs = nowNs < idleNs ? timeoutNs : 0;
            reserved = true;
            deadlineNs = ControlBudget.reserve(links, nowNs);
        }
        if (!isExpired(nowNs)) {
            return false;
        }
        reserved = false;
        transmissions++;
        // The fastest link decides. One that has never replied says nothing about the path.
        PeerLink fastest = null;
        for (final PeerLink link : links) {
            fastest = link != null && (fastest == null || isFaster(link, fastest)) ? link : fastest;
        }
        if (fastest != null) {
            timeoutNs = Math.max(fastest.retransmitTimeoutNs(), Math.min(2 * timeoutNs, fastest.health.intervalNs()));
        } else {
            timeoutNs = RttEstimator.MIN_MARGIN_NS;
        }
        deadlineNs = nowNs + timeoutNs + Jitter.of(timeoutNs, nowNs + (fastest == null ? 0 : fastest.jitterSeed));
        idleNs = deadlineNs + timeoutNs;
        return true;
    }

    private static boolean isFaster(final PeerLink link, final PeerLink other) {
        return link.rtt.hasSample()
                && (!other.rtt.hasSample() || link.retransmitTimeoutNs() < other.retransmitTimeoutNs());
    }

    /** Returns when {@link #poll} is due, which may be in the past. */
    public long deadlineNs() {
        return deadlineNs;
    }

    boolean isExpired(final long nowNs) {
        return deadlineNs <= nowNs;
    }

    /** Returns the last timeout in nanoseconds, or 0 after a {@link #reset}. */
    long timeoutNs() {
        return timeoutNs;
    }

    /** Makes a new request due, without backoff. A reserved slot is kept. */
    public void reset() {
        timeoutNs = 0;
        onReply();
    }

    /** Makes the next request of a series due. It keeps the backoff if the last one needed it (Karn's algorithm). */
    void onReply() {
        timeoutNs = transmissions > 1 ? timeoutNs : 0;
        transmissions = 0;
        deadlineNs = reserved ? deadlineNs : Long.MIN_VALUE;
    }
}
