package org.gatun.engine.transport;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.TransportListener;

/** Counts received frames without allocating. Not thread-safe. */
public final class CountingTransportListener implements TransportListener {
    private long frames;

    public long frames() {
        return frames;
    }

    @Override
    public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {
        frames++;
    }

    @Override
    public void onInterfaceChange(final boolean up, final long nowNs) {}
}
