package org.gatun.engine.runtime.loop;

import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.stats.LatencyHistogram;

/**
 * Tracks the duration of a thread's duty cycles. A cycle includes any time that the thread was descheduled, but not its
 * idle sleep. Confined to that thread.
 */
public final class DutyCycleTracker {
    private static final long SLOW_CYCLE_NS = 10_000_000;
    private static final int NANOS_PER_US = 1000;

    private final LatencyHistogram histogram = new LatencyHistogram();
    private final RingCounters ring;
    private long maxCycleTimeNs;
    private long slowCycles;

    /** Creates a tracker that also supplies the ring's token workload. */
    public DutyCycleTracker(final RingCounters ring) {
        this.ring = ring;
    }

    /** Records the duration of a cycle in nanoseconds. */
    public void add(final long lengthNs) {
        histogram.add(lengthNs);
        ring.onCycleEnd(lengthNs);
        maxCycleTimeNs = Math.max(maxCycleTimeNs, lengthNs);
        if (lengthNs > SLOW_CYCLE_NS) {
            slowCycles++;
        }
    }

    public long maxCycleTimeUs() {
        return maxCycleTimeNs / NANOS_PER_US;
    }

    /** Returns the number of cycles longer than 10 ms. */
    public long slowCycles() {
        return slowCycles;
    }

    public LatencyHistogram histogram() {
        return histogram;
    }

    public void clear() {
        histogram.clear();
        maxCycleTimeNs = 0;
        slowCycles = 0;
    }
}
