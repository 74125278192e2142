package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.gatun.client.MessageReader.MalformedException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.VoteQuorumMessages;

/**
 * A connection to the votequorum service: votes, expected votes and the quorum device (qdevice) API.
 * Closing does not unregister a quorum device.
 */
public final class VoteQuorum extends ServiceClient {
    private static final int NAME_MAX = VoteQuorumMessages.NAME_CAPACITY - 1;

    private final VoteQuorumListener listener;

    private VoteQuorum(final ClientEndpoint endpoint, final VoteQuorumListener listener) throws CsException {
        super(
                endpoint,
                "votequorum",
                VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH + VoteQuorumMessages.EXTRA_INFO_MAX,
                VoteQuorumMessages.EXTRA_INFO_LENGTH + VoteQuorumMessages.EXTRA_INFO_MAX);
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
        return new VoteQuorum(endpoint, Objects.requireNonNull(listener));
    }

    /**
     * Returns the vote information for a node and the cluster.
     *
     * @param nodeId the node id, or 0 for the local node
     * @throws CsException NOT_EXIST if the node has never been seen
     */
    public VoteQuorumInfo info(final int nodeId) throws CsException {
        putU32(VoteQuorumMessages.ARGUMENT, nodeId);
        query("votequorum info", VoteQuorumMessages.GET_INFO, VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH);
        return new VoteQuorumInfo(
                response.getInt(VoteQuorumMessages.INFO_NODE),
                response.getInt(VoteQuorumMessages.INFO_STATE),
                response.getInt(VoteQuorumMessages.INFO_VOTES),
                response.getInt(VoteQuorumMessages.INFO_EXPECTED),
                response.getInt(VoteQuorumMessages.INFO_HIGHEST),
                response.getInt(VoteQuorumMessages.INFO_TOTAL),
                response.getInt(VoteQuorumMessages.INFO_QUORUM),
                response.getInt(VoteQuorumMessages.INFO_FLAGS),
                response.getInt(VoteQuorumMessages.INFO_QDEVICE_VOTES),
                response.getText(VoteQuorumMessages.INFO_QDEVICE_NAME, VoteQuorumMessages.NAME_CAPACITY));
    }

