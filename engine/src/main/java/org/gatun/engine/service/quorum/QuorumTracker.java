package org.gatun.engine.service.quorum;

import org.gatun.engine.service.ClientSession;

/** Per-client state of the quorum service. */
final class QuorumTracker {
    final ClientSession session;
    int model;

    QuorumTracker(final ClientSession session) {
        this.session = session;
    }
}
