package org.gatun.engine.transport.nozzle;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.gatun.natives.knet.KnetListener;

/**
 * Determines the destination node of a nozzle Ethernet frame. The last two bytes of a MAC address are the node id.
 * Stateless.
 */
public final class EthernetFrame {
    public static final int ALL_NODES = KnetListener.ALL_NODES;
    public static final int NO_NODE = KnetListener.NO_NODE;

    private static final int MAC = 6;
    private static final ValueLayout.OfShort BIG = ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private EthernetFrame() {}

    /**
     * Returns the low 16 bits of the destination node id, {@link #ALL_NODES} for a multicast or broadcast, or
     * {@link #NO_NODE} for an invalid frame.
     */
    public static int destination(final MemorySegment memory, final long offset, final long length) {
        if (length < MAC) {
            return NO_NODE;
        }
        final int high = memory.get(BIG, offset) & 0xffff;
        final int middle = memory.get(BIG, offset + 2) & 0xffff;
        final int low = memory.get(BIG, offset + 4) & 0xffff;
        if ((high | middle | low) == 0) {
            return NO_NODE;
        }
        return (high & 0x100) != 0 ? ALL_NODES : low;
    }
}
