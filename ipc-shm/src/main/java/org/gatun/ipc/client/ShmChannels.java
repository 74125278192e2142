package org.gatun.ipc.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.queue.QueueLayout;
import org.gatun.ipc.queue.SharedMemoryQueue;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.PollFd;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.Sockets;
import org.gatun.natives.memory.SegmentView;

/**
 * The client side of the shared-memory transport's three queues. Events are read without a system call while any are
 * queued. Their wake-up bytes are drained from the socket in batches, at the latest when the queue is empty.
 *
 * <p>With on-demand wake-ups, each side sends a byte only if the other has requested one in the queue's header. At any
 * time, the event queue has such a request, or a byte is in the socket or about to be sent.
 */
final class ShmChannels implements ClientChannels {
    private static final int CONNECTED_REFERENCES = 2;
    private static final int WAKE_BYTES = 256;
    /**
     * The number of events after which the wake-up bytes are drained from the socket. The server's socket buffer holds
     * only about 270 one-byte messages.
     */
    private static final int DRAIN_AT = 64;

    private static final int SEND_RETRY_MS = 10;

    private final HandshakeSocket socket;
    private final boolean onDemandWakeUps;
    private final String directory;
    private final List<SharedMemoryQueue> queues = new ArrayList<>();
    private final SharedMemoryQueue requests;
    private final SharedMemoryQueue responses;
    private final SharedMemoryQueue events;
    private final Arena eventArena = Arena.ofShared();
    /** A view of the data of {@link #events} that closing invalidates, because callers may still hold it. */
    private final MemorySegment eventData;

    private final PollFd sendPoll;
    private final PollFd eventPoll;
    private final HangUpDetector sendHangUp;
    private final HangUpDetector eventHangUp;
    private final MemorySegment wakeByte = Arena.ofAuto().allocate(1);
    private final MemorySegment wakeBytes = Arena.ofAuto().allocate(WAKE_BYTES);
    private final SegmentView deadline = new SegmentView(Arena.ofAuto().allocate(LinuxAbi.SIZEOF_TIMESPEC, 8));
    private int eventLength;
    private int undrainedBytes;

    /** Opens the queues named in the connection response. */
    @SuppressWarnings("restricted")
    ShmChannels(final HandshakeSocket socket, final MemorySegment response) throws IpcException {
        this.socket = socket;
        onDemandWakeUps = HandshakeMessages.hasOnDemandWakeUps(response);
        final int size = HandshakeMessages.agreedSize(response);
        final int userBytes = QueueLayout.userBytes(onDemandWakeUps);
        final String requestBase = HandshakeMessages.requestName(response);
        try {
            requests = open(requestBase, size, userBytes, /* writer= */ true);
            responses = open(HandshakeMessages.responseName(response), size, 0, /* writer= */ false);
            events = open(
                    HandshakeMessages.eventName(response), size, onDemandWakeUps ? userBytes : 0, /* writer= */ false);
        } catch (final IpcException e) {
            queues.forEach(SharedMemoryQueue::close);
            throw e;
        }
        directory = requestBase.substring(0, requestBase.lastIndexOf('/'));
        eventData = events.data().reinterpret(eventArena, null);
        sendPoll = new PollFd(socket.fd);
        eventPoll = new PollFd(socket.fd);
        sendHangUp = new HangUpDetector(socket.fd);
        eventHangUp = new HangUpDetector(socket.fd);
    }

    private SharedMemoryQueue open(final String base, final int size, final int userBytes, final boolean writer)
            throws IpcException {
        queues.add(SharedMemoryQueue.open(base, size, userBytes, writer));
        return queues.getLast();
    }

    @Override
    public int requestProgress() {
        return requests.sharedReadPosition();
    }

    @Override
    public int flowControl() {
        return requests.refCount() == CONNECTED_REFERENCES ? requests.flowControl() : -LinuxAbi.ENOTCONN;
    }

    @Override
    public long claim(final int length) {
        final long offset = requests.claim(length);
        return offset < 0 ? checkServer((int) offset) : offset;
    }

    @Override
    public int commit(final int length) {
        requests.commit(length);
        return !onDemandWakeUps || requests.takeWakeUpRequest() ? sendWakeByte() : checkServer(0);
    }

