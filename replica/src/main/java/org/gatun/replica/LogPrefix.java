package org.gatun.replica;

import java.nio.ByteBuffer;

/**
 * Identifies the entries of a log up to and including an index, whatever epochs they were accepted in.
 *
 * @param checksum the {@linkplain LogEntry#updateChecksum running checksum} of those entries
 */
record LogPrefix(long index, long checksum) {
    static final LogPrefix EMPTY = new LogPrefix(0, 0);
    static final int LENGTH = 2 * Long.BYTES;

    static LogPrefix get(final ByteBuffer buffer) {
        return new LogPrefix(buffer.getLong(), buffer.getLong());
    }

    ByteBuffer put(final ByteBuffer buffer) {
        return buffer.putLong(index).putLong(checksum);
    }

    /** Returns the same entries, followed by unused indexes up to this one. A new state begins with such a gap. */
    LogPrefix skipTo(final long lastUnused) {
        return new LogPrefix(lastUnused, checksum);
    }

    /** Returns the prefix that ends with the next entry. */
    LogPrefix plus(final LogEntry entry) {
        return new LogPrefix(index + 1, entry.updateChecksum(checksum));
    }
}
