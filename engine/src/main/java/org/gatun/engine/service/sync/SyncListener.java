package org.gatun.engine.service.sync;

/** Notified when service synchronisation starts and completes. Called on the service thread. */
public interface SyncListener {
    /**
     * Called on a configuration change, after which client requests must wait. May be called again before completion.
     */
    void onSyncStarted();

    /** Called when all services on all members have been synchronised. */
    void onSyncCompleted();
}
