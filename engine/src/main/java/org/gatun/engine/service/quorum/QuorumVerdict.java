package org.gatun.engine.service.quorum;

/** Callback through which a quorum provider reports the quorum state. Called on the service thread. */
public interface QuorumVerdict {
    /**
     * Reports whether the current members are quorate. Called after each synchronisation and whenever the state changes
     * in between.
     */
    void onVerdict(boolean quorate, int[] members);
}
