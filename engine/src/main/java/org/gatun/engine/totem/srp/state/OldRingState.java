package org.gatun.engine.totem.srp.state;

import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * The saved state of the last installed ring, kept from the first commit until a new ring is installed. Every attempt
 * to form a ring starts from it. Confined to the ring thread.
 */
public final class OldRingState {
    private boolean saved;
    private int rep;
    private long seq;
    private int aru;
    private int highSeq;

    /** Saves the state of the installed ring. Does nothing if a state is already saved. */
    public void save(final int ringRep, final long ringSeq, final int myAru, final int highSeqReceived) {
        if (saved) {
            return;
        }
        saved = true;
        rep = ringRep;
        seq = ringSeq;
        aru = myAru;
        highSeq = highSeqReceived;
    }

    /** Discards the saved state once a new ring is installed. */
    public void clear() {
        saved = false;
    }

    /** Raises the highest sequence number, if necessary, after recovery has supplied the given message. */
    public void raiseHighSeq(final int messageSeq) {
        if (SequenceNumbers.less(highSeq, messageSeq)) {
            highSeq = messageSeq;
        }
    }

    /** Sets the aru: all messages up to this number have now been received. */
    public void advanceAru(final int newAru) {
        aru = newAru;
    }

    public boolean isSaved() {
        return saved;
    }

    /** Returns whether member {@code i} of a commit token comes from this same ring. */
    public boolean isOriginOf(final CommitToken token, final int i) {
        return token.comesFrom(i, rep, seq);
    }

    public int rep() {
        return rep;
    }

    public long seq() {
        return seq;
    }

    public int aru() {
        return aru;
    }

    public int highSeq() {
        return highSeq;
    }
}
