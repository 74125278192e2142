package org.gatun.engine.transport.udp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.TransportListener;

/**
 * Records the frames and interface reports that a transport delivers, and lets a test run code during frame delivery.
 */
class RecordingTransportListener implements TransportListener {
    final List<byte[]> frames = new ArrayList<>();
    final List<String> reports = new ArrayList<>();
    /** The nodes for which {@link #isHealthyMember} is true. */
    final List<Integer> healthy = new ArrayList<>();

    Runnable duringFrame = () -> {};

    @Override
    public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {
        final byte[] frame = new byte[length];
        duringFrame.run();
        MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, offset, frame, 0, length);
        frames.add(frame);
    }

    /** The first byte of a frame doubles as its originator. */
    @Override
    public int originatorOf(final MemorySegment segment, final long offset, final int length) {
        return segment.get(ValueLayout.JAVA_BYTE, offset);
    }

    @Override
    public boolean isHealthyMember(final int nodeId) {
        return healthy.contains(nodeId);
    }

    @Override
    public void onInterfaceChange(final boolean up, final long nowNs) {
        reports.add(up ? "up" : "down");
    }

    /** Returns the first byte of each frame. */
    List<Integer> kinds() {
        return frames.stream().map(f -> f[0] & 0xff).toList();
    }
}
