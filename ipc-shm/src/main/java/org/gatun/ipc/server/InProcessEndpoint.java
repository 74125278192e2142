package org.gatun.ipc.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.client.Connector;
import org.gatun.ipc.client.InProcessChannels;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.queue.EventFdSignal;
import org.gatun.ipc.transport.HandshakeMessages;
import org.gatun.ipc.transport.InProcessConnectionState;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.ProcessSyscalls;

/**
 * Connects clients to an engine in the same process through in-memory queues. Clients have the credentials of the
 * process itself.
 *
 * <p>Any thread may connect except the server's thread, which would deadlock. All other state is confined to the
 * server's thread.
 */
public final class InProcessEndpoint implements Connector {
    private final IpcServer server;
    private final PeerCredentials self =
            new PeerCredentials(ProcessSyscalls.getpid(), ProcessSyscalls.geteuid(), ProcessSyscalls.getegid());
    private final EventFdSignal wakeUp = new EventFdSignal();
    private final long pollData;
    private final Queue<ConnectRequest> connectRequests = new ConcurrentLinkedQueue<>();
    private final List<InProcessConnection> connections = new ArrayList<>();
    private volatile boolean isClosed;

    /** A pending connection request. */
    private record ConnectRequest(String service, int maxMessageSize, CompletableFuture<ConnectResult> result) {}

    /** The result of a connection request: either a link or a negative errno. */
    private record ConnectResult(InProcessConnectionState link, int error) {}

    InProcessEndpoint(final IpcServer server) throws IpcException {
        this.server = server;
        pollData = server.polls().allocateSlot((events, nowNs) -> poll());
        final int rc = server.polls().add(wakeUp.fd(), Epoll.EPOLLIN | Epoll.EPOLLET, pollData);
        if (rc < 0) {
            wakeUp.close();
            throw new IpcException("epoll_ctl", rc);
        }
    }

    @Override
    public IpcClient connect(final String service, final int maxMessageSize) throws IpcException {
        final int size = Math.clamp(maxMessageSize, HandshakeMessages.RESPONSE_LENGTH, Handshake.MAX_MESSAGE_SIZE);
        final ConnectRequest request = new ConnectRequest(service, size, new CompletableFuture<>());
        connectRequests.add(request);
        if (isClosed && connectRequests.remove(request)) {
            throw connectFailure(service, -Errno.ECONNREFUSED);
        }
        wakeUp.signal();
        final ConnectResult result = request.result().join();
        if (result.link() == null) {
            throw connectFailure(service, result.error());
        }
        return new IpcClient(result.link(), size, new InProcessChannels(result.link()));
    }

    private static IpcException connectFailure(final String service, final int error) {
        return new IpcException("connect to service " + service + " of an engine in this process", error);
    }

    /** Returns whether the engine has stopped. */
    @Override
    public boolean isClosed() {
        return isClosed;
    }

    /** Lets the next signal of a client make a system call, and returns false if a signal is pending. */
    boolean requestWakeUp() {
        return wakeUp.arm() || !wakeUp.isSignalled();
    }

    /** Serves the clients if any has signalled, and returns whether one had. */
    boolean poll() {
        if (!wakeUp.isSignalled()) {
            return false;
        }
        wakeUp.disarm();
        for (ConnectRequest request = connectRequests.poll(); request != null; request = connectRequests.poll()) {
            try {
                request.result().complete(result(request));
            } finally {
                // If accepting the connection threw, do not leave the client blocked forever.
                request.result().complete(new ConnectResult(null, -Errno.ENOMEM));
            }
        }
        for (int i = 0; i < connections.size(); i++) {
            connections.get(i).poll();
        }
        return true;
    }

    private ConnectResult result(final ConnectRequest request) {
        final IpcService service = server.service(request.service());
        if (service == null) {
            return new ConnectResult(null, -Errno.ECONNREFUSED);
        }
        final int accepted = service.handler().accept(self.pid(), self.uid(), self.gid());
        if (accepted < 0) {
            return new ConnectResult(null, accepted);
        }
        final InProcessConnectionState link;
        try {
            link = new InProcessConnectionState(request.maxMessageSize(), wakeUp);
        } catch (final IpcException e) {
            server.listener().failed(service.name(), self.uid(), e.getMessage() + HostResourceLimits.remedy(e.errno()));
            return new ConnectResult(null, -e.errno());
        }
        final InProcessConnection connection =
                new InProcessConnection(server, service, self, request.maxMessageSize(), this, link);
        connections.add(connection);
        server.connected(connection);
        return new ConnectResult(link, 0);
    }

    void remove(final InProcessConnection connection) {
        connections.remove(connection);
    }

    /** Closes the endpoint and rejects pending requests. Must be called after the services have been closed. */
    void close() {
        isClosed = true;
        for (ConnectRequest request = connectRequests.poll(); request != null; request = connectRequests.poll()) {
            request.result().complete(new ConnectResult(null, -Errno.ECONNREFUSED));
        }
        server.polls().freeSlot(pollData);
        wakeUp.close();
    }
}
