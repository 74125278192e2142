package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.RingId;

/** Reads and writes Totem ring ids in the layout of IPC messages, see {@link org.gatun.ipc.message.RingId}. */
public final class RingIdCodec {
    private RingIdCodec() {}

    /** Reads the 16 bytes at {@code offset}. */
    public static RingId read(final MemorySegment message, final long offset) {
        final var id = org.gatun.ipc.message.RingId.read(message, offset);
        return new RingId(id.representative(), id.sequence());
    }

    /** Writes 16 bytes at {@code offset}. */
    public static void write(final RingId id, final MemorySegment message, final long offset) {
        new org.gatun.ipc.message.RingId(id.representative(), id.sequence()).write(message, offset);
    }
}
