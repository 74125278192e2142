package org.gatun.engine.service.cfg;

import org.gatun.engine.service.ClientSession;

/** Per-client state of the cfg service. Not thread-safe. */
final class CfgConnection {
    enum Vote {
        NONE,
        YES,
        NO
    }

    private final ClientSession session;
    private final long number;
    private Vote vote = Vote.NONE;
    private boolean tracking;
    private boolean hasRequestedShutdown;

    /**
     * Creates the cfg service's state for a new client connection.
     *
     * @param number a connection id that is never reused
     */
    CfgConnection(final ClientSession session, final long number) {
        this.session = session;
        this.number = number;
    }

    ClientSession session() {
        return session;
    }

    long number() {
        return number;
    }

    /** Returns this client's vote on the pending shutdown. */
    Vote vote() {
        return vote;
    }

    void vote(final Vote newVote) {
        vote = newVote;
    }

    /** Returns whether this client has registered to vote on shutdown requests. */
    boolean isTracking() {
        return tracking;
    }

    void tracking(final boolean isTracking) {
        tracking = isTracking;
    }

    /** Returns whether this client has ever made a shutdown request that was subject to a vote. */
    boolean hasRequestedShutdown() {
        return hasRequestedShutdown;
    }

    void markShutdownRequested() {
        hasRequestedShutdown = true;
    }
}
