package org.gatun.engine.totem.srp.membership;

/** Starts ORF token circulation on a ring that the membership protocol has committed. Confined to the ring thread. */
public interface OrfTokenSource {
    /** Resets the token state for a new ring. */
    void beginRing();

    /** Creates and sends the first token of a new ring. Called on the representative. */
    void originate(long nowNs);
}
