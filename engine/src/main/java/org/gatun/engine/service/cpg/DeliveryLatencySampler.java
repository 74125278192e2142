package org.gatun.engine.service.cpg;

import org.gatun.engine.totem.srp.stats.LatencyHistogram;

/**
 * Samples the latency from sending a local client's message to its delivery on this node. A node receives its own
 * messages in send order, so two counters identify the sampled one. Only one message is timed at a time, and the others
 * cost two comparisons and no clock read. Not thread-safe.
 */
final class DeliveryLatencySampler {
    /** Sampling interval: at most one in this many messages is timed. */
    static final int SAMPLE_INTERVAL = 8;

    private final LatencyHistogram counts = new LatencyHistogram();
    private long sent;
    private long delivered;
    /** One-based number of the message being timed, or 0 if none is. */
    private long timed;

    private long sentNs;

    void sent() {
        sent++;
        if (timed == 0 && sent % SAMPLE_INTERVAL == 0) {
            timed = sent;
            sentNs = System.nanoTime();
        }
    }

    void delivered() {
        delivered++;
        if (delivered == timed) {
            counts.add(System.nanoTime() - sentNs);
            timed = 0;
        }
    }

    LatencyHistogram counts() {
        return counts;
    }
}