    /**
     * Sets the expected votes of the whole cluster.
     *
     * @return OK; INVALID_PARAM if the value would make a quorate partition inquorate or is below the current total
     *     votes; NO_RESOURCES
     */
    public CsError setExpectedVotes(final int votes) {
        putU32(VoteQuorumMessages.ARGUMENT, votes);
        return call(VoteQuorumMessages.SET_EXPECTED, VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /**
     * Sets a node's votes.
     *
     * @return OK; NAME_NOT_FOUND if there is no such node; INVALID_PARAM if the resulting quorum would be out of range;
     *     NO_RESOURCES
     */
    public CsError setVotes(final int nodeId, final int votes) {
        Marshal.putInt(request, VoteQuorumMessages.ARGUMENT, votes);
        Marshal.putInt(request, VoteQuorumMessages.SET_VOTES_NODE, nodeId);
        return call(VoteQuorumMessages.SET_VOTES, VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /**
     * Subscribes to notifications, which {@link #dispatch} delivers.
     *
     * @param context an opaque value passed back with each notification
     * @return OK; EXIST if already subscribed, in which case the current state is still sent again
     */
    public CsError trackStart(final Tracking tracking, final long context) {
        Marshal.putLong(request, VoteQuorumMessages.TRACK_CONTEXT, context);
        Marshal.putLong(
                request, VoteQuorumMessages.TRACK_FLAGS, tracking.flags() | VoteQuorumMessages.TRACK_EXTRA_INFO);
        return call(VoteQuorumMessages.TRACK_START, VoteQuorumMessages.TRACK_START_LENGTH);
    }

    /**
     * Cancels the subscription.
     *
     * @return OK; NOT_EXIST if there is none
     */
    public CsError trackStop() {
        return call(VoteQuorumMessages.TRACK_STOP, RequestHeader.LENGTH);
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
        Marshal.putText(request, VoteQuorumMessages.UPDATE_NEW_NAME, VoteQuorumMessages.NAME_CAPACITY, newName);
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
        Marshal.putLong(request, VoteQuorumMessages.POLL_CAST_VOTE, castVote ? 1 : 0);
        Marshal.putRingId(request, VoteQuorumMessages.POLL_RING, ringId);
        return name(VoteQuorumMessages.QDEVICE_POLL, name, VoteQuorumMessages.POLL_LENGTH);
    }

    /**
     * Sets whether the partition that has the device's vote is always quorate. The error codes are those of
     * {@link #qdevicePoll}.
     */
    public CsError qdeviceMasterWins(final String name, final boolean isAllowed) {
        Marshal.putLong(request, VoteQuorumMessages.MASTER_WINS_ALLOW, isAllowed ? 1 : 0);
        return name(VoteQuorumMessages.QDEVICE_MASTER_WINS, name, VoteQuorumMessages.MASTER_WINS_LENGTH);
    }

    /**
     * Publishes the extra information of this node's quorum device to all members. It lasts until the device is unregistered.
     *
     * @param info at most 4096 bytes; none clears the information
     * @return OK; NOT_EXIST if no device is registered; ACCESS if it cannot operate; TRY_AGAIN; INVALID_PARAM if the information is too
     *     long, or the engine is a C corosync before 3.2
     */
    public CsError qdeviceSetExtraInfo(final byte[] info) {
        if (info.length > VoteQuorumMessages.EXTRA_INFO_MAX) {
            return CsError.INVALID_PARAM;
        }
        Marshal.putInt(request, VoteQuorumMessages.ARGUMENT, info.length);
        request.asSlice(VoteQuorumMessages.SET_EXTRA_INFO_BYTES).copyFrom(MemorySegment.ofArray(info));
        return call(VoteQuorumMessages.SET_EXTRA_INFO, VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH + info.length);
    }

    /**
     * Returns the extra information of a node's quorum device, which is empty if it has none.
     *
     * @throws CsException NOT_EXIST if the node has never been seen; ACCESS if the device cannot operate
     */
    public byte[] qdeviceExtraInfo(final int nodeId) throws CsException {
        putU32(VoteQuorumMessages.ARGUMENT, nodeId);
        query("votequorum extra info", VoteQuorumMessages.GET_EXTRA_INFO, VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH);
        return response.getBytes(
                VoteQuorumMessages.EXTRA_INFO_BYTES, response.getInt(VoteQuorumMessages.EXTRA_INFO_SIZE));
    }

    private CsError name(final int id, final String name, final int length) {
        if (!isValidName(name)) {
            return CsError.INVALID_PARAM;
        }
        Marshal.putText(request, VoteQuorumMessages.ARGUMENT, VoteQuorumMessages.NAME_CAPACITY, name);
        return call(id, length);
    }

    private static boolean isValidName(final String name) {
        return !name.isEmpty() && name.getBytes(StandardCharsets.UTF_8).length <= NAME_MAX;
    }

    @Override
    void onEvent(final int id, final MessageReader event) throws MalformedException {
        switch (id) {
            case VoteQuorumMessages.QUORUM_EVENT ->
                listener.quorum(
                        event.getLong(VoteQuorumMessages.EVENT_QUORUM_CONTEXT),
                        event.getInt(VoteQuorumMessages.EVENT_QUORATE) != 0,
                        event.getList(
                                VoteQuorumMessages.EVENT_QUORUM_NODES,
                                event.getInt(VoteQuorumMessages.EVENT_QUORUM_COUNT),
                                2 * Integer.BYTES,
                                at -> new VoteQuorumListener.Node(event.getInt(at), event.getInt(at + Integer.BYTES))));
            case VoteQuorumMessages.EXPECTED_VOTES_EVENT ->
                listener.expectedVotes(
                        event.getLong(VoteQuorumMessages.EVENT_CONTEXT),
                        event.getInt(VoteQuorumMessages.EVENT_EXPECTED));
            case VoteQuorumMessages.NODELIST_EVENT ->
                listener.nodeList(
                        event.getLong(VoteQuorumMessages.EVENT_CONTEXT),
                        event.getRingId(VoteQuorumMessages.EVENT_NODELIST_RING),
                        event.getInts(
                                VoteQuorumMessages.EVENT_NODELIST_NODES,
                                event.getInt(VoteQuorumMessages.EVENT_NODELIST_COUNT)));
            case VoteQuorumMessages.EXTRA_INFO_EVENT ->
                listener.qdeviceExtraInfo(
                        event.getLong(VoteQuorumMessages.EVENT_CONTEXT),
                        event.getInt(VoteQuorumMessages.EVENT_EXTRA_INFO_NODE),
                        event.getBytes(
                                VoteQuorumMessages.EVENT_EXTRA_INFO_BYTES,
                                event.getInt(VoteQuorumMessages.EVENT_EXTRA_INFO_SIZE)));
            default -> throw event.malformed();
        }
    }
}
