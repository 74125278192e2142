package org.gatun.tools.latency;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * What one probe has measured.
 *
 * @param own the times until the probe received its own requests
 * @param peers the other nodes that ran a probe, by node id
 * @param ringChanges the number of new rings since the warm-up began
 * @param lateRequests the number of requests that could not be sent on time
 * @param isStalled whether the ring was not delivering the probe's messages at the end
 */
public record LatencyResult(
        LatencySamples own, Map<Integer, Peer> peers, int ringChanges, long lateRequests, boolean isStalled) {
    /**
     * Another node that ran a probe.
     *
     * @param roundTrips the times from a request until this node's reply
     * @param isGatun whether its engine is Gatun
     * @param leftAfter the time into the measurement at which its probe left, unless that had finished
     */
    public record Peer(LatencySamples roundTrips, boolean isGatun, Optional<Duration> leftAfter) {}

    /** Returns whether every message arrived, except for the replies of probes that exited. */
    public boolean isComplete() {
        return !isStalled && peers.values().stream().allMatch(peer -> peer.roundTrips.missing() == 0);
    }
}
