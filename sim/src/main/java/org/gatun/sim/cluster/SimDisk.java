package org.gatun.sim.cluster;

import org.gatun.engine.totem.RingIdStore;

/**
 * A simulated node's storage for the ring sequence number. It survives crashes, but can lose its file or run out of
 * space.
 */
final class SimDisk implements RingIdStore {
    private long stored;
    private long highest;
    private boolean regressed;
    private boolean full;

    void full(final boolean isFull) {
        full = isFull;
    }

    void forget() {
        stored = 0;
    }

    /**
     * Returns true if an incarnation started below a sequence number that an earlier one had reserved but that was not
     * on disk.
     */
    boolean hasRegressed() {
        return regressed;
    }

    @Override
    public long load() {
        regressed |= stored < highest;
        return stored;
    }

    @Override
    public boolean reserve(final long sequence) {
        highest = Math.max(highest, sequence);
        if (!full) {
            stored = highest;
        }
        return sequence <= stored;
    }
}
