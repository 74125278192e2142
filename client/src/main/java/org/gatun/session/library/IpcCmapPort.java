package org.gatun.session.library;

import java.util.EnumSet;
import java.util.List;
import org.gatun.client.Cmap;
import org.gatun.client.CmapListener;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.session.CmapPort;

/** A {@link CmapPort} backed by a {@link Cmap} connection. */
final class IpcCmapPort implements CmapPort {
    private final IpcEnginePort engine;
    private final Cmap cmap;
    private final CmapListener listener;

    IpcCmapPort(final IpcEnginePort engine, final ClientEndpoint endpoint, final CmapListener listener)
            throws CsException {
        this.engine = engine;
        cmap = Cmap.open(endpoint, CmapMap.ICMAP);
        this.listener = listener;
    }

    @Override
    public CmapValue get(final String key) throws CsException {
        return cmap.get(key);
    }

    @Override
    public List<String> keys(final String prefix) throws CsException {
        return cmap.keys(prefix);
    }

    @Override
    public CsError set(final String key, final CmapValue value) {
        return cmap.set(key, value);
    }

    @Override
    public CsError delete(final String key) {
        return cmap.delete(key);
    }

    @Override
    public void track(final String prefix) throws CsException {
        cmap.trackPrefix(prefix, EnumSet.allOf(Cmap.Event.class), listener);
        // Add the descriptor to the epoll set only now. An untracked connection is never dispatched, so its hang-up
        // would never be handled.
        engine.watch(cmap.fd());
    }

    @Override
    public int dispatch(final int maxEvents, final int timeoutMs) {
        return cmap.dispatch(maxEvents, timeoutMs);
    }

    @Override
    public void close() {
        cmap.close();
    }
}
