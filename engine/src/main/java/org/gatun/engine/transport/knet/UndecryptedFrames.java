package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.transport.UdpEndpoint;

/**
 * The latest short datagrams from peers that no key could open, kept until a new key is loaded. A C node switches keys
 * one rotation after a reload, while this node may still be reading its key file. The token then waits here, instead
 * of being lost until its retransmission. Anything that is not kept counts as ordinary packet loss.
 *
 * <p>Confined to the ring thread. Allocates nothing after construction.
 */
final class UndecryptedFrames {
    static final int CAPACITY = 32;
    /**
     * The maximum length in bytes of a datagram that is kept for a later key: enough for an encrypted token with a full
     * retransmit list.
     */
    static final int LENGTH_MAX = 1024;
    /**
     * The maximum age of an undecrypted datagram that is retried with a new key. Older sequence numbers could disturb
     * the duplicate filter.
     */
    static final long AGE_MAX_NS = 5_000_000_000L;

    private final MemorySegment bytes = MemorySegment.ofArray(new byte[CAPACITY * LENGTH_MAX]);
    private final int[] lengths = new int[CAPACITY];
    private final long[] receivedNs = new long[CAPACITY];
    private final UdpEndpoint[] sources = new UdpEndpoint[CAPACITY];
    private int next;
    private boolean replaying;

    /**
     * Stores an undecryptable datagram in place of the oldest one, unless it is too long or is being replayed.
     *
     * @param source is retained
     */
    void add(
            final MemorySegment datagram,
            final long offset,
            final int length,
            final UdpEndpoint source,
            final long nowNs) {
        if (length <= LENGTH_MAX && !replaying) {
            MemorySegment.copy(datagram, offset, bytes, (long) next * LENGTH_MAX, length);
            lengths[next] = length;
            receivedNs[next] = nowNs;
            sources[next] = source;
            next = (next + 1) % CAPACITY;
        }
    }

    /** Passes the stored undecryptable datagrams to the receiver once more, oldest first, and discards them. */
    void replay(final FrameReceiver receiver, final long nowNs) {
        replaying = true;
        for (int i = 0; i < CAPACITY; i++) {
            final int slot = (next + i) % CAPACITY;
            final UdpEndpoint source = sources[slot];
            sources[slot] = null;
            if (source != null && nowNs - receivedNs[slot] < AGE_MAX_NS) {
                receiver.onDatagram(bytes, (long) slot * LENGTH_MAX, lengths[slot], source, nowNs);
            }
        }
        replaying = false;
    }
}
