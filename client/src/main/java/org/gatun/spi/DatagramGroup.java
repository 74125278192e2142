package org.gatun.spi;

import java.nio.ByteBuffer;
import org.gatun.Group;

/** A group that was joined with a {@link DatagramListener}. Thread-safe. */
public interface DatagramGroup extends Group {
    /** The maximum length of a datagram in bytes. */
    int MAX_DATAGRAM_BYTES = 8192;

    /**
     * Sends a datagram to the group's members on another node, outside the total order. It is encrypted like every
     * frame of the ring. It may be lost, duplicated or reordered. The engine sends datagrams only as fast as they
     * reach that node. It queues 160 KiB for each node, and drops the excess without notice.
     *
     * @param datagram the bytes from position to limit, at most {@link #MAX_DATAGRAM_BYTES}; the buffer is not changed
     * @return {@code false} if nothing was sent because of backpressure or because the engine is down
     * @throws org.gatun.GatunException BAD_HANDLE if the group is closed
     * @throws IllegalArgumentException if the datagram is too long
     */
    boolean offerDatagram(int nodeId, ByteBuffer datagram);
}
