package org.gatun.replica.protocol;

import org.gatun.replica.log.ReplicatedLog;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.spi.Snapshot;

/**
 * The application's choice of how to begin a new state.
 *
 * @param stateId the id that the new state will have
 * @param snapshot the state for RECOVER_FROM_SNAPSHOT, from {@link ReplicatedLog#snapshotOf}, and otherwise {@code null}
 */
record Recovery(Outcome outcome, long stateId, Snapshot snapshot) {
    void discard() {
        if (snapshot != null) {
            snapshot.close();
        }
    }
}
