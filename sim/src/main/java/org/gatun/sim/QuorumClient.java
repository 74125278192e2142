package org.gatun.sim;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;
import org.gatun.engine.service.ClientRequestDispatcher;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;
import org.gatun.ipc.message.RequestHeader;

/** A simulated client of the quorum service that uses model 1. */
final class QuorumClient implements ClientSession {
    /** A quorum notification. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or hashed.
    record Notification(boolean quorate, RingId ring, int[] members) {}

    private final ClientRequestDispatcher dispatcher;
    private final Consumer<Notification> listener;
    private final int pid;
    private Object attachment;

    QuorumClient(final int pid, final ClientRequestDispatcher dispatcher, final Consumer<Notification> listener) {
        this.pid = pid;
        this.dispatcher = dispatcher;
        this.listener = listener;
    }

    /**
     * Connects and subscribes to quorum changes.
     *
     * @return false if the engine does not accept connections yet
     */
    boolean track() {
        if (dispatcher.accept(QuorumService.ID, 0, 0) != ClientRequestDispatcher.ACCEPTED) {
            return false;
        }
        dispatcher.connected(QuorumService.ID, this);
        sendRequest(QuorumMessages.MODEL_GET_TYPE, 1);
        sendRequest(QuorumMessages.TRACK_START, QuorumMessages.TRACK_CURRENT | QuorumMessages.TRACK_CHANGES);
        return true;
    }

    private void sendRequest(final int id, final int argument) {
        final MemorySegment request = Arena.ofAuto().allocate(QuorumMessages.ARGUMENT_REQUEST_LENGTH, 8);
        RequestHeader.put(request, 0, id, QuorumMessages.ARGUMENT_REQUEST_LENGTH);
        Marshal.putInt(request, QuorumMessages.ARGUMENT, argument);
        dispatcher.request(QuorumService.ID, this, request, 0, QuorumMessages.ARGUMENT_REQUEST_LENGTH);
    }

    @Override
    public void event(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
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

    @Override
    public int pid() {
        return pid;
    }

    @Override
    public int uid() {
        return 0;
    }

    @Override
    public int gid() {
        return 0;
    }

    @Override
    public Object attachment() {
        return attachment;
    }

    @Override
    public void attach(final Object state) {
        attachment = state;
    }

    @Override
    public void respond(final MemorySegment message, final long offset, final int length) {
        // Responses are ignored; this client only needs events.
    }

    @Override
    public void close() {
        // The engine closes connections only when it stops.
    }
}
