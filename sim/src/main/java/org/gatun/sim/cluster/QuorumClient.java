package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.gatun.engine.service.RingIdCodec;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;

/** A simulated client of the quorum service that uses model 1. */
final class QuorumClient extends SimConnection {

    /** A quorum notification, with the members in ascending order. */
    record Notification(boolean quorate, RingId ring, List<Integer> members) {}

    private final Consumer<Notification> listener;

    QuorumClient(final SimHost host, final int pid, final Consumer<Notification> listener) {
        super(host, QuorumService.ID, pid);
        this.listener = listener;
    }

    /**
     * Connects and subscribes to quorum changes.
     *
     * @return false if the engine does not accept connections yet
     */
    boolean track() {
        if (!connect()) {
            return false;
        }
        sendRequest(QuorumMessages.MODEL_GET_TYPE, 1);
        sendRequest(QuorumMessages.TRACK_START, QuorumMessages.TRACK_CURRENT | QuorumMessages.TRACK_CHANGES);
        return true;
    }

    private void sendRequest(final int id, final int argument) {
        final MemorySegment request = request(id, QuorumMessages.ARGUMENT_REQUEST_LENGTH);
        Marshal.putInt(request, QuorumMessages.ARGUMENT, argument);
        send(request);
    }

    @Override
    void onEvent(final MemorySegment event, final MemorySegment body) {
        if (Marshal.getInt(event, 0) == QuorumMessages.QUORUM_EVENT) {
            final IntStream members = ints(event, QuorumMessages.QUORUM_COUNT, QuorumMessages.QUORUM_NODES);
            listener.accept(new Notification(
                    Marshal.getInt(event, QuorumMessages.QUORUM_QUORATE) != 0,
                    RingIdCodec.read(event, QuorumMessages.QUORUM_RING),
                    members.sorted().boxed().toList()));
        }
    }
}
