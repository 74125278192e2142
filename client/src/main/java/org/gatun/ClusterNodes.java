package org.gatun;

import java.util.List;
import org.gatun.client.CfgShutdown;

/**
 * Node status and cluster administration: reloading the configuration, killing a node and shutting down.
 *
 * <p>All methods wait for an engine like {@link Gatun#connect} and throw a {@link GatunException} on timeout.
 * Thread-safe.
 */
public interface ClusterNodes {
    /** Returns the local node id, unsigned. */
    int self();

    /** Returns the status of all configured nodes, including the local one, as seen locally and sorted by node id. */
    List<NodeState> all();

    /**
     * Returns the status of a node as seen by the local node.
     *
     * @throws GatunException FAILED_OPERATION if there is no such node
     */
    NodeState state(int nodeId);

    /**
     * Makes all nodes reload their configuration files, and waits for the local node to finish.
     *
     * @throws GatunException INVALID_PARAM if the local file is invalid, in which case it is not applied
     */
    void reload();

    /**
     * Terminates a node's engine immediately. The other nodes see this as a node failure.
     *
     * @param reason the text for that node's log, at most 255 bytes in UTF-8
     * @throws GatunException NOT_EXIST if the node is not a member; NAME_TOO_LONG if the reason is too long
     */
    void kill(int nodeId, String reason);

    /**
     * Shuts down the local engine, whose node leaves the cluster gracefully. This application's shutdown watchers are
     * consulted too. With {@link GatunBuilder#pollByCaller}, this call polls while it waits, unless another thread is
     * polling.
     *
     * @return {@code false} if an application vetoed the shutdown; see {@link #watchShutdown}
     * @throws GatunException EXIST if another shutdown request is still waiting for replies
     * @throws IllegalStateException if called from a listener while this connection has a shutdown watcher to consult
     */
    boolean shutDown(CfgShutdown kind);

    /** Registers a watcher that is consulted before the local engine shuts down, until the watch is closed. */
    Watch watchShutdown(ShutdownWatcher watcher);
}
