package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.TotemHeader;

/** A multicast frame on the heap, which ends with a copy of a packet. */
public final class TestPacket extends Frame {
    private static final int NODE_ID = 5;

    public TestPacket(final int nodeId, final MemorySegment payload, final boolean isBigEndian) {
        final byte[] bytes = ByteBuffer.allocate(McastMessage.LENGTH + (int) payload.byteSize())
                .order(isBigEndian ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN)
                .putShort(0, (short) TotemHeader.MAGIC)
                .putInt(NODE_ID, nodeId)
                .put(McastMessage.LENGTH, payload.toArray(ValueLayout.JAVA_BYTE))
                .array();
        wrap(MemorySegment.ofArray(bytes), 0, bytes.length);
    }

    /** Creates a little-endian packet. */
    public TestPacket(final int nodeId, final byte[] payload) {
        this(nodeId, MemorySegment.ofArray(payload), /* isBigEndian= */ false);
    }
}
