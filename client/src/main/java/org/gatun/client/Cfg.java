package org.gatun.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.gatun.client.MessageReader.MalformedException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;

/**
 * A connection to the cfg service: link and node status, node addresses, configuration reload and shutdown.
 * Closing it approves an unanswered shutdown request.
 */
public final class Cfg extends ServiceClient {
    private static final int REASON_MAX = 255;
    private static final int IPV4_LENGTH = 4;

    private final CfgListener listener;

    private Cfg(final ClientEndpoint endpoint, final CfgListener listener) throws CsException {
        super(endpoint, "cfg", CfgMessages.KILL_LENGTH, CfgMessages.RING_STATUS_RESPONSE_LENGTH);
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
        return new Cfg(endpoint, Objects.requireNonNull(listener));
    }

    /** Returns the local node's links. */
    public List<CfgLink> links() throws CsException {
        final int count = query("ring status", CfgMessages.RING_STATUS_GET, RequestHeader.LENGTH)
                .getInt(CfgMessages.RING_COUNT);
        final List<String> names = texts(CfgMessages.RING_NAMES, count, CfgMessages.RING_NAME_CAPACITY);
        final List<String> states = texts(CfgMessages.RING_STATES, count, CfgMessages.RING_STATE_CAPACITY);
        return IntStream.range(0, count)
                .mapToObj(i -> new CfgLink(names.get(i), states.get(i)))
                .toList();
    }

    private List<String> texts(final int offset, final int count, final int capacity) throws CsException {
        return response.getList(offset, count, capacity, at -> response.getText(at, capacity));
    }

    /** Returns the local node id, unsigned. */
    public int localNodeId() throws CsException {
        return query("local node id", CfgMessages.LOCAL_GET, RequestHeader.LENGTH)
                .getInt(CfgMessages.LOCAL_GET_NODE_ID);
    }

    /**
     * Returns the status of a node as seen by the local node.
     *
     * @throws CsException FAILED_OPERATION if the transport does not know the node
     */
    public CfgNodeStatus nodeStatus(final int nodeId) throws CsException {
        putU32(CfgMessages.ARGUMENT, nodeId);
        putU32(CfgMessages.NODE_STATUS_VERSION, CfgMessages.NODE_STATUS_V1);
        query("node status", CfgMessages.NODE_STATUS_GET, CfgMessages.NODE_STATUS_LENGTH);
        return new CfgNodeStatus(
                response.getInt(CfgMessages.STATUS_NODE_ID),
                response.getU8(CfgMessages.STATUS_REACHABLE) != 0,
                response.getU8(CfgMessages.STATUS_REMOTE) != 0,
                response.getU8(CfgMessages.STATUS_EXTERNAL) != 0,
                response.getU8(CfgMessages.STATUS_ONWIRE_MIN),
                response.getU8(CfgMessages.STATUS_ONWIRE_MAX),
                response.getU8(CfgMessages.STATUS_ONWIRE_VERSION),
                response.getList(CfgMessages.STATUS_LINKS, CfgMessages.LINKS_MAX, CfgMessages.LINK_LENGTH, this::link));
    }

    private CfgNodeStatus.Link link(final long at) throws MalformedException {
        return new CfgNodeStatus.Link(
                response.getU8(at + CfgMessages.LINK_ENABLED) != 0,
                response.getU8(at + CfgMessages.LINK_CONNECTED) != 0,
                response.getU8(at + CfgMessages.LINK_DYNAMICALLY_CONNECTED) != 0,
                response.getInt(at + CfgMessages.LINK_MTU),
                response.getText(at + CfgMessages.LINK_SOURCE, CfgMessages.LINK_ADDRESS_CAPACITY),
                response.getText(at + CfgMessages.LINK_DESTINATION, CfgMessages.LINK_ADDRESS_CAPACITY));
    }

    /**
     * Returns a node's addresses in link order.
     *
     * @param nodeId the node id, or 0 for the local node
     * @throws CsException NOT_EXIST if there is no such node
     */
    public List<InetAddress> nodeAddresses(final int nodeId) throws CsException {
        putU32(CfgMessages.ARGUMENT, nodeId);
        query("node addresses", CfgMessages.GET_NODE_ADDRESSES, CfgMessages.ARGUMENT_REQUEST_LENGTH);
        final int count = response.getInt(CfgMessages.ADDRESS_COUNT);
        return response.getList(CfgMessages.ADDRESSES, count, CfgMessages.ADDRESS_LENGTH, this::address);
    }

    private InetAddress address(final long at) throws MalformedException {
        final boolean isIpv6 = response.getInt(CfgMessages.ADDRESS_FAMILY) == CfgMessages.FAMILY_INET6;
        try {
            return InetAddress.getByAddress(response.getBytes(at, isIpv6 ? CfgMessages.ADDRESS_LENGTH : IPV4_LENGTH));
        } catch (final UnknownHostException e) {
            throw new AssertionError("both lengths are valid", e);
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
        putU32(CfgMessages.ARGUMENT, nodeId);
        Marshal.putU16(request, CfgMessages.KILL_REASON_LENGTH, text.length + 1);
        Marshal.putText(request, CfgMessages.KILL_REASON, CfgMessages.KILL_LENGTH - CfgMessages.KILL_REASON, reason);
        return call(CfgMessages.KILL_NODE, CfgMessages.KILL_LENGTH);
    }

    /**
     * Requests a shutdown of the local engine and waits for the tracking clients to reply.
     *
     * @return OK if the engine is shutting down; BUSY if a client vetoed or did not reply in time; EXIST if a shutdown
     *     is already pending; TRY_AGAIN
     */
    public CsError tryShutdown(final CfgShutdown kind) {
        putU32(CfgMessages.ARGUMENT, kind.flags());
        return call(CfgMessages.TRY_SHUTDOWN, CfgMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /**
     * Replies to {@link CfgListener#shutdownRequested}.
     *
     * @return OK; ACCESS if no shutdown is pending
     */
    public CsError replyToShutdown(final boolean isAgreed) {
        putU32(CfgMessages.ARGUMENT, isAgreed ? 1 : 0);
        return call(CfgMessages.REPLY_TO_SHUTDOWN, CfgMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /**
     * Makes every node in the ring reload its configuration file, and waits for the local node.
     *
     * @return OK; INVALID_PARAM if the local file is invalid
     */
    public CsError reload() {
        return call(CfgMessages.RELOAD, RequestHeader.LENGTH);
    }

    /** Makes the local engine reopen its log files. */
    public CsError reopenLogFiles() {
        return call(CfgMessages.REOPEN_LOG_FILES, RequestHeader.LENGTH);
    }

    /** Subscribes to shutdown requests. The engine then waits for this client's reply before shutting down. */
    public CsError trackStart() {
        putU32(CfgMessages.ARGUMENT, 0);
        return call(CfgMessages.TRACK_START, CfgMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /** Cancels the subscription to shutdown requests. Succeeds even if there is none. */
    public CsError trackStop() {
        return call(CfgMessages.TRACK_STOP, RequestHeader.LENGTH);
    }

    @Override
    void onEvent(final int id, final MessageReader event) throws MalformedException {
        if (id != CfgMessages.TEST_SHUTDOWN_EVENT) {
            throw event.malformed();
        }
        listener.shutdownRequested(
                CfgShutdown.of(event.getInt(CfgMessages.TEST_SHUTDOWN_FLAGS)),
                error(event.segment(), event.locate(0, CfgMessages.TEST_SHUTDOWN_LENGTH)));
    }
}
