package org.gatun.replica.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A batch in the replicated log, in which each command has an index. A new state begins with an entry that has no
 * commands and skips to its origin.
 *
 * @param previousIndex the last index of the entry before it
 * @param end the log up to and including this entry
 */
public record LogEntry(long previousIndex, LogPrefix end, Batch batch) {
    /** The approximate heap usage of an entry without its batch, in bytes. */
    private static final int OVERHEAD_BYTES = 128;

    /** Returns the approximate heap usage in bytes. */
    public long footprint() {
        return (long) OVERHEAD_BYTES + batch.length();
    }

    public static LogEntry of(final byte[] bytes) {
        final ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new LogEntry(buffer.getLong(), LogPrefix.get(buffer), Batch.get(buffer));
    }

    public byte[] toBytes() {
        final ByteBuffer buffer = ByteBuffer.allocate(Long.BYTES + LogPrefix.LENGTH + batch.length());
        return batch.put(end.put(buffer.putLong(previousIndex))).array();
    }

    public static LogEntry read(final DataInputStream in) throws IOException {
        return of(in.readNBytes(in.readInt()));
    }

    public void write(final DataOutputStream out) throws IOException {
        final byte[] bytes = toBytes();
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
