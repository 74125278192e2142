package org.gatun.engine.totem;

import java.util.Set;

/**
 * A protocol extension that C corosync lacks. A ring uses an extension only if every member supports it; the members
 * agree on that in the commit token, before the ring is installed.
 *
 * <p>On the wire a set of capabilities is a 32-bit mask. A bit is never reused: an incompatible change to an extension
 * takes a new bit. Bits 1, 2, 5 and 7 are retired. Unknown bits drop out of the intersection.
 */
public enum ProtocolExtension {
    /** Messages of {@link MessageKind#SAFE} are delivered only when every member has received them. */
    SAFE_DELIVERY(0),
    /** Nodes exchange link state and choose the next ring from it. */
    LINK_STATE(10),
    /** An {@link ExitNotice} excludes its member at once if a quorum remains. Requires {@link #LINK_STATE}. */
    EXIT_NOTICE(3),
    /**
     * Tokens and commit tokens are retransmitted after about one rotation. The receiver ignores a duplicate entirely,
     * whereas C corosync counts it as an idle rotation, or takes it for the commit token's second rotation.
     */
    FAST_RETRANSMIT(4),
    /**
     * Frames are protected by session keys. Unlike the others, this extension is offered in knet pings and agreed per
     * peer, because it must protect the joins too.
     */
    SESSION_KEYS(6),
    /**
     * The representative parks an idle token, and reserves sequence numbers. No member of a quorate ring delivers a message
     * before a quorum holds it. Requires {@link #FAST_RETRANSMIT}.
     */
    RESERVATIONS(9),
    /**
     * Up to 32 nodes share a reservation, acknowledgements relay their skips, and the token names slow members. In a ring
     * without it, this node keeps the token from being parked, so that only uniform delivery remains of {@link #RESERVATIONS}.
     */
    RELAYED_SKIPS(11),
    /**
     * A new ring makes fewer idle rotations. An empty recovery takes two instead of four, and each service synchronises as
     * soon as the previous one has. Requires {@link #FAST_RETRANSMIT}.
     */
    FAST_FORMATION(8);

    private final int bit;

    ProtocolExtension(final int position) {
        bit = 1 << position;
    }

    /** Encodes a set of protocol extensions as the bit mask that nodes exchange. */
    public static int mask(final Set<ProtocolExtension> capabilities) {
        int mask = 0;
        for (final ProtocolExtension capability : capabilities) {
            mask |= capability.bit;
        }
        return mask;
    }

    /** Returns true if a bit mask of protocol extensions contains this one. */
    public boolean isIn(final int mask) {
        return (mask & bit) != 0;
    }

    /** Returns the bit that represents this protocol extension on the wire. */
    public int bit() {
        return bit;
    }
}
