package org.gatun.replica.wire;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Identifies a replicated state from its initialization or recovery on.
 *
 * @param id a random value, or 0 for no state
 * @param origin the log index at which the state began
 * @param recovered the lost states that this one replaces, by id and newest first, with the greatest progress that the
 *     recovery knew of
 */
public record StateIdentity(long id, long origin, Map<Long, Progress> recovered) {
    public static final StateIdentity NONE = new StateIdentity(0, 0, Map.of());

    /** A copy that has missed more recoveries than this is refused as foreign. */
    private static final int MAX_RECOVERED = 8;

    /** Returns the identity of a state that replaces that of a survivor, which may have none. */
    public static StateIdentity after(final LogPosition survivor, final long id, final long origin) {
        final Map<Long, Progress> recovered = new LinkedHashMap<>();
        if (survivor.hasState()) {
            recovered.put(survivor.state().id, survivor.progress());
        }
        survivor.state().recovered.entrySet().stream()
                .limit(MAX_RECOVERED - 1)
                .forEach(older -> recovered.putIfAbsent(older.getKey(), older.getValue()));
        return new StateIdentity(id, origin, recovered);
    }

    /** Returns whether the application has asked for this state in place of everything that a replica holds. */
    public boolean replaces(final LogPosition position) {
        final Progress known = recovered.get(position.state().id);
        return position.state().id != id && known != null && position.progress().compareTo(known) <= 0;
    }

    static StateIdentity get(final ByteBuffer buffer) {
        return new StateIdentity(buffer.getLong(), buffer.getLong(), Progress.getAll(buffer));
    }

    int length() {
        return 2 * Long.BYTES + Progress.length(recovered);
    }

    ByteBuffer put(final ByteBuffer buffer) {
        return Progress.putAll(buffer.putLong(id).putLong(origin), recovered);
    }

    @Override
    public String toString() {
        return Long.toHexString(id);
    }
}
