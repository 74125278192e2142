package org.gatun.engine.totem.srp.state;

import java.util.HashMap;
import java.util.Map;
import org.gatun.engine.totem.srp.wire.JoinMessage;

/**
 * Measures the round trip to the other nodes of a gather with the timestamps in their joins, as Babel does (RFC 9616).
 * A join or commit token is not repeated before its reply can have arrived. At C corosync's fixed rate, joins and probes
 * fill the queue of a slow port, which delays or drops the commit token and so prolongs the gather.
 *
 * <p>The <em>transit time</em> of a join is the receiver's clock at its arrival, less its timestamp. Each join reports
 * the transit time of the last join from every other node. The offsets between the two clocks cancel in the sum of
 * both directions. Confined to the ring thread.
 */
public final class JoinRoundTrips {
    /**
     * The longest result, in probe intervals. Joins then add a quarter to the probes, and a replayed join or a slow
     * peer still leaves eight joins in each consensus timeout.
     */
    private static final int MAX_INTERVALS = 4;

    private static final long NANOS_PER_MS = 1_000_000;

    private record Sample(long arrivalNs, short transitMs, int roundTripMs) {}

    private final RingContext ring;
    /** The last join of each configured node. */
    private final Map<Integer, Sample> samples = new HashMap<>();

    JoinRoundTrips(final RingContext ring) {
        this.ring = ring;
    }

    /** Returns the timestamp for a join that is sent now. */
    public static short timestampMs(final long nowNs) {
        return (short) Math.floorDiv(nowNs, NANOS_PER_MS);
    }

    /** Takes a sample from a join of a configured node. */
    public void onJoin(final JoinMessage join, final long nowNs) {
        if (!join.hasTimestamp || join.systemFrom == ring.myId) {
            return;
        }
        final short inboundMs = (short) (timestampMs(nowNs) - join.timestampMs);
        final short outboundMs = join.transitMs(ring.myId);
        final int roundTripMs = outboundMs == JoinMessage.NO_TRANSIT ? 0 : (short) (inboundMs + outboundMs);
        // One millisecond is within the error of the timestamps.
        final short reportedMs = inboundMs == JoinMessage.NO_TRANSIT ? -1 : inboundMs;
        samples.put(join.systemFrom, new Sample(nowNs, reportedMs, roundTripMs));
    }

    /** Returns the transit time of a node's last join, or {@link JoinMessage#NO_TRANSIT} if none is recent. */
    public short transitMs(final int nodeId, final long nowNs) {
        final Sample sample = samples.get(nodeId);
        return sample == null || isExpired(sample, nowNs) ? JoinMessage.NO_TRANSIT : sample.transitMs();
    }

    /** Returns the longest recent round trip in nanoseconds, or 0 if none is known. */
    public long longestNs(final long nowNs) {
        long longestNs = 0;
        if (!samples.isEmpty()) {
            samples.values().removeIf(sample -> isExpired(sample, nowNs));
            for (final Sample sample : samples.values()) {
                longestNs = Math.max(longestNs, sample.roundTripMs() * NANOS_PER_MS);
            }
        }
        return Math.min(longestNs, MAX_INTERVALS * ring.detector.intervalNs());
    }

    private boolean isExpired(final Sample sample, final long nowNs) {
        return nowNs - sample.arrivalNs() >= ring.detector.consensusNs();
    }
}
