package org.gatun.ipc.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.transport.DatagramSocket;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.PollFd;
import org.gatun.ipc.transport.SocketTransportControlFile;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;

/** The client side of the socket transport. Requests and responses share one datagram socket; events use another. */
final class SocketChannels implements ClientChannels {
    private final HandshakeSocket setupSocket;
    private final SocketTransportControlFile control;
    private final List<DatagramSocket> sockets = new ArrayList<>();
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

    private int eventLength = -LinuxAbi.EAGAIN;

    /** Opens the control file and sockets named in the connection response. */
    SocketChannels(final HandshakeSocket setupSocket, final MemorySegment response) throws IpcException {
        this.setupSocket = setupSocket;
        final int size = HandshakeMessages.agreedSize(response);
        final String base = HandshakeMessages.responseName(response);
        control = SocketTransportControlFile.open(HandshakeMessages.requestName(response));
        try {
            requestSocket = connect(base + "-response", base + "-request", size);
            eventSocket = connect(base + "-event", base + "-event-tx", size);
        } catch (final IpcException e) {
            sockets.forEach(DatagramSocket::close);
            control.closeAndRemove();
            throw e;
        }
        responsePoll = new PollFd(requestSocket.fd());
        eventPoll = new PollFd(eventSocket.fd());
        setupPoll = new PollFd(setupSocket.fd);
        event = Arena.ofAuto().allocate(size, 8);
        message = Arena.ofAuto().allocate(size, 8);
    }

    private DatagramSocket connect(final String name, final String peerName, final int size) throws IpcException {
        final DatagramSocket socket = DatagramSocket.open(name, peerName, /* passCredentials= */ false, size);
        sockets.add(socket);
        IpcException.check("connect @" + peerName, socket.connect());
        return socket;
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
        return rc == -LinuxAbi.ECONNREFUSED ? -LinuxAbi.ENOTCONN : rc;
    }

    @Override
    public int receiveResponse(final MemorySegment buffer, final int timeoutMs) {
        if (responsePoll.poll(LinuxAbi.POLLIN, timeoutMs) == 0) {
            return -LinuxAbi.ETIMEDOUT;
        }
        final int length = receive(requestSocket, message, SocketTransportControlFile.RESPONSES);
        if (length > buffer.byteSize()) {
            return -LinuxAbi.ENOBUFS;
        }
        MemorySegment.copy(message, 0, buffer, 0, Math.max(0, length));
        return length;
    }

    @Override
    public int peekEvent(final int timeoutMs) {
        if (eventLength >= 0) {
            return eventLength;
        }
        eventLength = receive(eventSocket, event, SocketTransportControlFile.EVENTS);
        long leftMs = timeoutMs;
        while (eventLength == -LinuxAbi.EAGAIN && leftMs != 0) {
            // A hang-up appears only on the setup socket, so check that once per second.
            final int sliceMs = leftMs < 0 ? 1000 : (int) Math.min(leftMs, 1000);
            final int bits = eventPoll.poll(LinuxAbi.POLLIN, sliceMs);
            if (bits == 0) {
                leftMs = leftMs < 0 ? leftMs : leftMs - sliceMs;
            }
            if ((bits == 0 || PollFd.isHungUp(bits)) && setupPoll.isHungUp()) {
                return -LinuxAbi.ENOTCONN;
            }
            eventLength = receive(eventSocket, event, SocketTransportControlFile.EVENTS);
        }
        return eventLength == -LinuxAbi.EAGAIN && setupPoll.isHungUp() ? -LinuxAbi.ENOTCONN : eventLength;
    }

    private int receive(final DatagramSocket socket, final MemorySegment buffer, final int channel) {
        final int length = socket.receive(buffer);
        if (length > 0) {
            control.received(channel);
        }
        return length == 0 || length == -LinuxAbi.ECONNREFUSED ? -LinuxAbi.ENOTCONN : length;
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
        eventLength = -LinuxAbi.EAGAIN;
    }

    @Override
    public int fd() {
        return eventSocket.fd();
    }

    @Override
    public int hangUpFd() {
        return setupSocket.fd;
    }

    @Override
    public boolean isPeerClosed() {
        return setupSocket.isPeerClosed();
    }

    @Override
    public void shutdown() {
        setupSocket.shutdown();
        sockets.forEach(DatagramSocket::shutdown);
    }

    @Override
    public void close(final boolean isBroken) {
        final String path = control.file().path();
        control.closeAndRemove();
        FileSyscalls.rmdir(path.substring(0, path.lastIndexOf('/')));
        sockets.forEach(DatagramSocket::close);
        setupSocket.close();
    }
}
