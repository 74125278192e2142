package org.gatun.engine.journal;

/** What an entry says about a node's quorum, or about the vote of its quorum device. */
public enum VoteState {
    YES,
    NO,
    /** There is no quorum provider. */
    NONE,
    /** The entry does not say. */
    UNKNOWN;

    public boolean isKnown() {
        return this != UNKNOWN;
    }

    /** Returns whether the quorum or vote is known to be present, or not to be needed. */
    public boolean isSound() {
        return this == YES || this == NONE;
    }
}
