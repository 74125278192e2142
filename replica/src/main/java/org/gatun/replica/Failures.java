package org.gatun.replica;

import java.nio.ByteBuffer;

/**
 * A summary of the commands for which a state machine has thrown an exception. It is part of the replicated state.
 *
 * @param checksum the checksum of their log indexes
 */
record Failures(long count, long checksum) {
    static final Failures NONE = new Failures(0, 0);
    static final int LENGTH = 2 * Long.BYTES;

    static Failures get(final ByteBuffer buffer) {
        return new Failures(buffer.getLong(), buffer.getLong());
    }

    ByteBuffer put(final ByteBuffer buffer) {
        return buffer.putLong(count).putLong(checksum);
    }

    /** Returns the summary after one more command has failed. */
    Failures plus(final long index) {
        return new Failures(count + 1, LogEntry.mix(checksum, index));
    }
}
