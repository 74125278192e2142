package org.gatun.engine.totem.srp;

/**
 * The saved state of the last installed ring, kept from the first commit until a new ring is installed. Every attempt
 * to form a ring starts from it. Confined to the ring thread.
 */
final class OldRingState {
    private boolean saved;
    private int rep;
    private long seq;
    private int aru;
    private int highSeq;

    /** Saves the state of the installed ring. Does nothing if a state is already saved. */
    void save(final int ringRep, final long ringSeq, final int myAru, final int highSeqReceived) {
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
    void clear() {
        saved = false;
    }

    /** Raises the highest sequence number, if necessary, after recovery has supplied the given message. */
    void raiseHighSeq(final int messageSeq) {
        if (SequenceNumbers.less(highSeq, messageSeq)) {
            highSeq = messageSeq;
        }
    }

    /** Sets the aru: all messages up to this number have now been received. */
    void advanceAru(final int newAru) {
        aru = newAru;
    }

    boolean isSaved() {
        return saved;
    }

    boolean is(final int ringRep, final long ringSeq) {
        return ringRep == rep && ringSeq == seq;
    }

    /** Returns whether member {@code i} of a commit token comes from this same ring. */
    boolean isOriginOf(final CommitToken token, final int i) {
        return token.comesFrom(i, rep, seq);
    }

    int rep() {
        return rep;
    }

    long seq() {
        return seq;
    }

    int aru() {
        return aru;
    }

    int highSeq() {
        return highSeq;
    }
}
