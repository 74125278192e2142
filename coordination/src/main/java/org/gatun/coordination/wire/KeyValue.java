package org.gatun.coordination.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * A key as one write has left it. Immutable, so the value must not be modified.
 *
 * @param session the key of the session that owns this key, or the empty string
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
public record KeyValue(String key, long revision, String session, byte[] value, boolean isDeleted) {
    private static final int DELETED = -1;
    /** The heap that an entry takes without its key and value, approximately. */
    private static final int OVERHEAD_BYTES = 192;

    public static KeyValue of(final String key, final long revision, final String session, final byte[] value) {
        return new KeyValue(key, revision, session, value, /* isDeleted= */ false);
    }

    public static KeyValue deletion(final String key, final long revision, final String session) {
        return new KeyValue(key, revision, session, Wire.EMPTY, /* isDeleted= */ true);
    }

    /** Returns the bytes that this entry counts towards a quota. */
    public long footprint() {
        return OVERHEAD_BYTES + 2L * (key.length() + session.length()) + value.length;
    }

    public static long footprintOf(final List<KeyValue> entries) {
        long sum = 0;
        for (final KeyValue entry : entries) {
            sum += entry.footprint();
        }
        return sum;
    }

    /** Returns the value of a counter, or throws {@link NumberFormatException}. */
    public long number() {
        return Long.parseLong(new String(value, US_ASCII));
    }

    /** Returns the key and the revision, such as {@code jobs/7@42}. */
    @Override
    public String toString() {
        return key + "@" + revision + (isDeleted ? " (deleted)" : "");
    }

    public void write(final DataOutputStream out) throws IOException {
        out.writeUTF(key);
        out.writeLong(revision);
        out.writeUTF(session);
        out.writeInt(isDeleted ? DELETED : value.length);
        out.write(value);
    }

    public static KeyValue read(final DataInputStream in) throws IOException {
        final String key = in.readUTF();
        final long revision = in.readLong();
        final String session = in.readUTF();
        final int length = in.readInt();
        return length == DELETED
                ? deletion(key, revision, session)
                : KeyValue.of(key, revision, session, Wire.readBytes(in, length));
    }
}
