package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.message.VoteQuorumMessages;

/**
 * A connection to the votequorum service: votes, expected votes and the quorum device (qdevice) API.
 *
 * <p>One thread at a time may make requests, and one thread, possibly another, may dispatch. Any thread may call
 * {@link #close}, which makes blocked calls fail with BAD_HANDLE. Closing does not unregister a quorum device.
 */
public final class VoteQuorum implements AutoCloseable {
    private static final String SERVICE = "votequorum";
    private static final int NAME_MAX = VoteQuorumMessages.NAME_CAPACITY - 1;

    private final ServiceConnection connection;
    private final VoteQuorumListener listener;

    private VoteQuorum(final ServiceConnection connection, final VoteQuorumListener listener) {
        this.connection = connection;
        this.listener = listener;
    }

    /** Connects to the local engine. See {@link #open(ClientEndpoint, VoteQuorumListener)}. */
    public static VoteQuorum open(final VoteQuorumListener listener) throws CsException {
        return open(IpcEndpoint.standard(), listener);
    }

    /**
     * Connects to an engine.
     *
     * @throws CsException TRY_AGAIN if the engine is starting; ACCESS if permission is denied; LIBRARY or NOT_EXIST if
     *     no engine is running or its quorum provider is not votequorum
     */
    public static VoteQuorum open(final ClientEndpoint endpoint, final VoteQuorumListener listener) throws CsException {
        Objects.requireNonNull(listener);
        return new VoteQuorum(
                ServiceConnection.open(
                        endpoint, SERVICE, VoteQuorumMessages.UPDATE_LENGTH, VoteQuorumMessages.INFO_LENGTH),
                listener);
    }

    /**
     * Returns the vote information for a node and the cluster.
     *
     * @param nodeId the node id, or 0 for the local node
     * @throws CsException NOT_EXIST if the node has never been seen
     */
    public VoteQuorumInfo info(final int nodeId) throws CsException {
        Marshal.putLong(connection.request(), VoteQuorumMessages.ARGUMENT, nodeId & 0xffff_ffffL);
        connection.check(
                "votequorum info",
                VoteQuorumMessages.GET_INFO,
                VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH,
                VoteQuorumMessages.INFO_LENGTH);
        return VoteQuorumInfo.of(connection.response());
    }

