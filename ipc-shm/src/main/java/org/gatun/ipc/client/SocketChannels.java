package org.gatun.ipc.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.transport.DatagramSocket;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.PollFd;
import org.gatun.ipc.transport.SocketTransportControlFile;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;

/** The client side of the socket transport. Requests and responses share one datagram socket; events use another. */
final class SocketChannels implements ClientChannels {
    private final SocketTransportControlFile control;
    private final DatagramSocket requestSocket;
    private final DatagramSocket eventSocket;
    private final PollFd responsePoll;
    private final PollFd eventPoll;
    private final PollFd setupPoll;
    private final MemorySegment event;
    /**
     * Staging buffer for requests and responses. The caller's segment may be on the heap, or be freed during the system
     * call.
     */
    private final MemorySegment message;

    private int eventLength = -Errno.EAGAIN;

    private SocketChannels(
            final int setupSocket,
            final int maxMessageSize,
            final SocketTransportControlFile control,
            final DatagramSocket requestSocket,
            final DatagramSocket eventSocket) {
        this.control = control;
        this.requestSocket = requestSocket;
        this.eventSocket = eventSocket;
        responsePoll = new PollFd(requestSocket.fd());
        eventPoll = new PollFd(eventSocket.fd());
        setupPoll = new PollFd(setupSocket);
        event = Arena.ofAuto().allocate(maxMessageSize, 8);
        message = Arena.ofAuto().allocate(maxMessageSize, 8);
    }

    /** Opens the control file and sockets named in the connection response. */
    static SocketChannels open(final int setupSocket, final MemorySegment response) throws IpcException {
        final int size = HandshakeMessages.agreedSize(response);
        final String base = HandshakeMessages.responseName(response);
        final SocketTransportControlFile control =
                SocketTransportControlFile.open(HandshakeMessages.requestName(response));
        DatagramSocket requestSocket = null;
        DatagramSocket eventSocket = null;
        try {
            requestSocket = DatagramSocket.open(base + "-response", base + "-request", false, size);
            connect(requestSocket, base + "-request");
            eventSocket = DatagramSocket.open(base + "-event", base + "-event-tx", false, size);
            connect(eventSocket, base + "-event-tx");
            return new SocketChannels(setupSocket, size, control, requestSocket, eventSocket);
        } catch (final IpcException e) {
            if (requestSocket != null) {
                requestSocket.close();
            }
            if (eventSocket != null) {
                eventSocket.close();
            }
            control.closeAndRemove();
            throw e;
        }
    }

    private static void connect(final DatagramSocket socket, final String name) throws IpcException {
        IpcException.check("connect @" + name, socket.connect());
    }

    @Override
    public int requestProgress() {
        return control.pending(SocketTransportControlFile.REQUESTS);
    }

    @Override
    public int flowControl() {
        return control.flowControl();
    }

    @Override
    public int send(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        MemorySegment.copy(head, headOffset, message, 0, headLength);
        if (bodyLength > 0) {
            MemorySegment.copy(body, bodyOffset, message, headLength, bodyLength);
        }
        return commit(headLength + bodyLength);
    }

    @Override
    public long claim(final int length) {
        return 0;
    }

    @Override
    public MemorySegment requestSegment() {
        return message;
    }

    @Override
    public int commit(final int length) {
        final int rc = requestSocket.send(message, 0, length, null, 0, 0);
        if (rc == 0) {
            control.sent(SocketTransportControlFile.REQUESTS);
        }
        return rc == -Errno.ECONNREFUSED ? -Errno.ENOTCONN : rc;
    }

    @Override
    public int receiveResponse(final MemorySegment buffer, final long offset, final int capacity, final int timeoutMs) {
        if (responsePoll.poll(FileSyscalls.POLLIN, timeoutMs) == 0) {
            return -Errno.ETIMEDOUT;
        }
        final int length = requestSocket.receive(message);
        if (length == 0 || length == -Errno.ECONNREFUSED) {
            return -Errno.ENOTCONN;
        }
        if (length > 0) {
            control.received(SocketTransportControlFile.RESPONSES);
        }
        if (length > capacity) {
            return -Errno.ENOBUFS;
        }
        MemorySegment.copy(message, 0, buffer, offset, Math.max(0, length));
        return length;
    }

    @Override
    public int peekEvent(final int timeoutMs) {
        if (eventLength >= 0) {
            return eventLength;
        }
        eventLength = receiveEvent();
        long leftMs = timeoutMs;
        while (eventLength == -Errno.EAGAIN && leftMs != 0) {
            // A hang-up appears only on the setup socket, so check that once per second.
            final int sliceMs = leftMs < 0 ? 1000 : (int) Math.min(leftMs, 1000);
            final int bits = eventPoll.poll(FileSyscalls.POLLIN, sliceMs);
            if (bits == 0) {
                leftMs = leftMs < 0 ? leftMs : leftMs - sliceMs;
            }
            if ((bits == 0 || PollFd.isHungUp(bits)) && setupPoll.isHungUp()) {
                return -Errno.ENOTCONN;
            }
            eventLength = receiveEvent();
        }
        return eventLength == -Errno.EAGAIN && setupPoll.isHungUp() ? -Errno.ENOTCONN : eventLength;
    }

    private int receiveEvent() {
        final int length = eventSocket.receive(event);
        if (length > 0) {
            control.received(SocketTransportControlFile.EVENTS);
        }
        return length == 0 || length == -Errno.ECONNREFUSED ? -Errno.ENOTCONN : length;
    }

    @Override
    public MemorySegment eventSegment() {
        return event;
    }

    @Override
    public long eventOffset() {
        return 0;
    }

    @Override
    public void releaseEvent() {
        eventLength = -Errno.EAGAIN;
    }

    @Override
    public int fd() {
        return eventSocket.fd();
    }

    @Override
    public void interrupt() {
        requestSocket.shutdown();
        eventSocket.shutdown();
    }

    @Override
    public void close(final boolean serverDied) {
        final String path = control.path();
        control.closeAndRemove();
        FileSyscalls.rmdir(path.substring(0, path.lastIndexOf('/')));
        requestSocket.close();
        eventSocket.close();
    }
}
