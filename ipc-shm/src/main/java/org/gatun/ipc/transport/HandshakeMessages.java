package org.gatun.ipc.transport;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;

/**
 * Wire format of the two connection setup messages, which are exchanged on the accepted stream socket.
 * <pre>
 *  connection request, 24 bytes
 *  offset  size  field            type  meaning
 *       0    16  header                 id -1, size 24
 *      16     4  max_msg_size     u32   longest message that the client wants to send or receive
 *      20     4  extension        u32   padding in libqb; "Gat1" offers on-demand wake-ups
 *  connection response, 12328 bytes, in one send
 *       0    24  header                 id -1, size 12328, error 0 or -errno (then the rest is zeros)
 *      20     4  extension        u32   padding of the header in libqb; "Gat1" accepts on-demand wake-ups
 *      24     4  connection_type  i32   {@link IpcTransportType#number}
 *      28     4  max_msg_size     u32   negotiated maximum message size
 *      32     8  connection       i64   the server's opaque connection handle
 *      40  4096  request          text  shm: base name of the queue; socket: path of the control file
 *    4136  4096  response         text  shm: base name of the queue; socket: base name of the sockets
 *    8232  4096  event            text  shm: base name of the queue
 * </pre>
 * Source: libqb 2.0.6, {@code lib/ipc_int.h}. Stateless and thread-safe.
 */
public final class HandshakeMessages {
    /** The message id of both the connection request and the response. */
    public static final int AUTHENTICATE = -1;
    /** The id of the request with which a client closes its connection. */
    public static final int DISCONNECT = -3;

    public static final int REQUEST_LENGTH = 24;
    public static final int RESPONSE_LENGTH = 12_328;
    private static final int MAX_MSG_SIZE = 16;
    private static final int EXTENSION = 20;
    private static final int ON_DEMAND_WAKE_UPS = 0x31746147;
    private static final int CONNECTION_TYPE = 24;
    private static final int AGREED_SIZE = 28;
    private static final int CONNECTION = 32;
    private static final int REQUEST_NAME = 40;
    private static final int RESPONSE_NAME = 4136;
    private static final int EVENT_NAME = 8232;
    private static final int NAME_CAPACITY = 4096;

    private HandshakeMessages() {}

    public static void putRequest(final MemorySegment segment, final int maxMessageSize) {
        RequestHeader.put(segment, 0, AUTHENTICATE, REQUEST_LENGTH);
        Marshal.putLong(segment, MAX_MSG_SIZE, maxMessageSize);
    }

    /** Marks a complete request as offering, or a complete response as accepting, on-demand wake-ups. */
    public static void putOnDemandWakeUps(final MemorySegment segment) {
        Marshal.putInt(segment, EXTENSION, ON_DEMAND_WAKE_UPS);
    }

    /** Returns whether a request offers, or a response accepts, on-demand wake-ups. */
    public static boolean hasOnDemandWakeUps(final MemorySegment segment) {
        return Marshal.getInt(segment, EXTENSION) == ON_DEMAND_WAKE_UPS;
    }

    public static int requestedSize(final MemorySegment segment) {
        return Marshal.getInt(segment, MAX_MSG_SIZE);
    }

    public static void putRejection(final MemorySegment segment, final int error) {
        segment.fill((byte) 0);
        ResponseHeader.putRaw(segment, 0, AUTHENTICATE, RESPONSE_LENGTH, error);
    }

    public static void putResponse(
            final MemorySegment segment,
            final IpcTransportType transport,
            final int maxMessageSize,
            final long connection,
            final String request,
            final String response,
            final String event) {
        segment.fill((byte) 0);
        ResponseHeader.putRaw(segment, 0, AUTHENTICATE, RESPONSE_LENGTH, 0);
        Marshal.putInt(segment, CONNECTION_TYPE, transport.number());
        Marshal.putInt(segment, AGREED_SIZE, maxMessageSize);
        Marshal.putLong(segment, CONNECTION, connection);
        Marshal.putText(segment, REQUEST_NAME, NAME_CAPACITY, request);
        Marshal.putText(segment, RESPONSE_NAME, NAME_CAPACITY, response);
        Marshal.putText(segment, EVENT_NAME, NAME_CAPACITY, event);
    }

    public static int connectionType(final MemorySegment segment) {
        return Marshal.getInt(segment, CONNECTION_TYPE);
    }

    public static int agreedSize(final MemorySegment segment) {
        return Marshal.getInt(segment, AGREED_SIZE);
    }

    public static String requestName(final MemorySegment segment) {
        return Marshal.getText(segment, REQUEST_NAME, NAME_CAPACITY);
    }

    public static String responseName(final MemorySegment segment) {
        return Marshal.getText(segment, RESPONSE_NAME, NAME_CAPACITY);
    }

    public static String eventName(final MemorySegment segment) {
        return Marshal.getText(segment, EVENT_NAME, NAME_CAPACITY);
    }
}
