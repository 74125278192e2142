package org.gatun.sim.cluster;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import org.gatun.engine.service.ClientRequestDispatcher;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.server.ConnectedClient;

/** The connection of a simulated client, which runs as root, to one service. Not thread-safe. */
abstract class SimConnection implements ConnectedClient {
    /** The process of the group members, which share a quorum connection. */
    static final int APPLICATION_PID = 100;
    /** The process of all other connections. It is never late. */
    static final int TOOLS_PID = 99;

    final SimHost host;

    private final int serviceId;
    private final int pid;
    private Object attachment;
    private int lastError;
    private boolean isClosed;

    SimConnection(final SimHost host, final int serviceId, final int pid) {
        this.pid = pid;
        this.host = host;
        this.serviceId = serviceId;
    }

    /** Returns a new request with its header. */
    static MemorySegment request(final int id, final int length) {
        final MemorySegment request = Arena.ofAuto().allocate(length, Long.BYTES);
        RequestHeader.put(request, 0, id, length);
        return request;
    }

    /** Reads an array of an event, given the offsets of its length and of its first element. */
    static IntStream ints(final MemorySegment event, final long countOffset, final long offset) {
        return IntStream.range(0, Marshal.getInt(event, countOffset))
                .map(i -> Marshal.getInt(event, offset + (long) i * Integer.BYTES));
    }

    /** Connects to the service, and returns false if the engine does not accept connections yet. */
    final boolean connect() {
        if (host.clients.dispatcher.accept(serviceId, 0, 0) != ClientRequestDispatcher.ACCEPTED) {
            return false;
        }
        host.clients.dispatcher.connected(serviceId, this);
        return true;
    }

    final void disconnect() {
        host.clients.dispatcher.disconnected(serviceId, this);
    }

    /** Sends a request, and returns true if the engine has confirmed it at once. */
    final boolean send(final MemorySegment request) {
        lastError = 0;
        host.clients.dispatcher.request(serviceId, this, request, 0, (int) request.byteSize());
        return lastError == CsError.OK.code();
    }

    /** Called with each response and its error code. */
    void onResponse(final int error, final MemorySegment response) {
        // By default, the result of send() is enough.
    }

    /** Called with each event. The body is empty unless the event delivers a message. */
    void onEvent(final MemorySegment event, final MemorySegment body) {
        throw new AssertionError("unexpected event: id=" + Marshal.getInt(event, 0));
    }

    @Override
    public final void respond(final MemorySegment message, final long offset, final int length) {
        lastError = ResponseHeader.error(message, offset);
        onResponse(lastError, message.asSlice(offset, length));
    }

    @Override
    public final void event(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (isClosed) {
            return;
        }
        host.clients.onEvent();
        onEvent(head.asSlice(headOffset), bodyLength == 0 ? MemorySegment.NULL : body.asSlice(bodyOffset, bodyLength));
    }

    @Override
    public final boolean hasUnreadEvents() {
        return pid() == APPLICATION_PID && !isClosed && host.clients.hasUnreadEvents(serviceId);
    }

    @Override
    public final int pid() {
        return pid;
    }

    @Override
    public final int uid() {
        return 0;
    }

    @Override
    public final int gid() {
        return 0;
    }

    @Override
    public final Object attachment() {
        return attachment;
    }

    @Override
    public final void attach(final Object state) {
        attachment = state;
    }

    @Override
    public final void close() {
        // The engine closes other connections only when it stops.
        if (pid == APPLICATION_PID) {
            isClosed = true;
            host.clients.onApplicationDisconnected();
        }
    }
}
