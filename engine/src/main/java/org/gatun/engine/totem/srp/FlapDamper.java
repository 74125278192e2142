package org.gatun.engine.totem.srp;

import java.util.Map;
import java.util.TreeMap;

/**
 * Delays the readmission of a node that is evicted again and again, as route flap damping does (RFC 2439).
 *
 * <p>The first two evictions cost nothing. After the third, the node's probes must arrive for one consensus timeout
 * before it is readmitted. Each further eviction doubles that time, up to eight. Confined to the ring thread.
 */
final class FlapDamper {
    private static final int FREE_EVICTIONS = 2;
    private static final int DOUBLINGS_MAX = 3;
    /** Consensus timeouts without an eviction after which the earlier ones are forgotten. */
    private static final int MEMORY = 16;

    private record Evictions(int count, long lastNs) {
    }

    private final Map<Integer, Evictions> evictions = new TreeMap<>();

    void onEviction(final int nodeId, final long nowNs, final long consensusNs) {
        evictions.values().removeIf(earlier -> nowNs - earlier.lastNs >= MEMORY * consensusNs);
        evictions.merge(nodeId, new Evictions(1, nowNs),
            (earlier, first) -> new Evictions(Math.min(earlier.count, FREE_EVICTIONS + DOUBLINGS_MAX) + 1, nowNs));
    }

    /**
     * Returns true if the node must not be readmitted yet.
     *
     * @param heardForNs for how long its probes have been arriving
     */
    boolean isSuppressed(final int nodeId, final long heardForNs, final long nowNs, final long consensusNs) {
        final Evictions known = evictions.get(nodeId);
        return known != null && known.count > FREE_EVICTIONS && nowNs - known.lastNs < MEMORY * consensusNs
            && Math.min(heardForNs, nowNs - known.lastNs) < consensusNs << known.count - FREE_EVICTIONS - 1;
    }
}
