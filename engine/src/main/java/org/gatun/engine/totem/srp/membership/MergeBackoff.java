package org.gatun.engine.totem.srp.membership;

import org.gatun.engine.totem.srp.state.RingContext;

/**
 * Ends a livelock of gathers without link state by exponential backoff.
 *
 * <p>A node that a join fails responds with a join that fails the sender, and installs a ring without it. The two rings
 * merge at once. If the response is still under way then, it splits them again and causes the next response. Such a
 * cycle needs no timeout, and installs rings for as long as the delay lasts.
 *
 * <p>Any ring that is installed without a failed node counts as a split. The first is handled as in C corosync. After each
 * further one, the ring ignores other nodes for twice as long, until no response is under way. That takes at most half a
 * consensus timeout, so no gather fails this node for it. A split that comes later than that after the backoff counts as
 * a first one. Confined to the ring thread.
 */
final class MergeBackoff {
    private final RingContext ring;
    private long backoffNs;
    private long endNs;

    MergeBackoff(final RingContext ring) {
        this.ring = ring;
    }

    void start(final long nowNs) {
        endNs = nowNs - maximumNs();
    }

    private long maximumNs() {
        return ring.detector.consensusNs() / 2;
    }

    /** Called on every member, because any of them could admit the failed node again. */
    void onSplit(final long nowNs) {
        final long doubledNs = Math.max(ring.parameters().join() * 1_000_000L, 2 * backoffNs);
        backoffNs = nowNs - endNs < maximumNs() ? Math.min(doubledNs, maximumNs()) : 0;
        endNs = nowNs + backoffNs;
    }

    /** Returns true while nodes outside the ring must not start a gather. */
    boolean isActive(final long nowNs) {
        return endNs - nowNs > 0;
    }
}
