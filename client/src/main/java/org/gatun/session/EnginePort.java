package org.gatun.session;

import org.gatun.client.CfgListener;
import org.gatun.client.CmapListener;
import org.gatun.client.CpgListener;
import org.gatun.client.CsException;
import org.gatun.client.QuorumListener;
import org.gatun.client.VoteQuorumInfo;

/**
 * A session's interface to the engine. The engine may stop and restart: open ports fail when it stops, and can be
 * reopened once it is back. Any thread may open ports, but only one at a time may wait.
 */
public interface EnginePort extends AutoCloseable {
    /**
     * Opens a connection for one membership in one group.
     *
     * @throws CsException like every method that opens a port: TRY_AGAIN if the engine has no ring yet, LIBRARY if it
     *     is not running, or ACCESS
     */
    GroupPort openGroup(CpgListener listener) throws CsException;

    /**
     * Opens the quorum service. The listener receives the current state and all changes. Without a quorum provider, it
     * is notified once that the cluster is quorate, with {@link org.gatun.ipc.api.RingId#NONE} as the ring.
     */
    EventSourcePort openQuorum(QuorumListener listener) throws CsException;

    /** Opens the cmap service. The listener receives changes only after {@link CmapPort#track}. */
    CmapPort openKeys(CmapListener listener) throws CsException;

    /** Opens the cfg service. The listener receives shutdown requests only after {@link CfgPort#track}. */
    CfgPort openControl(CfgListener listener) throws CsException;

    /**
     * Returns the vote counts as this node sees them.
     *
     * @throws CsException NOT_EXIST if the cluster has no quorum provider
     */
    VoteQuorumInfo votes() throws CsException;

    /** Returns whether the engine has stopped permanently, which applies only to an embedded engine. */
    default boolean isTerminated() {
        return false;
    }

    /**
     * Waits until an open port may have events, {@link #wakeup} is called, or the timeout expires. May return early,
     * but never late.
     */
    void await(int timeoutMs);

    /**
     * Makes the current {@link #await} return, or the next one if none is in progress. Thread-safe, and allowed after
     * {@link #close}.
     */
    void wakeup();

    /** Closes this port once no thread waits on it. Ports opened from it must be closed separately. */
    @Override
    void close();
}
