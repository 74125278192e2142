package org.gatun.engine.service.sync;

import org.gatun.engine.totem.RingId;

/**
 * A no-op placeholder for a service that only other members have loaded, so that this node can take part in its
 * synchronisation round.
 */
record RemoteOnlyServiceSync(int id) implements SyncService {
    @Override
    public String fullName() {
        return "Unknown External Service (id = " + Integer.toUnsignedString(id) + ')';
    }

    @Override
    public void syncInit(final int[] transitional, final int[] members, final RingId ringId) {
        // A placeholder service has no state to synchronise.
    }

    @Override
    public boolean syncProcess() {
        return true;
    }

    @Override
    public void syncActivate() {
        // A placeholder service has no state to synchronise.
    }

    @Override
    public void syncAbort() {
        // A placeholder service has no state to synchronise.
    }
}
