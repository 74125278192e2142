package org.gatun.engine.totem;

/** Persists ring sequence numbers so that a node never reuses one from an earlier incarnation. Not thread-safe. */
public interface RingIdStore {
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