    /**
     * Sets the expected votes of the whole cluster.
     *
     * @return OK; INVALID_PARAM if the value would make a quorate partition inquorate or is below the current total
     *     votes; NO_RESOURCES
     */
    public CsError setExpectedVotes(final int votes) {
        Marshal.putLong(connection.request(), VoteQuorumMessages.ARGUMENT, votes & 0xffff_ffffL);
        return connection.call(VoteQuorumMessages.SET_EXPECTED, VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /**
     * Sets a node's votes.
     *
     * @return OK; NAME_NOT_FOUND if there is no such node; INVALID_PARAM if the resulting quorum would be out of range;
     *     NO_RESOURCES
     */
    public CsError setVotes(final int nodeId, final int votes) {
        Marshal.putInt(connection.request(), VoteQuorumMessages.ARGUMENT, votes);
        Marshal.putInt(connection.request(), VoteQuorumMessages.SET_VOTES_NODE, nodeId);
        return connection.call(VoteQuorumMessages.SET_VOTES, VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /**
     * Subscribes to notifications, which {@link #dispatch} delivers.
     *
     * @param context an opaque value passed back with each notification
     * @return OK; EXIST if already subscribed, in which case the current state is still sent again
     */
    public CsError trackStart(final Tracking tracking, final long context) {
        Marshal.putLong(connection.request(), VoteQuorumMessages.TRACK_CONTEXT, context);
        Marshal.putLong(connection.request(), VoteQuorumMessages.TRACK_FLAGS, tracking.flags());
        return connection.call(VoteQuorumMessages.TRACK_START, VoteQuorumMessages.TRACK_START_LENGTH);
    }

    /**
     * Cancels the subscription.
     *
     * @return OK; NOT_EXIST if there is none
     */
    public CsError trackStop() {
        return connection.call(VoteQuorumMessages.TRACK_STOP, RequestHeader.LENGTH);
    }

    /**
     * Registers a quorum device.
     *
     * @param name the device name, 1 to 254 bytes
     * @return OK, even if it is already registered; ACCESS if no device is configured; EXIST if a device with another
     *     name is registered; TRY_AGAIN; INVALID_PARAM if the name is empty or too long
     */
    public CsError qdeviceRegister(final String name) {
        return name(VoteQuorumMessages.QDEVICE_REGISTER, name, VoteQuorumMessages.NAME_REQUEST_LENGTH);
    }

    /**
     * Unregisters a quorum device.
     *
     * @return OK; NOT_EXIST if no device is registered; INVALID_PARAM if the name does not match
     */
    public CsError qdeviceUnregister(final String name) {
        return name(VoteQuorumMessages.QDEVICE_UNREGISTER, name, VoteQuorumMessages.NAME_REQUEST_LENGTH);
    }

    /**
     * Renames the registered quorum device.
     *
     * @return OK; NOT_EXIST if no device is registered; INVALID_PARAM if the old name does not match or a name is
     *     invalid
     */
    public CsError qdeviceUpdate(final String oldName, final String newName) {
        if (!isValidName(newName)) {
            return CsError.INVALID_PARAM;
        }
        Marshal.putText(
                connection.request(), VoteQuorumMessages.UPDATE_NEW_NAME, VoteQuorumMessages.NAME_CAPACITY, newName);
        return name(VoteQuorumMessages.QDEVICE_UPDATE, oldName, VoteQuorumMessages.UPDATE_LENGTH);
    }

    /**
     * Sends the quorum device's heartbeat and its vote for this partition. Call this more often than the configured
     * timeout, and after each {@link VoteQuorumListener#nodeList} with the new ring id.
     *
     * @return OK; ACCESS if no device is configured; NOT_EXIST if none is registered; MESSAGE_ERROR if the ring id does
     *     not match; INVALID_PARAM if the name does not match
     */
    public CsError qdevicePoll(final String name, final boolean castVote, final RingId ringId) {
        Marshal.putLong(connection.request(), VoteQuorumMessages.POLL_CAST_VOTE, castVote ? 1 : 0);
        Marshal.putRingId(connection.request(), VoteQuorumMessages.POLL_RING, ringId);
        return name(VoteQuorumMessages.QDEVICE_POLL, name, VoteQuorumMessages.POLL_LENGTH);
    }

    /**
     * Sets whether the partition that has the device's vote is always quorate. The error codes are those of
     * {@link #qdevicePoll}.
     */
    public CsError qdeviceMasterWins(final String name, final boolean isAllowed) {
        Marshal.putLong(connection.request(), VoteQuorumMessages.MASTER_WINS_ALLOW, isAllowed ? 1 : 0);
        return name(VoteQuorumMessages.QDEVICE_MASTER_WINS, name, VoteQuorumMessages.MASTER_WINS_LENGTH);
    }

    private CsError name(final int id, final String name, final int length) {
        if (!isValidName(name)) {
            return CsError.INVALID_PARAM;
        }
        Marshal.putText(connection.request(), VoteQuorumMessages.ARGUMENT, VoteQuorumMessages.NAME_CAPACITY, name);
        return connection.call(id, length);
    }

    private static boolean isValidName(final String name) {
        return !name.isEmpty() && name.getBytes(StandardCharsets.UTF_8).length <= NAME_MAX;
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
        return switch (ResponseHeader.id(event, offset)) {
            case VoteQuorumMessages.QUORUM_EVENT -> quorum(event, offset, length);
            case VoteQuorumMessages.EXPECTED_VOTES_EVENT -> expectedVotes(event, offset, length);
            case VoteQuorumMessages.NODELIST_EVENT -> nodeList(event, offset, length);
            default -> false;
        };
    }

    private boolean quorum(final MemorySegment event, final long offset, final int length) {
        if (length < VoteQuorumMessages.EVENT_QUORUM_NODES) {
            return false;
        }
        final int count = Marshal.getInt(event, offset + VoteQuorumMessages.EVENT_QUORUM_COUNT);
        if (!NodeIdListDecoder.fits(count, 8, VoteQuorumMessages.EVENT_QUORUM_NODES, length)) {
            return false;
        }
        final List<VoteQuorumListener.Node> nodes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            final long at = offset + VoteQuorumMessages.EVENT_QUORUM_NODES + 8L * i;
            nodes.add(new VoteQuorumListener.Node(Marshal.getInt(event, at), Marshal.getInt(event, at + 4)));
        }
        listener.quorum(
                Marshal.getLong(event, offset + VoteQuorumMessages.EVENT_QUORUM_CONTEXT),
                Marshal.getInt(event, offset + VoteQuorumMessages.EVENT_QUORATE) != 0,
                List.copyOf(nodes));
        return true;
    }

    private boolean expectedVotes(final MemorySegment event, final long offset, final int length) {
        if (length < VoteQuorumMessages.EVENT_EXPECTED + 4) {
            return false;
        }
        listener.expectedVotes(
                Marshal.getLong(event, offset + VoteQuorumMessages.EVENT_CONTEXT),
                Marshal.getInt(event, offset + VoteQuorumMessages.EVENT_EXPECTED));
        return true;
    }

    private boolean nodeList(final MemorySegment event, final long offset, final int length) {
        if (length < VoteQuorumMessages.EVENT_NODELIST_NODES) {
            return false;
        }
        final int count = Marshal.getInt(event, offset + VoteQuorumMessages.EVENT_NODELIST_COUNT);
        if (!NodeIdListDecoder.fits(count, 4, VoteQuorumMessages.EVENT_NODELIST_NODES, length)) {
            return false;
        }
        listener.nodeList(
                Marshal.getLong(event, offset + VoteQuorumMessages.EVENT_CONTEXT),
                Marshal.getRingId(event, offset + VoteQuorumMessages.EVENT_NODELIST_RING),
                NodeIdListDecoder.read(event, offset + VoteQuorumMessages.EVENT_NODELIST_NODES, count));
        return true;
    }

    /** Closes the connection. Idempotent. */
    @Override
    public void close() {
        connection.close();
    }
}
