package org.gatun.engine.totem;

/** Persists ring sequence numbers so that a node never reuses one from an earlier incarnation. Not thread-safe. */
public interface RingIdStore {
    /**
     * The highest sequence number with which a node may start or join. It leaves room for 2^54 rings, and covers any
     * ASCII text, which C corosync reads from a damaged file without complaint.
     */
    long SEQUENCE_MAX = Long.MAX_VALUE - (1L << 56);

    /**
     * Returns the highest sequence number that an earlier incarnation may have used, or 0 if there is none or it is
     * unknown.
     */
    long load();

    /**
     * Records that a ring uses the given sequence number. Does not block: any write happens in the background.
     *
     * @return true if the next incarnation would start above this number even if the engine crashed now
     */
    boolean reserve(long sequence);
}
