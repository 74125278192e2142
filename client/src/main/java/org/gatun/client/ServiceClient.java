package org.gatun.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.gatun.client.MessageReader.MalformedException;
import org.gatun.ipc.CsErrorMapper;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.CmapMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.natives.abi.LinuxAbi;

/**
 * A connection to one service of an engine.
 *
 * <p>One thread at a time may make requests, and one thread, possibly another, may dispatch. Any thread may call
 * {@link #close}, which makes blocked calls fail with BAD_HANDLE.
 */
public abstract sealed class ServiceClient implements AutoCloseable permits Cfg, Cmap, Cpg, Quorum, VoteQuorum {
    final IpcClient client;
    /** The buffer for the next request, whose fields start at offset 16. */
    final MemorySegment request;
    /** The last response. */
    final MessageReader response = new MessageReader();

    final MemorySegment responseBuffer;
    private final MessageReader event = new MessageReader();
    private Runnable responseListener = () -> {};

    /** Connects to a service; see {@link IpcClient#connect}. The capacities are in bytes. */
    ServiceClient(
            final ClientEndpoint endpoint, final String service, final int requestCapacity, final int responseCapacity)
            throws CsException {
        request = Arena.ofAuto().allocate(requestCapacity, 8);
        responseBuffer = Arena.ofAuto().allocate(responseCapacity, 8);
        try {
            client = IpcClient.connect(endpoint, service);
        } catch (final IpcException e) {
            throw new CsException(e.error(), e);
        }
    }

    /** Writes a u32 and the padding after it into the request. */
    final void putU32(final long offset, final int value) {
        Marshal.putLong(request, offset, Integer.toUnsignedLong(value));
    }

    /** Sends the request with the given header, and returns the engine's error code or that of a connection failure. */
    final CsError call(final int id, final int length) {
        RequestHeader.put(request, 0, id, length);
        return result(exchange(length, MemorySegment.NULL, 0, 0));
    }

    /** Sends the request with the given header, and makes the answer the {@link #response} if it is OK. */
    final MessageReader query(final String operation, final int id, final int length) throws CsException {
        RequestHeader.put(request, 0, id, length);
        final int rc = exchange(length, MemorySegment.NULL, 0, 0);
        check(operation, result(rc));
        return response.wrap(operation, responseBuffer, 0, rc);
    }

    /** Sends the request with its header as written, followed by a body; see {@link IpcClient#call}. */
    final int exchange(final int length, final MemorySegment body, final long offset, final int bodyLength) {
        final int rc = client.call(request, length, body, offset, bodyLength, responseBuffer);
        if (rc >= 0) {
            responseListener.run();
        }
        return rc;
    }

    /**
     * Sets what the requesting thread runs after each response. A call such as {@link Cmap#keys} makes many requests,
     * so another thread needs this to tell a slow engine from a hung one.
     */
    public final void setResponseListener(final Runnable listener) {
        responseListener = Objects.requireNonNull(listener);
    }

    /** Returns the error code of an {@link #exchange}. */
    final CsError result(final int rc) {
        return rc < 0 ? CsErrorMapper.ofResult(rc) : error(responseBuffer, 0);
    }

    static void check(final String operation, final CsError error) throws CsException {
        if (error != CsError.OK) {
            throw new CsException(operation, error);
        }
    }

    /** Returns the error in the header of a response or event. An unknown code maps to {@code LIBRARY}. */
    static CsError error(final MemorySegment message, final long offset) {
        return Objects.requireNonNullElse(CsError.of(ResponseHeader.error(message, offset)), CsError.LIBRARY);
    }

    /**
     * Runs the iteration whose handle is in the {@link #response}, and decodes each further response. The cpg and cmap
     * services place handles at the same offsets.
     */
    final <T> List<T> iterate(final int nextId, final int finaliseId, final MessageReader.Decoder<T> decoder)
            throws CsException {
        Marshal.putLong(request, CmapMessages.HANDLE, response.getLong(CmapMessages.RESPONSE_HANDLE));
        final List<T> entries = new ArrayList<>();
        try {
            while (true) {
                query("iteration", nextId, CmapMessages.HANDLE_REQUEST_LENGTH);
                entries.add(decoder.decode(0));
            }
        } catch (final CsException e) {
            call(finaliseId, CmapMessages.HANDLE_REQUEST_LENGTH);
            if (e.error() != CsError.NO_SECTIONS) {
                throw e;
            }
            return List.copyOf(entries);
        }
    }

    /** Passes an event to the listener. The bytes are valid only during the call. */
    abstract void onEvent(int id, MessageReader message) throws MalformedException;

    /**
     * Dispatches events to the listener in order.
     *
     * @param maxEvents the maximum number of events, or {@link Integer#MAX_VALUE} for all pending events
     * @param timeoutMs how long to wait for the first event: 0 does not wait, and -1 waits for as long as the engine
     *     runs
     * @return the number of events, 0 on timeout, or a negated error code. A lost connection is reported as -2
     *     (LIBRARY) after the last received event
     */
    public final int dispatch(final int maxEvents, final int timeoutMs) {
        return dispatchEvents(maxEvents, timeoutMs, /* isBusyPolling= */ false);
    }

    final int dispatchEvents(final int maxEvents, final int timeoutMs, final boolean isBusyPolling) {
        int handled = 0;
        while (handled < maxEvents) {
            final int length = isBusyPolling ? client.pollEvent() : client.peekEvent(handled == 0 ? timeoutMs : 0);
            if (length < 0) {
                return handled > 0 || length == -LinuxAbi.EAGAIN
                        ? handled
                        : -CsErrorMapper.ofResult(length).code();
            }
            try {
                event.wrap("event", client.eventSegment(), client.eventOffset(), length);
                onEvent(ResponseHeader.id(event.segment(), event.locate(0, ResponseHeader.LENGTH)), event);
            } catch (final MalformedException e) {
                return -CsError.LIBRARY.code();
            } finally {
                client.releaseEvent();
            }
            handled++;
        }
        return handled;
    }

    /**
     * Returns a file descriptor for the application's event loop. It is readable when there are events to
     * {@link #dispatch} or the connection is lost.
     */
    public final int fd() {
        return client.fd();
    }

    /**
     * Returns a second file descriptor for the event loop, or -1 if none is needed. With {@code qb_ipc_type: socket}, only this
     * one becomes readable when the connection is lost.
     */
    public final int hangUpFd() {
        return client.hangUpFd();
    }

    /** Closes the connection and cancels its subscriptions. Idempotent. */
    @Override
    public void close() {
        client.close();
    }
}
