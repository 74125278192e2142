package org.gatun.engine.service.votequorum;

/** Callback through which a quorum provider reports the quorum state. Called on the ring thread. */
public interface QuorumCallback {
    /**
     * Reports whether the current members are quorate. Called after each synchronisation and whenever the state changes
     * in between.
     */
    void onQuorumState(boolean quorate, int[] members);
}
