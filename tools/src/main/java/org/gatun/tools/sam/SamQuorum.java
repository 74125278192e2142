package org.gatun.tools.sam;

import java.util.function.Consumer;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.Tracking;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.api.RingId;

/** Tracks the quorum state on a background thread until closed, and posts it as events. Thread-safe. */
final class SamQuorum implements AutoCloseable, QuorumListener {
    /** The quorum state of the local partition. */
    enum State {
        QUORATE,
        NOT_QUORATE,
        /** The connection to the engine was lost. */
        LOST
    }

    private static final int POLL_MS = 200;

    private final Consumer<SamInstance.Event> events;
    private volatile boolean isClosed;

    private SamQuorum(final Consumer<SamInstance.Event> events) {
        this.events = events;
    }

    /** Connects to the quorum service. The initial state is posted as the first event. */
    static SamQuorum open(final IpcEndpoint endpoint, final Consumer<SamInstance.Event> events) throws CsException {
        final SamQuorum tracker = new SamQuorum(events);
        final Quorum quorum = Quorum.open(endpoint, QuorumModel.V0, tracker);
        try {
            // Query the state explicitly, because there are no notifications without a quorum provider.
            final boolean isQuorate = quorum.isQuorate();
            final CsError error = quorum.trackStart(Tracking.CHANGES);
            if (error != CsError.OK) {
                throw new CsException("quorum tracking", error);
            }
            tracker.publish(isQuorate);
        } catch (final CsException e) {
            quorum.close();
            throw e;
        }
        Thread.ofPlatform().name("sam-quorum").daemon().start(() -> tracker.listen(quorum));
        return tracker;
    }

    private void listen(final Quorum quorum) {
        try (quorum) {
            while (!isClosed) {
                if (quorum.dispatch(Integer.MAX_VALUE, POLL_MS) < 0) {
                    events.accept(instance -> instance.quorumState(this, State.LOST));
                    return;
                }
            }
        }
    }

    @Override
    public void quorum(final boolean isQuorate, final RingId ringId, final int[] members) {
        publish(isQuorate);
    }

    private void publish(final boolean isQuorate) {
        events.accept(instance -> instance.quorumState(this, isQuorate ? State.QUORATE : State.NOT_QUORATE));
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
