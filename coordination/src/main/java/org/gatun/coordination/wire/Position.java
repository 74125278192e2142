package org.gatun.coordination.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A point in the life of a store.
 *
 * @param state the identity of the state, which is the log index of its creation or last recovery; or 0 if it is unknown
 * @param index the index of an applied command
 */
public record Position(long state, long index) {
    public static final Position UNKNOWN = new Position(0, 0);

    public boolean conflictsWith(final Position other) {
        return state != 0 && other.state != 0 && state != other.state;
    }

    public void write(final DataOutputStream out) throws IOException {
        out.writeLong(state);
        out.writeLong(index);
    }

    public static Position read(final DataInputStream in) throws IOException {
        return new Position(in.readLong(), in.readLong());
    }
}
