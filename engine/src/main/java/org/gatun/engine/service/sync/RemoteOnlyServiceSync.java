package org.gatun.engine.service.sync;

/**
 * A no-op placeholder for a service that only other members have loaded, so that this node can take part in its
 * synchronisation round.
 */
record RemoteOnlyServiceSync(int id) implements SyncService {
    @Override
    public String fullName() {
        return "Unknown External Service (id = " + Integer.toUnsignedString(id) + ')';
    }
}
