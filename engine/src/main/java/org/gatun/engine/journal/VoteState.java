package org.gatun.engine.journal;

/** What an entry says about a node's quorum, or about the vote of its quorum device. */
public enum VoteState {
    YES,
    NO,
    /** There is no quorum provider. */
    NONE,
    /** The entry does not have the field. */
    UNKNOWN
}
