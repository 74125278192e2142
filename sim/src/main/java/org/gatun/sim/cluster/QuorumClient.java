package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;

/** A simulated client of the quorum service that uses model 1. */
final class QuorumClient extends SimSession {
    private static final int PID = 99;

    /** A quorum notification. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or hashed.
    record Notification(boolean quorate, RingId ring, int[] members) {}

    private final Consumer<Notification> listener;

    QuorumClient(final SimClients server, final Consumer<Notification> listener) {
        super(server, QuorumService.ID, PID);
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
        send(request, request.byteSize());
    }

    @Override
    void onEvent(
            final MemorySegment head,
            final long headOffset,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (Marshal.getInt(head, headOffset) == QuorumMessages.QUORUM_EVENT) {
            final int[] members = new int[Marshal.getInt(head, headOffset + QuorumMessages.QUORUM_COUNT)];
            for (int i = 0; i < members.length; i++) {
                members[i] = Marshal.getInt(head, headOffset + QuorumMessages.QUORUM_NODES + 4L * i);
            }
            final RingId ring = new RingId(
                    Marshal.getInt(head, headOffset + QuorumMessages.QUORUM_RING),
                    head.get(ValueLayout.JAVA_LONG_UNALIGNED, headOffset + QuorumMessages.QUORUM_RING + 8));
            listener.accept(new Notification(
                    Marshal.getInt(head, headOffset + QuorumMessages.QUORUM_QUORATE) != 0, ring, members));
        }
    }
}
