package org.gatun.session;

import java.lang.foreign.MemorySegment;
import org.gatun.DeliveryGuarantee;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/**
 * A single-use connection for one membership in one group. One thread at a time may make requests, in addition to the
 * dispatching thread. See {@link org.gatun.client.Cpg} for errors.
 */
public interface GroupPort extends EventSourcePort {
    /** Returns the unsigned id of the local node. */
    int localNodeId() throws CsException;

    /** Requests to join a group. The first configuration change confirms the join. */
    CsError join(String group);

    /**
     * Leaves the group, and must be followed by {@link #close}. Waits only briefly, and only once, for a hung engine.
     */
    CsError leave();

    /**
     * Multicasts a message to the group.
     *
     * @return OK, or an error; after TRY_AGAIN or INTERRUPT nothing was sent and the call can be retried
     */
    CsError multicast(DeliveryGuarantee delivery, MemorySegment message, long offset, int length);

    /** Returns whether the engine is still connected, as far as is known without a request. */
    boolean isConnected();
}
