package org.gatun.client;

import java.util.Objects;
import org.gatun.client.MessageReader.MalformedException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;
import org.gatun.ipc.message.RequestHeader;

/** A connection to the quorum service, which reports the local partition's members and whether it is quorate. */
public final class Quorum extends ServiceClient {

    private final QuorumListener listener;
    private final boolean hasProvider;

    private Quorum(final ClientEndpoint endpoint, final QuorumModel model, final QuorumListener listener)
            throws CsException {
        super(endpoint, "quorum", QuorumMessages.ARGUMENT_REQUEST_LENGTH, QuorumMessages.RESULT_RESPONSE_LENGTH);
        this.listener = listener;
        try {
            if (model == QuorumModel.V1) {
                putU32(QuorumMessages.ARGUMENT, 1);
                query("quorum model", QuorumMessages.MODEL_GET_TYPE, QuorumMessages.ARGUMENT_REQUEST_LENGTH);
            } else {
                query("quorum type", QuorumMessages.GET_TYPE, RequestHeader.LENGTH);
            }
            hasProvider = response.getInt(QuorumMessages.RESULT) != 0;
        } catch (final CsException e) {
            close();
            throw e;
        }
    }

    /**
     * Connects to the local engine with {@link QuorumModel#V1} notifications. See {@link #open(ClientEndpoint,
     * QuorumModel, QuorumListener)}.
     */
    public static Quorum open(final QuorumListener listener) throws CsException {
        return open(IpcEndpoint.standard(), QuorumModel.V1, listener);
    }

    /**
     * Connects to an engine.
     *
     * @throws CsException TRY_AGAIN if the engine is starting; ACCESS if permission is denied; LIBRARY or NOT_EXIST if
     *     no engine is running
     */
    public static Quorum open(final ClientEndpoint endpoint, final QuorumModel model, final QuorumListener listener)
            throws CsException {
        return new Quorum(endpoint, model, Objects.requireNonNull(listener));
    }

    /**
     * Returns whether a quorum provider is configured. Without one, the partition is always quorate and there are no
     * notifications.
     */
    public boolean hasProvider() {
        return hasProvider;
    }

    public boolean isQuorate() throws CsException {
        return query("quorate", QuorumMessages.GET_QUORATE, RequestHeader.LENGTH)
                        .getInt(QuorumMessages.RESULT)
                != 0;
    }

    /**
     * Subscribes to notifications, which {@link #dispatch} delivers.
     *
     * @return OK; EXIST if already subscribed, in which case the current state is still sent again
     */
    public CsError trackStart(final Tracking tracking) {
        Marshal.putLong(request, QuorumMessages.ARGUMENT, tracking.flags());
        return call(QuorumMessages.TRACK_START, QuorumMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /** Cancels the subscription. Succeeds even if there is none. */
    public CsError trackStop() {
        return call(QuorumMessages.TRACK_STOP, RequestHeader.LENGTH);
    }

    @Override
    void onEvent(final int id, final MessageReader event) throws MalformedException {
        switch (id) {
            case QuorumMessages.NOTIFICATION_EVENT ->
                listener.quorum(
                        event.getInt(QuorumMessages.NOTIFICATION_QUORATE) != 0,
                        new RingId(0, event.getLong(QuorumMessages.NOTIFICATION_RING_SEQ)),
                        event.getInts(
                                QuorumMessages.NOTIFICATION_NODES, event.getInt(QuorumMessages.NOTIFICATION_COUNT)));
            case QuorumMessages.QUORUM_EVENT ->
                listener.quorum(
                        event.getInt(QuorumMessages.QUORUM_QUORATE) != 0,
                        event.getRingId(QuorumMessages.QUORUM_RING),
                        event.getInts(QuorumMessages.QUORUM_NODES, event.getInt(QuorumMessages.QUORUM_COUNT)));
            case QuorumMessages.NODELIST_EVENT -> {
                final int members = event.getInt(QuorumMessages.NODELIST_MEMBERS);
                final int joined = event.getInt(QuorumMessages.NODELIST_JOINED);
                final int left = event.getInt(QuorumMessages.NODELIST_LEFT);
                listener.nodeList(
                        event.getRingId(QuorumMessages.NODELIST_RING),
                        event.getInts(QuorumMessages.NODELIST_NODES, members),
                        event.getInts(QuorumMessages.NODELIST_NODES + 4L * members, joined),
                        event.getInts(QuorumMessages.NODELIST_NODES + 4L * members + 4L * joined, left));
            }
            default -> throw event.malformed();
        }
    }
}
