package org.gatun.session.library;

import java.lang.foreign.MemorySegment;
import org.gatun.DeliveryGuarantee;
import org.gatun.client.Cpg;
import org.gatun.client.CpgListener;
import org.gatun.client.CsException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.session.GroupPort;

/** A {@link GroupPort} backed by a {@link Cpg} connection. */
final class IpcGroupPort implements GroupPort {
    private final IpcEnginePort port;
    private final Cpg cpg;

    IpcGroupPort(final IpcEnginePort port, final ClientEndpoint endpoint, final CpgListener listener)
            throws CsException {
        this.port = port;
        cpg = Cpg.open(endpoint, listener, true);
    }

    int fd() {
        return cpg.fd();
    }

    @Override
    public int localNodeId() throws CsException {
        return cpg.localNodeId();
    }

    @Override
    public CsError join(final String group) {
        return cpg.join(group);
    }

    @Override
    public CsError leave() {
        cpg.shortenTimeout(port.leaveTimeoutMs());
        final CsError error = cpg.leave();
        port.setResponsive(cpg.isConnected());
        return error;
    }

    @Override
    public CsError multicast(
            final DeliveryGuarantee delivery, final MemorySegment message, final long offset, final int length) {
        return delivery == DeliveryGuarantee.SAFE
                ? cpg.multicastSafe(message, offset, length)
                : cpg.multicast(message, offset, length);
    }

    @Override
    public int dispatch(final int maxEvents, final int timeoutMs) {
        return onDispatched(cpg.dispatch(maxEvents, timeoutMs));
    }

    @Override
    public int poll(final int maxEvents) {
        return onDispatched(cpg.poll(maxEvents));
    }

    private int onDispatched(final int events) {
        if (events > 0) {
            port.setResponsive(true);
        }
        return events;
    }

    @Override
    public boolean isConnected() {
        return cpg.isConnected();
    }

    @Override
    public void close() {
        cpg.close();
    }
}
