package org.gatun.replica;

import java.nio.ByteBuffer;

/**
 * A period with a single leader, like a Paxos ballot. Later epochs have higher numbers.
 *
 * @param nonce a random value that distinguishes epochs with the same number, which occur if several partitions may
 *     make progress
 */
record Epoch(long number, long nonce) {
    static final int LENGTH = 2 * Long.BYTES;
    /** The epoch of a replica that has accepted nothing yet. */
    static final Epoch NONE = new Epoch(0, 0);

    static Epoch get(final ByteBuffer buffer) {
        return new Epoch(buffer.getLong(), buffer.getLong());
    }

    ByteBuffer put(final ByteBuffer buffer) {
        return buffer.putLong(number).putLong(nonce);
    }
}
