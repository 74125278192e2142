package org.gatun.engine.runtime;

import java.nio.file.Path;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.ipc.transport.IpcTransportType;

/**
 * The host of an embedded engine. It changes nothing in the application's process: logging belongs to the application,
 * and there is no black box or watchdog. Immutable.
 *
 * @param stateDirectory the state directory, or {@code null} to persist nothing across restarts
 * @param clientTransport the IPC transport offered to local clients
 * @param resolver the resolver for host names
 * @param followsPeers whether the transport can follow the peers' host names
 */
record EmbeddedHost(Path stateDirectory, IpcTransportType clientTransport, HostResolver resolver, boolean followsPeers)
        implements EngineHost {
    @Override
    public RingIdStore ringIds(final int nodeId, final Closer closer) {
        return stateDirectory == null
                ? new ClockRingIdStore()
                : closer.add(new FileRingIdStore(stateDirectory, nodeId), FileRingIdStore::close);
    }
}
