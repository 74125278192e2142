package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;

/**
 * A connection to the quorum service, which reports the local partition's members and whether it is quorate.
 *
 * <p>One thread at a time may make requests, and one thread, possibly another, may dispatch. Any thread may call
 * {@link #close}, which makes blocked calls fail with BAD_HANDLE.
 */
public final class Quorum implements AutoCloseable {
    private static final String SERVICE = "quorum";

    private final ServiceConnection connection;
    private final ServiceConnection.EventHandler handler = this::handle;
    private final QuorumListener listener;
    private boolean hasProvider;

    private Quorum(final ServiceConnection connection, final QuorumListener listener) {
        this.connection = connection;
        this.listener = listener;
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
        Objects.requireNonNull(listener);
        final Quorum quorum = new Quorum(
                ServiceConnection.open(
                        endpoint,
                        SERVICE,
                        QuorumMessages.ARGUMENT_REQUEST_LENGTH,
                        QuorumMessages.RESULT_RESPONSE_LENGTH),
                listener);
        try {
            quorum.initialise(model);
            return quorum;
        } catch (final CsException e) {
            quorum.close();
            throw e;
        }
    }

    private void initialise(final QuorumModel model) throws CsException {
        if (model == QuorumModel.V1) {
            Marshal.putLong(connection.request(), QuorumMessages.ARGUMENT, 1);
            connection.check(
                    "quorum model",
                    QuorumMessages.MODEL_GET_TYPE,
                    QuorumMessages.ARGUMENT_REQUEST_LENGTH,
                    QuorumMessages.RESULT_RESPONSE_LENGTH);
        } else {
            connection.check(
                    "quorum type",
                    QuorumMessages.GET_TYPE,
                    RequestHeader.LENGTH,
                    QuorumMessages.RESULT_RESPONSE_LENGTH);
        }
        hasProvider = Marshal.getInt(connection.response(), QuorumMessages.RESULT) != 0;
    }

    /**
     * Returns whether a quorum provider is configured. Without one, the partition is always quorate and there are no
     * notifications.
     */
    public boolean hasProvider() {
        return hasProvider;
    }

    public boolean isQuorate() throws CsException {
        connection.check(
                "quorate", QuorumMessages.GET_QUORATE, RequestHeader.LENGTH, QuorumMessages.RESULT_RESPONSE_LENGTH);
        return Marshal.getInt(connection.response(), QuorumMessages.RESULT) != 0;
    }

    /**
     * Subscribes to notifications, which {@link #dispatch} delivers.
     *
     * @return OK; EXIST if already subscribed, in which case the current state is still sent again
     */
    public CsError trackStart(final Tracking tracking) {
        Marshal.putLong(connection.request(), QuorumMessages.ARGUMENT, tracking.flags());
        return connection.call(QuorumMessages.TRACK_START, QuorumMessages.ARGUMENT_REQUEST_LENGTH);
    }

    /** Cancels the subscription. Succeeds even if there is none. */
    public CsError trackStop() {
        return connection.call(QuorumMessages.TRACK_STOP, RequestHeader.LENGTH);
    }

    /** Dispatches events to the listener in order. See {@link Cpg#dispatch} for the parameters and the result. */
    public int dispatch(final int maxEvents, final int timeoutMs) {
        return connection.dispatch(handler, maxEvents, timeoutMs);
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
            case QuorumMessages.NOTIFICATION_EVENT -> notification(event, offset, length);
            case QuorumMessages.QUORUM_EVENT -> quorum(event, offset, length);
            case QuorumMessages.NODELIST_EVENT -> nodeList(event, offset, length);
            default -> false;
        };
    }

    private boolean notification(final MemorySegment event, final long offset, final int length) {
        if (length < QuorumMessages.NOTIFICATION_LENGTH) {
            return false;
        }
        final int count = Marshal.getInt(event, offset + QuorumMessages.NOTIFICATION_COUNT);
        if (!NodeIdListDecoder.fits(count, 4, QuorumMessages.NOTIFICATION_NODES, length)) {
            return false;
        }
        listener.quorum(
                Marshal.getInt(event, offset + QuorumMessages.NOTIFICATION_QUORATE) != 0,
                new RingId(0, Marshal.getLong(event, offset + QuorumMessages.NOTIFICATION_RING_SEQ)),
                NodeIdListDecoder.read(event, offset + QuorumMessages.NOTIFICATION_NODES, count));
        return true;
    }

    private boolean quorum(final MemorySegment event, final long offset, final int length) {
        if (length < QuorumMessages.QUORUM_LENGTH) {
            return false;
        }
        final int count = Marshal.getInt(event, offset + QuorumMessages.QUORUM_COUNT);
        if (!NodeIdListDecoder.fits(count, 4, QuorumMessages.QUORUM_NODES, length)) {
            return false;
        }
        listener.quorum(
                Marshal.getInt(event, offset + QuorumMessages.QUORUM_QUORATE) != 0,
                Marshal.getRingId(event, offset + QuorumMessages.QUORUM_RING),
                NodeIdListDecoder.read(event, offset + QuorumMessages.QUORUM_NODES, count));
        return true;
    }

    private boolean nodeList(final MemorySegment event, final long offset, final int length) {
        if (length < QuorumMessages.NODELIST_LENGTH) {
            return false;
        }
        final int members = Marshal.getInt(event, offset + QuorumMessages.NODELIST_MEMBERS);
        final int joined = Marshal.getInt(event, offset + QuorumMessages.NODELIST_JOINED);
        final int left = Marshal.getInt(event, offset + QuorumMessages.NODELIST_LEFT);
        final int maxNodeIds = (length - QuorumMessages.NODELIST_NODES) / 4;
        if (members < 0
                || members > maxNodeIds
                || joined < 0
                || joined > maxNodeIds - members
                || left < 0
                || left > maxNodeIds - members - joined) {
            return false;
        }
        final long lists = offset + QuorumMessages.NODELIST_NODES;
        listener.nodeList(
                Marshal.getRingId(event, offset + QuorumMessages.NODELIST_RING),
                NodeIdListDecoder.read(event, lists, members),
                NodeIdListDecoder.read(event, lists + 4L * members, joined),
                NodeIdListDecoder.read(event, lists + 4L * (members + joined), left));
        return true;
    }

    /** Closes the connection. Idempotent. */
    @Override
    public void close() {
        connection.close();
    }
}
