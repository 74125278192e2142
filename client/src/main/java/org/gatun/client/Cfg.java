package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;

/**
 * A connection to the cfg service: link and node status, node addresses, configuration reload and shutdown.
 *
 * <p>One thread at a time may make requests, and one thread, possibly another, may dispatch. Any thread may call
 * {@link #close}, which makes blocked calls fail with BAD_HANDLE.
 */
public final class Cfg implements AutoCloseable {
    private static final String SERVICE = "cfg";
    private static final int REASON_MAX = 255;
    private static final int IPV4_LENGTH = 4;

    private final ServiceConnection connection;
    private final CfgListener listener;

    private Cfg(final ServiceConnection connection, final CfgListener listener) {
        this.connection = connection;
        this.listener = listener;
    }

    /** Connects to the local engine without a listener. See {@link #open(ClientEndpoint, CfgListener)}. */
    public static Cfg open() throws CsException {
        return open(IpcEndpoint.standard(), (kind, error) -> {});
    }

    /**
     * Connects to an engine.
     *
     * @throws CsException TRY_AGAIN if the engine is starting; ACCESS if permission is denied; LIBRARY or NOT_EXIST if
     *     no engine is running
     */
    public static Cfg open(final ClientEndpoint endpoint, final CfgListener listener) throws CsException {
        Objects.requireNonNull(listener);
        return new Cfg(
                ServiceConnection.open(
                        endpoint, SERVICE, CfgMessages.KILL_LENGTH, CfgMessages.RING_STATUS_RESPONSE_LENGTH),
                listener);
    }

    private void argument(final int value) {
        Marshal.putLong(connection.request(), CfgMessages.ARGUMENT, value & 0xffff_ffffL);
    }

