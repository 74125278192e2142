package org.gatun.replica.wire;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How far a log has come. That of one directory never decreases, and the greatest of a majority has every committed
 * entry.
 *
 * @param epoch the number of the epoch that the replica has last joined
 */
public record Progress(long epoch, long index) implements Comparable<Progress> {
    @Override
    public int compareTo(final Progress other) {
        return epoch == other.epoch ? Long.compare(index, other.index) : Long.compare(epoch, other.epoch);
    }

    public static Progress max(final Progress a, final Progress b) {
        return a.compareTo(b) < 0 ? b : a;
    }

    static int length(final Map<Long, Progress> byId) {
        return Integer.BYTES + 3 * Long.BYTES * byId.size();
    }

    static Map<Long, Progress> getAll(final ByteBuffer buffer) {
        final Map<Long, Progress> byId = new LinkedHashMap<>();
        for (int i = buffer.getInt(); i > 0; i--) {
            byId.put(buffer.getLong(), new Progress(buffer.getLong(), buffer.getLong()));
        }
        return byId;
    }

    static ByteBuffer putAll(final ByteBuffer buffer, final Map<Long, Progress> byId) {
        buffer.putInt(byId.size());
        byId.forEach((id, one) -> buffer.putLong(id).putLong(one.epoch).putLong(one.index));
        return buffer;
    }
}
