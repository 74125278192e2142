package org.gatun.client;

import org.gatun.ipc.api.CsError;

/**
 * Receives shutdown requests from the cfg service. Called inside {@link Cfg#dispatch}; may call any other method of the
 * connection.
 */
public interface CfgListener {
    /**
     * Called when a shutdown is requested. Reply with {@link Cfg#replyToShutdown}, here or later.
     *
     * @param error OK, or TIMEOUT if this client did not reply in time, which counts as a veto
     */
    void shutdownRequested(CfgShutdown kind, CsError error);
}
