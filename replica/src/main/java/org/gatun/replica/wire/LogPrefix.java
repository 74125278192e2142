package org.gatun.replica.wire;

import java.nio.ByteBuffer;

/**
 * Identifies a log up to and including an index, as an index and a term do in Raft.
 *
 * @param epochId the {@linkplain Epoch#id id} of the epoch in which the last entry was delivered
 */
public record LogPrefix(long index, long epochId) {
    public static final LogPrefix EMPTY = new LogPrefix(0, 0);
    public static final int LENGTH = 2 * Long.BYTES;

    public static LogPrefix get(final ByteBuffer buffer) {
        return new LogPrefix(buffer.getLong(), buffer.getLong());
    }

    public ByteBuffer put(final ByteBuffer buffer) {
        return buffer.putLong(index).putLong(epochId);
    }
}
