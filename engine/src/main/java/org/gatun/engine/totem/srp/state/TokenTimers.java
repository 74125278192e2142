package org.gatun.engine.totem.srp.state;

/**
 * Manages the timers that run while this node waits for the token: timeout, warning and retransmission. Confined to the
 * ring thread.
 */
public final class TokenTimers {
    private final RingContext ring;
    private long armedNs;
    private boolean overdueReported;

    TokenTimers(final RingContext ring) {
        this.ring = ring;
    }

    /** Arms the timers when the token is forwarded or this node starts waiting for it. */
    public void arm(final long nowNs) {
        armedNs = nowNs;
        overdueReported = false;
        ring.timers.arm(RingTimers.TOKEN, ring.parameters().token(), nowNs);
        if (ring.parameters().tokenWarning() > 0) {
            armWarning(nowNs);
        }
        ring.timers.arm(RingTimers.TOKEN_RETRANSMIT, ring.parameters().tokenRetransmit(), nowNs);
    }

    private void armWarning(final long nowNs) {
        final long periodMs =
                (long) ring.parameters().tokenWarning() * ring.parameters().token() / 100;
        ring.timers.arm(RingTimers.TOKEN_WARNING, Math.max(1, (int) periodMs), nowNs);
    }

    public void onWarning(final long nowNs) {
        ring.trace.tokenWarning((nowNs - armedNs) / 1_000_000, ring.parameters().token());
        armWarning(nowNs);
    }

    /** Returns whether the token is lost, although the timer that says so has not been handled yet. */
    public boolean hasExpired(final long nowNs) {
        return ring.timers.isDue(RingTimers.TOKEN, nowNs) || ring.timers.isDue(RingTimers.HEARTBEAT, nowNs);
    }

    /**
     * Returns whether the last token is more than a retransmission period old. This node may then be cut off or evicted,
     * and numbers no message, so that the next ring can deliver it to all members.
     */
    public boolean isLate(final long nowNs) {
        return nowNs - armedNs > ring.parameters().tokenRetransmit() * 1_000_000L;
    }

    /** Returns true, once per token, when the token has been missing for half the token timeout. */
    public boolean becomesOverdue(final long nowNs) {
        if (overdueReported || nowNs - armedNs < ring.halfTokenNs()) {
            return false;
        }
        overdueReported = true;
        return true;
    }
}
