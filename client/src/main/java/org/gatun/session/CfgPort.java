package org.gatun.session;

import org.gatun.client.CfgNodeStatus;
import org.gatun.client.CfgShutdown;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/**
 * A connection to an engine's cfg service. One thread at a time may make requests, in addition to the dispatching
 * thread. See {@link org.gatun.client.Cfg} for errors.
 */
public interface CfgPort extends EventSourcePort {
    int localNodeId() throws CsException;

    CfgNodeStatus nodeStatus(int nodeId) throws CsException;

    CsError reload();

    CsError killNode(int nodeId, String reason);

    CsError tryShutdown(CfgShutdown kind);

    /** Subscribes to shutdown requests. The engine then waits for this client's reply before shutting down. */
    void track() throws CsException;

    /** Approves or vetoes a shutdown request. */
    CsError replyToShutdown(boolean isAgreed);
}
