package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;

/**
 * The payload of one multicast, still packed, in a reference-counted buffer. The payload does not change. Confined to
 * the ring thread.
 */
public interface Packet {
    /** Returns the id of the node that has sent the packet. */
    int nodeId();

    MemorySegment segment();

    /** Returns the offset of the payload in {@link #segment}. */
    long payloadOffset();

    /** Returns the length of the payload in bytes. */
    int payloadLength();

    /** Returns the sender's byte order. */
    boolean isBigEndian();

    /** Keeps the packet valid until one more call of {@link #free}. */
    void retain();

    /** Gives up one reference. The packet must not be used through it afterwards. */
    void free();
}