    @Override
    public MemorySegment requestSegment() {
        return requests.data();
    }

    private int checkServer(final int result) {
        return sendHangUp.isHungUp(requests.sharedReadPosition()) ? -LinuxAbi.ENOTCONN : result;
    }

    private int sendWakeByte() {
        while (true) {
            final long sent = Sockets.send(socket.fd, wakeByte, 0, 1, LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_NOSIGNAL);
            if (sent == 1) {
                return 0;
            }
            if (sent == -LinuxAbi.EAGAIN) {
                // The request is already queued, and the server may never see it without the wake-up byte.
                sendPoll.poll(LinuxAbi.POLLOUT, SEND_RETRY_MS);
            } else if (sent != -LinuxAbi.EINTR) {
                return -LinuxAbi.ENOTCONN;
            }
        }
    }

    @Override
    public int receiveResponse(final MemorySegment buffer, final int timeoutMs) {
        return responses.read(buffer, timeoutMs, deadline);
    }

    @Override
    public boolean hasOnDemandWakeUps() {
        return onDemandWakeUps;
    }

    @Override
    public int pollEvent() {
        if (!onDemandWakeUps) {
            return peekEvent(0);
        }
        // The engine may have sent events before it hung up, so look again.
        return peek() == -LinuxAbi.EAGAIN
                        && eventHangUp.isHungUp(events.sharedReadPosition())
                        && peek() == -LinuxAbi.EAGAIN
                ? -LinuxAbi.ENOTCONN
                : eventLength;
    }

    private int peek() {
        eventLength = events.peek(0, null);
        return eventLength;
    }

    @Override
    public int peekEvent(final int timeoutMs) {
        while (peek() == -LinuxAbi.EAGAIN) {
            if (onDemandWakeUps) {
                undrainedBytes += events.requestWakeUp() ? 1 : 0;
                if (peek() != -LinuxAbi.EAGAIN) {
                    // This event may have missed the request, so one byte must keep the socket readable.
                    drain(1);
                    break;
                }
            }
            drain(0);
            if (onDemandWakeUps && timeoutMs == 0 && undrainedBytes == 0) {
                return pollEvent();
            }
            final int bits = eventPoll.poll(LinuxAbi.POLLIN, timeoutMs);
            if (peek() != -LinuxAbi.EAGAIN || bits == 0) {
                break;
            }
            if (PollFd.isHungUp(bits)) {
                return -LinuxAbi.ENOTCONN;
            }
            if (!onDemandWakeUps) {
                // A stale or surplus wake-up byte would keep the socket readable forever, so drain it.
                undrainedBytes = Math.max(1, undrainedBytes);
            }
        }
        return eventLength;
    }

    /** Reads the wake-up bytes that have arrived, except for the given number. */
    private void drain(final int kept) {
        while (undrainedBytes > kept) {
            final long count = Sockets.recv(
                    socket.fd, wakeBytes, 0, Math.min(undrainedBytes - kept, WAKE_BYTES), LinuxAbi.MSG_DONTWAIT);
            if (count <= 0) {
                return;
            }
            undrainedBytes -= (int) count;
        }
    }

    @Override
    public MemorySegment eventSegment() {
        return eventData;
    }

    @Override
    public long eventOffset() {
        return events.payloadOffset();
    }

    @Override
    public void releaseEvent() {
        events.reclaim(eventLength);
        if (!onDemandWakeUps && ++undrainedBytes >= DRAIN_AT) {
            drain(0);
        }
    }

    @Override
    public int fd() {
        return socket.fd;
    }

    @Override
    public boolean isPeerClosed() {
        return socket.isPeerClosed();
    }

    @Override
    public void shutdown() {
        socket.shutdown();
        // Post the semaphore to wake the waiting thread, which then finds no response.
        responses.putBack();
    }

    @Override
    public void close(final boolean isBroken) {
        try {
            eventArena.close();
        } catch (final IllegalStateException e) {
            // A native call is still using an event, so leave this memory mapped.
            queues.remove(events);
        }
        if (isBroken && socket.isServerDead()) {
            queues.forEach(SharedMemoryQueue::forceClose);
            FileSyscalls.rmdir(directory);
        } else {
            queues.forEach(SharedMemoryQueue::close);
        }
        socket.close();
    }
}
