package org.gatun.engine.journal;

import org.gatun.engine.totem.RingId;

/**
 * The place of a {@link JournalEntry} in time, among the rings, and in its journal. Immutable.
 *
 * @param atMs the time since the epoch, by the node's own clock
 * @param stepMs how far that clock has been stepped since the engine started
 * @param ring a new ring, or else the node's last ring that finished its synchronisation, or {@link RingId#NONE}
 * @param dropped the number of entries directly before this one that a full journal has dropped
 * @param followsGap whether the ring or its quorum may have changed without a record, directly before this entry
 */
public record Stamp(long atMs, long stepMs, RingId ring, long dropped, boolean followsGap) {
    /** Creates the stamp of an entry before which nothing is missing. */
    public Stamp(final long atMs, final long stepMs, final RingId ring) {
        this(atMs, stepMs, ring, 0, /* followsGap= */ false);
    }

    /** Returns the milliseconds since an earlier stamp of the same run, at least 0. A step of the clock does not count. */
    public long msSince(final Stamp earlier) {
        return Math.max(0, atMs - earlier.atMs - (stepMs - earlier.stepMs));
    }

    /** Returns the ring id as the log prints it, or an empty string if there is none. */
    public String ringText() {
        return JournalCodec.textOf(ring);
    }
}
