package org.gatun.session.library;

import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.Tracking;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.RingId;
import org.gatun.session.EventSourcePort;

/** A connection to the quorum service that tracks changes. */
final class IpcQuorumPort implements EventSourcePort {
    private final Quorum quorum;
    private final QuorumListener listener;
    private boolean isInitialStateHandled;

    IpcQuorumPort(final ClientEndpoint endpoint, final QuorumListener listener) throws CsException {
        this.listener = listener;
        quorum = Quorum.open(endpoint, QuorumModel.V1, listener);
        isInitialStateHandled = quorum.hasProvider();
        if (isInitialStateHandled) {
            final CsError error = quorum.trackStart(Tracking.CHANGES);
            if (error != CsError.OK) {
                quorum.close();
                throw new CsException("track quorum", error);
            }
        }
    }

    int fd() {
        return quorum.fd();
    }

    @Override
    public int dispatch(final int maxEvents, final int timeoutMs) {
        if (!isInitialStateHandled) {
            isInitialStateHandled = true;
            listener.quorum(true, RingId.NONE, new int[0]);
            return 1;
        }
        return quorum.dispatch(maxEvents, timeoutMs);
    }

    @Override
    public void close() {
        quorum.close();
    }
}
