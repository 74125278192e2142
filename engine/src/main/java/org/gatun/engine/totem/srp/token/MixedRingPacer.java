package org.gatun.engine.totem.srp.token;

import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.OrfToken;

/**
 * Slows the token down to protect a C member that misses a message. C corosync leaves the ring after
 * {@code fail_recv_const} visits, however short they were. The first half of them runs at full speed, and the second half
 * is spread over the token timeout. The schedule is absolute, so the delays of several Gatun members do not add up.
 * Confined to the ring thread; does not allocate.
 */
final class MixedRingPacer {
    private final RingContext ring;
    private final AruMonitor aru;

    MixedRingPacer(final RingContext ring, final AruMonitor aru) {
        this.ring = ring;
        this.aru = aru;
    }

    /** Returns whether some Gatun member of a mixed ring may delay the token in this rotation. */
    boolean mayDelay() {
        return aru.visits() >= ring.parameters().failRecvConst() / 2;
    }

    /** Returns for how many milliseconds this node delays the token, or 0. */
    int delayMs(final OrfToken token, final long nowNs) {
        final TotemParameters p = ring.parameters();
        final int unpaced = p.failRecvConst() / 2;
        final boolean isInPacedVisits = aru.visits() > unpaced && aru.visits() <= p.failRecvConst();
        final boolean isOperationalMixedRing = ring.state() == RingState.OPERATIONAL && ring.hasCMember();
        if (!isInPacedVisits || token.aruAddr == ring.myId || !isOperationalMixedRing) {
            return 0;
        }
        final long dueMs = (long) p.token() * (aru.visits() - unpaced) / (p.failRecvConst() - unpaced);
        return Math.clamp(
                dueMs - aru.missingMs(nowNs), 0, p.hold() / ring.members().size());
    }
}
