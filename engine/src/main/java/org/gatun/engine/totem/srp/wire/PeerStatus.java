package org.gatun.engine.totem.srp.wire;

/**
 * How well one node receives the probes of another, from worst to best. The ordinal is the value on the wire.
 * {@code FailureDetector} has the transitions.
 */
public enum PeerStatus {
    /** No probe from the peer has arrived recently. */
    SILENT,
    /** Probes arrive again, but too few so far to rate the link. */
    PROBATION,
    /** At least a quarter of the probes are lost. */
    LOSSY,
    /** Less than a quarter of the probes are lost. */
    USABLE,
    /** At most one probe in twelve is lost, over at least half a window. */
    CLEAN;

    public boolean isAtLeast(final PeerStatus other) {
        return compareTo(other) >= 0;
    }
}
