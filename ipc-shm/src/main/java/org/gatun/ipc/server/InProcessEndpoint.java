package org.gatun.ipc.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.client.Connector;
import org.gatun.ipc.client.InProcessChannels;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.queue.EventFdSignal;
import org.gatun.ipc.transport.InProcessConnectionState;
import org.gatun.ipc.transport.PeerCredentials;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;

/**
 * Connects clients to an engine in the same process through in-memory queues. Clients have the credentials of the
 * process itself.
 *
 * <p>Any thread may connect except the server's thread, which would deadlock. All other state is confined to the
 * server's thread.
 */
public final class InProcessEndpoint implements Connector {
    final PeerCredentials self =
            new PeerCredentials(ProcessSyscalls.getpid(), ProcessSyscalls.geteuid(), ProcessSyscalls.getegid());
    final List<InProcessConnection> connections = new ArrayList<>();
    private final IpcServer server;
    private final EventFdSignal wakeUp = new EventFdSignal();
    private final long pollData;
    private final Queue<ConnectRequest> connectRequests = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    private record ConnectRequest(String service, CompletableFuture<InProcessConnectionState> result) {
        /** Fails the request with a negative errno, unless it has been completed. */
        void reject(final int error) {
            result.completeExceptionally(
                    new IpcException("connect to service " + service + " of an engine in this process", error));
        }
    }

    InProcessEndpoint(final IpcServer server) throws IpcException {
        this.server = server;
        pollData = server.polls.allocateSlot((events, nowNs) -> poll());
        final int rc = server.polls.add(wakeUp.fd(), LinuxAbi.EPOLLIN | LinuxAbi.EPOLLET, pollData);
        if (rc < 0) {
            wakeUp.close();
            throw new IpcException("epoll_ctl", rc);
        }
    }

    @Override
    public IpcClient connect(final String service) throws IpcException {
        final ConnectRequest request = new ConnectRequest(service, new CompletableFuture<>());
        connectRequests.add(request);
        if (isClosed && connectRequests.remove(request)) {
            request.reject(-LinuxAbi.ECONNREFUSED);
        }
        wakeUp.signal();
        try {
            return new IpcClient(new InProcessChannels(request.result().join()), IpcClient.DEFAULT_MESSAGE_SIZE);
        } catch (final CompletionException e) {
            throw (IpcException) e.getCause();
        }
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
                accept(request);
            } finally {
                // If accepting the connection threw, do not leave the client blocked forever.
                request.reject(-LinuxAbi.ENOMEM);
            }
        }
        for (int i = 0; i < connections.size(); i++) {
            connections.get(i).poll();
        }
        return true;
    }

    private void accept(final ConnectRequest request) {
        final IpcService service = server.service(request.service());
        final int accepted =
                service == null ? -LinuxAbi.ECONNREFUSED : service.handler.accept(self.pid(), self.uid(), self.gid());
        if (accepted < 0) {
            request.reject(accepted);
            return;
        }
        try {
            final InProcessConnectionState link = new InProcessConnectionState(IpcClient.DEFAULT_MESSAGE_SIZE, wakeUp);
            final InProcessConnection connection = new InProcessConnection(service, this, link);
            connection.acquireQuota();
            connections.add(connection);
            connection.start();
            request.result().complete(link);
        } catch (final IpcException e) {
            server.listener.failed(service.name(), self.uid(), e.getMessage() + HostResourceLimits.remedy(e.errno()));
            request.reject(-e.errno());
        }
    }

    /** Closes the endpoint and rejects pending requests. Must be called after the services have been closed. */
    void close() {
        isClosed = true;
        for (ConnectRequest request = connectRequests.poll(); request != null; request = connectRequests.poll()) {
            request.reject(-LinuxAbi.ECONNREFUSED);
        }
        server.polls.freeSlot(pollData);
        wakeUp.close();
    }
}
