package org.gatun.replica.wire;

import java.nio.ByteBuffer;

/**
 * The period from one election to the next, like a Paxos ballot. Later epochs have higher numbers.
 *
 * @param id a random value that distinguishes it from all other epochs, including those of other states
 */
public record Epoch(long number, long id) {
    static final int LENGTH = 2 * Long.BYTES;
    /** The epoch of a replica that has accepted nothing yet. */
    public static final Epoch NONE = new Epoch(0, 0);

    public static Epoch get(final ByteBuffer buffer) {
        return new Epoch(buffer.getLong(), buffer.getLong());
    }

    ByteBuffer put(final ByteBuffer buffer) {
        return buffer.putLong(number).putLong(id);
    }
}
