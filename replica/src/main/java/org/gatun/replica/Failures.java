package org.gatun.replica;

/**
 * A summary of the commands for which a state machine has thrown an exception. It is part of the replicated state.
 *
 * @param checksum the checksum of their log indexes
 */
record Failures(long count, long checksum) {
    static final Failures NONE = new Failures(0, 0);

    /** Returns the summary after one more command has failed. */
    Failures plus(final long index) {
        return new Failures(count + 1, Long.rotateLeft((checksum ^ index) * 0x9E3779B97F4A7C15L, 29));
    }
}
