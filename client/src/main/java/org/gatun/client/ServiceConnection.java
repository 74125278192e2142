package org.gatun.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.ipc.CsErrorMapper;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.natives.linux.Errno;

/**
 * An IPC connection with one request buffer and one response buffer, used by the clients of the simple services. One
 * thread at a time may make requests, and one thread, possibly another, may dispatch.
 */
final class ServiceConnection implements AutoCloseable {
    /**
     * Handles one event and returns {@code false} if it is not recognized. The bytes are valid only during the call.
     */
    interface EventHandler {
        boolean handle(MemorySegment event, long offset, int length);
    }

    private final IpcClient client;
    private final Arena arena = Arena.ofAuto();
    private final MemorySegment request;
    private final MemorySegment response;

    ServiceConnection(final IpcClient client, final int requestCapacity, final int responseCapacity) {
        this.client = client;
        request = arena.allocate(requestCapacity, 8);
        response = arena.allocate(responseCapacity, 8);
    }

    /** Connects to a service; see {@link IpcClient#connect}. The capacities are in bytes. */
    static ServiceConnection open(
            final ClientEndpoint endpoint, final String service, final int requestCapacity, final int responseCapacity)
            throws CsException {
        try {
            return new ServiceConnection(IpcClient.connect(endpoint, service), requestCapacity, responseCapacity);
        } catch (final IpcException e) {
            throw new CsException(e.error(), e);
        }
    }

    /** Returns the buffer for the next request, whose fields start at offset 16. */
    MemorySegment request() {
        return request;
    }

    /** Returns the buffer that holds the last response. */
    MemorySegment response() {
        return response;
    }

    /**
     * Sends the request with the given header and waits for the response.
     *
     * @return the engine's error code, or that of a connection failure
     */
    CsError call(final int id, final int length) {
        return call(id, length, ResponseHeader.LENGTH);
    }

    /**
     * Calls like {@link #call(int, int)}, but returns MESSAGE_ERROR for an OK response shorter than
     * {@code responseLength}.
     */
    CsError call(final int id, final int length, final int responseLength) {
        RequestHeader.put(request, 0, id, length);
        final int rc = client.call(request, length, MemorySegment.NULL, 0, 0, response);
        if (rc < 0) {
            return CsErrorMapper.ofResult(rc);
        }
        final CsError error = error(response, 0);
        return error == CsError.OK && rc < responseLength ? CsError.MESSAGE_ERROR : error;
    }

    /** Calls like {@link #call(int, int, int)}, and throws unless the result is OK. */
    void check(final String operation, final int id, final int length, final int responseLength) throws CsException {
        check(operation, call(id, length, responseLength));
    }

    static void check(final String operation, final CsError error) throws CsException {
        if (error != CsError.OK) {
            throw new CsException(operation, error);
        }
    }

    /** Returns the error in the header of a response or event. An unknown code maps to {@code LIBRARY}. */
    static CsError error(final MemorySegment message, final long offset) {
        final CsError error = CsError.of(ResponseHeader.error(message, offset));
        return error == null ? CsError.LIBRARY : error;
    }

    /** Passes pending events to the handler; see {@link Cpg#dispatch} for the parameters and the result. */
    int dispatch(final EventHandler handler, final int maxEvents, final int timeoutMs) {
        return dispatch(handler, maxEvents, timeoutMs, false);
    }

    /** Passes pending events to the handler; see {@link Cpg#poll}. */
    int poll(final EventHandler handler, final int maxEvents) {
        return dispatch(handler, maxEvents, 0, true);
    }

    private int dispatch(final EventHandler handler, final int maxEvents, final int timeoutMs, final boolean busy) {
        int handled = 0;
        while (handled < maxEvents) {
            final int length = busy ? client.pollEvent() : client.peekEvent(handled == 0 ? timeoutMs : 0);
            if (length == -Errno.EAGAIN) {
                return handled;
            }
            if (length < 0) {
                return handled > 0 ? handled : -CsErrorMapper.ofResult(length).code();
            }
            final boolean isKnown;
            try {
                isKnown = length >= ResponseHeader.LENGTH
                        && handler.handle(client.eventSegment(), client.eventOffset(), length);
            } finally {
                client.releaseEvent();
            }
            if (!isKnown) {
                return -CsError.LIBRARY.code();
            }
            handled++;
        }
        return handled;
    }

    int fd() {
        return client.fd();
    }

    /** Closes the connection. Idempotent. */
    @Override
    public void close() {
        client.close();
    }
}
