package org.gatun.ipc.server;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.queue.QueueSemaphore;
import org.gatun.ipc.transport.InProcessConnectionState;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;

/** The server side of an in-process connection. */
final class InProcessConnection extends IpcConnection {
    private final InProcessEndpoint endpoint;
    private final InProcessConnectionState link;

    InProcessConnection(
            final IpcService service, final InProcessEndpoint endpoint, final InProcessConnectionState link) {
        super(service, IpcTransportType.IN_PROCESS, endpoint.self, IpcClient.DEFAULT_MESSAGE_SIZE);
        this.endpoint = endpoint;
        this.link = link;
    }

    /** Checks for requests or a disconnect, after any in-process client has signalled the server. */
    void poll() {
        if (link.hasClientLeft) {
            onHangUp();
        } else if (hasPendingRequests()) {
            serveNow();
        }
    }

    @Override
    boolean serveRequest() {
        final int length = link.requests.peek(0, null);
        if (length < 0) {
            return false;
        }
        try {
            dispatch(link.requests.data(), link.requests.payloadOffset(), length);
        } finally {
            link.requests.reclaim(length);
        }
        return true;
    }

    @Override
    boolean hasPendingEvents() {
        return link.events.available() != 0;
    }

    @Override
    boolean hasPendingRequests() {
        return link.requests.available() != 0;
    }

    @Override
    int sendResponse(final MemorySegment message, final long offset, final int length) {
        final int rc = link.responses.write(message, offset, length, null, 0, 0);
        if (rc == 0) {
            QueueSemaphore.post(link.semaphore, 0);
        }
        return rc;
    }

    @Override
    int sendEvent(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (headLength + bodyLength > maxMessageSize) {
            return -LinuxAbi.EMSGSIZE;
        }
        final int rc = link.events.write(head, headOffset, headLength, body, bodyOffset, bodyLength);
        if (rc == 0) {
            link.eventSignal.signal();
        }
        return rc;
    }

    @Override
    void publishFlowControl(final int value) {
        link.flowControl = value;
    }

    @Override
    void hangUp() {
        link.hasServerLeft = true;
        link.wakeClient();
    }

    @Override
    void release() {
        endpoint.connections.remove(this);
        link.release();
    }
}