    /** Returns the local node's links. */
    public List<CfgLink> links() throws CsException {
        connection.check(
                "ring status",
                CfgMessages.RING_STATUS_GET,
                RequestHeader.LENGTH,
                CfgMessages.RING_STATUS_RESPONSE_LENGTH);
        final MemorySegment response = connection.response();
        final int count = Marshal.getInt(response, CfgMessages.RING_COUNT);
        if (count < 0 || count > CfgMessages.RINGS_MAX) {
            throw new CsException("ring status", CsError.MESSAGE_ERROR);
        }
        final List<CfgLink> links = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            links.add(new CfgLink(
                    Marshal.getText(
                            response,
                            CfgMessages.RING_NAMES + (long) i * CfgMessages.RING_NAME_CAPACITY,
                            CfgMessages.RING_NAME_CAPACITY),
                    Marshal.getText(
                            response,
                            CfgMessages.RING_STATES + (long) i * CfgMessages.RING_STATE_CAPACITY,
                            CfgMessages.RING_STATE_CAPACITY)));
        }
        return List.copyOf(links);
    }

    /** Returns the local node id, unsigned. */
    public int localNodeId() throws CsException {
        connection.check(
                "local node id", CfgMessages.LOCAL_GET, RequestHeader.LENGTH, CfgMessages.LOCAL_GET_RESPONSE_LENGTH);
        return Marshal.getInt(connection.response(), CfgMessages.LOCAL_GET_NODE_ID);
    }

    /**
     * Returns the status of a node as seen by the local node.
     *
     * @throws CsException FAILED_OPERATION if the transport does not know the node
     */
    public CfgNodeStatus nodeStatus(final int nodeId) throws CsException {
        argument(nodeId);
        Marshal.putLong(connection.request(), CfgMessages.NODE_STATUS_VERSION, CfgMessages.NODE_STATUS_V1);
        connection.check(
                "node status",
                CfgMessages.NODE_STATUS_GET,
                CfgMessages.NODE_STATUS_LENGTH,
                CfgMessages.NODE_STATUS_RESPONSE_LENGTH);
        return CfgNodeStatus.of(connection.response());
    }

    /**
     * Returns a node's addresses in link order.
     *
     * @param nodeId the node id, or 0 for the local node
     * @throws CsException NOT_EXIST if there is no such node
     */
    public List<InetAddress> nodeAddresses(final int nodeId) throws CsException {
        argument(nodeId);
        connection.check(
                "node addresses",
                CfgMessages.GET_NODE_ADDRESSES,
                CfgMessages.ARGUMENT_REQUEST_LENGTH,
                CfgMessages.ADDRESSES);
        final MemorySegment response = connection.response();
        final int count = Marshal.getInt(response, CfgMessages.ADDRESS_COUNT);
        final int length = ResponseHeader.size(response, 0);
        if (length > response.byteSize()
                || !NodeIdListDecoder.fits(count, CfgMessages.ADDRESS_LENGTH, CfgMessages.ADDRESSES, length)) {
            throw new CsException("node addresses", CsError.MESSAGE_ERROR);
        }
        final boolean isIpv6 = Marshal.getInt(response, CfgMessages.ADDRESS_FAMILY) == CfgMessages.FAMILY_INET6;
        final List<InetAddress> addresses = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            final long at = CfgMessages.ADDRESSES + (long) i * CfgMessages.ADDRESS_LENGTH;
            addresses.add(address(response.asSlice(at, isIpv6 ? CfgMessages.ADDRESS_LENGTH : IPV4_LENGTH)
                    .toArray(ValueLayout.JAVA_BYTE)));
        }
        return List.copyOf(addresses);
    }

    private static InetAddress address(final byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (final UnknownHostException e) {
            throw new AssertionError("address length=" + bytes.length, e);
        }
    }

    /**
     * Terminates a member's engine immediately, without a graceful leave.
     *
     * @param reason the text for that node's log, at most 255 bytes
     * @return OK; NOT_EXIST if there is no such member; NAME_TOO_LONG if the reason is too long
     */
    public CsError killNode(final int nodeId, final String reason) {
        final byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        if (text.length > REASON_MAX) {
            return CsError.NAME_TOO_LONG;
        }
        argument(nodeId);
        final MemorySegment request = connection.request();
        Marshal.clear(
                request, CfgMessages.KILL_REASON_LENGTH, CfgMessages.KILL_LENGTH - CfgMessages.KILL_REASON_LENGTH);
        Marshal.putU16(request, CfgMessages.KILL_REASON_LENGTH, text.length + 1);
        MemorySegment.copy(text, 0, request, ValueLayout.JAVA_BYTE, CfgMessages.KILL_REASON, text.length);
        return connection.call(CfgMessages.KILL_NODE, CfgMessages.KILL_LENGTH);
    }

    /**
     * Requests a shutdown of the local engine and waits for the tracking clients to reply.
     *
     * @return OK if the engine is shutting down; BUSY if a client vetoed or did not reply in time; EXIST if a shutdown
     *     is already pending; TRY_AGAIN
     */
    public CsError tryShutdown(final CfgShutdown kind) {
        argument(kind.flags());
        return connection.call(CfgMessages.TRY_SHUTDOWN, CfgMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /**
     * Replies to {@link CfgListener#shutdownRequested}.
     *
     * @return OK; ACCESS if no shutdown is pending
     */
    public CsError replyToShutdown(final boolean isAgreed) {
        argument(isAgreed ? 1 : 0);
        return connection.call(CfgMessages.REPLY_TO_SHUTDOWN, CfgMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /**
     * Makes every node in the ring reload its configuration file, and waits for the local node.
     *
     * @return OK; INVALID_PARAM if the local file is invalid
     */
    public CsError reload() {
        return connection.call(CfgMessages.RELOAD, RequestHeader.LENGTH);
    }

    /** Makes the local engine reopen its log files. */
    public CsError reopenLogFiles() {
        return connection.call(CfgMessages.REOPEN_LOG_FILES, RequestHeader.LENGTH);
    }

    /** Subscribes to shutdown requests. The engine then waits for this client's reply before shutting down. */
    public CsError trackStart() {
        argument(0);
        return connection.call(CfgMessages.TRACK_START, CfgMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /** Cancels the subscription to shutdown requests. Succeeds even if there is none. */
    public CsError trackStop() {
        return connection.call(CfgMessages.TRACK_STOP, RequestHeader.LENGTH);
    }

    /** Dispatches events to the listener in order. See {@link Cpg#dispatch} for the parameters and the result. */
    public int dispatch(final int maxEvents, final int timeoutMs) {
        return connection.dispatch(this::handle, maxEvents, timeoutMs);
    }

    /**
     * Returns a file descriptor for the application's event loop. It is readable when there are events to
     * {@link #dispatch} or the connection is lost.
     */
    public int fd() {
        return connection.fd();
    }

    private boolean handle(final MemorySegment event, final long offset, final int length) {
        if (ResponseHeader.id(event, offset) != CfgMessages.TEST_SHUTDOWN_EVENT
                || length < CfgMessages.TEST_SHUTDOWN_LENGTH) {
            return false;
        }
        listener.shutdownRequested(
                CfgShutdown.of(Marshal.getInt(event, offset + CfgMessages.TEST_SHUTDOWN_FLAGS)),
                ServiceConnection.error(event, offset));
        return true;
    }

    /** Closes the connection. An unanswered shutdown request counts as approved. Idempotent. */
    @Override
    public void close() {
        connection.close();
    }
}
