package org.gatun.session.library;

import org.gatun.client.Cfg;
import org.gatun.client.CfgListener;
import org.gatun.client.CfgNodeStatus;
import org.gatun.client.CfgShutdown;
import org.gatun.client.CsException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.session.CfgPort;

/** A {@link CfgPort} backed by a {@link Cfg} connection. */
final class IpcCfgPort implements CfgPort {
    private final IpcEnginePort engine;
    private final Cfg cfg;

    IpcCfgPort(final IpcEnginePort engine, final ClientEndpoint endpoint, final CfgListener listener)
            throws CsException {
        this.engine = engine;
        cfg = Cfg.open(endpoint, listener);
    }

    @Override
    public int localNodeId() throws CsException {
        return cfg.localNodeId();
    }

    @Override
    public CfgNodeStatus nodeStatus(final int nodeId) throws CsException {
        return cfg.nodeStatus(nodeId);
    }

    @Override
    public CsError reload() {
        return cfg.reload();
    }

    @Override
    public CsError killNode(final int nodeId, final String reason) {
        return cfg.killNode(nodeId, reason);
    }

    @Override
    public CsError tryShutdown(final CfgShutdown kind) {
        return cfg.tryShutdown(kind);
    }

    @Override
    public void track() throws CsException {
        final CsError error = cfg.trackStart();
        if (error != CsError.OK) {
            throw new CsException("track shutdowns", error);
        }
        // Add the descriptor to the epoll set only now. An untracked connection is never dispatched, so its hang-up
        // would never be handled.
        engine.watch(cfg.fd());
    }

    @Override
    public CsError replyToShutdown(final boolean isAgreed) {
        return cfg.replyToShutdown(isAgreed);
    }

    @Override
    public int dispatch(final int maxEvents, final int timeoutMs) {
        return cfg.dispatch(maxEvents, timeoutMs);
    }

    @Override
    public void close() {
        cfg.close();
    }
}
