package org.gatun.engine.service.cfg;

import org.gatun.engine.service.ClientSession;

/** Per-client state of the cfg service. Not thread-safe. */
final class CfgConnection {
    enum Vote {
        NONE,
        YES,
        NO
    }

    final ClientSession session;
    /** A connection id that is never reused. */
    final long number;
    /** This client's vote on the pending shutdown. */
    Vote vote = Vote.NONE;
    /** Whether this client has ever made a shutdown request that was subject to a vote. */
    boolean hasRequestedShutdown;

    CfgConnection(final ClientSession session, final long number) {
        this.session = session;
        this.number = number;
    }
}
