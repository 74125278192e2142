package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.Marshal;

/** Reads and writes Totem ring ids in the layout of IPC messages, see {@link Marshal#getRingId}. */
public final class RingIdCodec {
    private RingIdCodec() {}

    /** Reads the 16 bytes at {@code offset}. */
    public static RingId read(final MemorySegment message, final long offset) {
        final var id = Marshal.getRingId(message, offset);
        return new RingId(id.representative(), id.sequence());
    }

    /** Writes 16 bytes at {@code offset}. */
    public static void write(final RingId id, final MemorySegment message, final long offset) {
        Marshal.putRingId(message, offset, new org.gatun.ipc.api.RingId(id.representative(), id.sequence()));
    }
}
