package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;

/** A packet that fills a segment. The garbage collector frees it. */
public record TestPacket(int nodeId, MemorySegment segment, boolean isBigEndian) implements Packet {
    /** Creates a little-endian packet. */
    public TestPacket(final int nodeId, final byte[] payload) {
        this(nodeId, MemorySegment.ofArray(payload), false);
    }

    @Override
    public long payloadOffset() {
        return 0;
    }

    @Override
    public int payloadLength() {
        return (int) segment.byteSize();
    }

    @Override
    public void retain() {}

    @Override
    public void free() {}
}
