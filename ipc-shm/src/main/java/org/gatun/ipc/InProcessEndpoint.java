package org.gatun.ipc;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.Processes;

/**
 * Connects clients to an engine in the same process through in-memory queues. Clients have the credentials of the
 * process itself.
 *
 * <p>Any thread may connect except the server's thread, which would deadlock. All other state is confined to the
 * server's thread.
 */
public final class InProcessEndpoint implements ClientEndpoint {
    private final IpcServer server;
    private final Peer self = new Peer(Processes.getpid(), Processes.geteuid(), Processes.getegid());
    private final Bell bell = new Bell();
    private final long pollData;
    private final Queue<Caller> callers = new ConcurrentLinkedQueue<>();
    private final ConnectionList<InProcessConnection> connections = new ConnectionList<>();
    private volatile boolean isClosed;

    /** A pending connection request. */
    private record Caller(String service, int maxMessageSize, CompletableFuture<Answer> answer) {
    }

    /** The result of a connection request: either a link or a negative errno. */
    private record Answer(InProcessLink link, int error) {
    }

    InProcessEndpoint(final IpcServer server) throws IpcException {
        this.server = server;
        pollData = server.polls().enter(this::ready);
        final int rc = server.polls().add(bell.fd(), Epoll.EPOLLIN | Epoll.EPOLLET, pollData);
        if (rc < 0) {
            bell.close();
            throw new IpcException("epoll_ctl", rc);
        }
    }

    @Override
    public IpcClient connect(final String service, final int maxMessageSize) throws IpcException {
        final int size = Math.clamp(maxMessageSize, SetupMessages.RESPONSE_LENGTH, Handshake.MAX_MESSAGE_SIZE);
        final Caller caller = new Caller(service, size, new CompletableFuture<>());
        callers.add(caller);
        if (isClosed && callers.remove(caller)) {
            throw refusal(service, -Errno.ECONNREFUSED);
        }
        bell.ring();
        final Answer answer = caller.answer().join();
        if (answer.link() == null) {
            throw refusal(service, answer.error());
        }
        return new IpcClient(answer.link(), size, new InProcessChannels(answer.link()));
    }

    private static IpcException refusal(final String service, final int error) {
        return new IpcException("connect to service " + service + " of an engine in this process", error);
    }

    /** Returns whether the engine has stopped. */
    @Override
    public boolean isClosed() {
        return isClosed;
    }

    private void ready(final int events, final long nowNs) {
        bell.answer();
        for (Caller caller = callers.poll(); caller != null; caller = callers.poll()) {
            try {
                caller.answer().complete(answer(caller));
            } finally {
                // If the call above threw, do not leave the client blocked forever.
                caller.answer().complete(new Answer(null, -Errno.ENOMEM));
            }
        }
        for (int i = 0; i < connections.size(); i++) {
            connections.get(i).look();
        }
    }

    private Answer answer(final Caller caller) {
        final IpcService service = server.service(caller.service());
        if (service == null) {
            return new Answer(null, -Errno.ECONNREFUSED);
        }
        final int accepted = service.handler().accept(self.pid(), self.uid(), self.gid());
        if (accepted < 0) {
            return new Answer(null, accepted);
        }
        final InProcessLink link;
        try {
            link = new InProcessLink(caller.maxMessageSize(), bell);
        } catch (final IpcException e) {
            server.reports().failed(service.name(), self.uid(), e.getMessage() + HostLimits.remedy(e.errno()));
            return new Answer(null, -e.errno());
        }
        final InProcessConnection connection =
            new InProcessConnection(server, service, self, caller.maxMessageSize(), this, link);
        connections.add(connection);
        server.connected(connection);
        return new Answer(link, 0);
    }

    void remove(final InProcessConnection connection) {
        connections.remove(connection);
    }

    /** Closes the endpoint and rejects pending requests. Must be called after the services have been closed. */
    void close() {
        isClosed = true;
        for (Caller caller = callers.poll(); caller != null; caller = callers.poll()) {
            caller.answer().complete(new Answer(null, -Errno.ECONNREFUSED));
        }
        server.polls().leave(pollData);
        bell.close();
    }
}
