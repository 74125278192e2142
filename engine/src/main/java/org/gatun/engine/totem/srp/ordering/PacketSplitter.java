package org.gatun.engine.totem.srp.ordering;

import java.lang.foreign.MemorySegment;

/**
 * Splits a queued packet into shorter ones when it is sent, so that each fits one datagram. A lost datagram then costs
 * one retransmitted datagram. Called on the ring thread. Segments are valid only during the call.
 */
public interface PacketSplitter {
    /**
     * Writes the next part of a packet as a packet of its own. The caller must pass the same source packet until
     * {@link #isInProgress} returns false.
     *
     * @param maxLength the maximum length of the part in bytes, at least 64
     * @return the length of the part in bytes
     */
    int writeNext(MemorySegment source, long sourceOffset, MemorySegment part, long partOffset, int maxLength);

    /** Returns whether some, but not all, of a packet has been written. */
    boolean isInProgress();
}
