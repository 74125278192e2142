package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.server.ConnectedClient;

/**
 * The entry point from clients to the services. It authorizes connections, validates and dispatches requests, and sends
 * rejections. Called by the IPC server on the ring thread.
 */
public final class ClientRequestDispatcher {
    /** The client may connect. */
    public static final int ACCEPTED = 0;
    /** {@code -EAGAIN}: not ready before the first synchronisation. */
    public static final int NOT_READY = -11;
    /** {@code -EACCES}: the user is not allowed to connect. */
    public static final int DENIED = -13;
    /** {@code -ENOSYS}: the service is not loaded. */
    public static final int NO_SERVICE = -38;

    private final ServiceContext[] services;
    private final TotemGroupSender groups;
    private final ConfigMap config;
    private final Synchroniser synchroniser;
    private final FlowControl flowControl;
    private final MessageReader reader = new MessageReader();
    private final MessageWriter rejection = new MessageWriter();
    private boolean ready;
    /** The statistics of each client, looked up only on rejections and disconnects. */
    private final IdentityHashMap<ConnectedClient, ConnectionStatistics> connections = new IdentityHashMap<>();

    private final StatisticsMap statistics;
    private long connectionsMade;
    private long connectionsClosed;

    ClientRequestDispatcher(
            final ServiceContext[] services,
            final TotemGroupSender groups,
            final ConfigMap config,
            final Synchroniser synchroniser,
            final FlowControl flowControl,
            final StatisticsMap statistics) {
        this.services = services;
        this.groups = groups;
        this.config = config;
        this.synchroniser = synchroniser;
        this.flowControl = flowControl;
        this.statistics = statistics;
        statistics.add("stats.ipcs.global.active", () -> ConfigValue.ofU64(connections.size()));
        statistics.add("stats.ipcs.global.closed", () -> ConfigValue.ofU64(connectionsClosed));
        statistics.onClear("ipc", this::clearStatistics);
    }

    /**
     * Authorizes a connection by its peer credentials.
     *
     * @return {@link #ACCEPTED}, or the negative errno for the connection response
     */
    public int accept(final int serviceId, final int uid, final int gid) {
        if (!ready) {
            return NOT_READY;
        }
        if (service(serviceId) == null) {
            return NO_SERVICE;
        }
        if (uid == 0 || gid == 0 || isAllowed("uid", uid) || isAllowed("gid", gid)) {
            return ACCEPTED;
        }
        return DENIED;
    }

    /** Called when an accepted client's connection is established. */
    public void connected(final int serviceId, final ConnectedClient client) {
        final ServiceContext context = service(serviceId);
        if (context != null) {
            connections.put(client, new ConnectionStatistics(statistics, serviceId, client, ++connectionsMade));
            context.service.connected(client);
        }
    }

    /** Called when a connection closes. Ignored if it was never {@link #connected} or is already disconnected. */
    public void disconnected(final int serviceId, final ConnectedClient client) {
        final ConnectionStatistics connection = connections.remove(client);
        final ServiceContext context = service(serviceId);
        if (connection != null && context != null) {
            connection.remove();
            connectionsClosed++;
            context.service.disconnected(client);
        }
    }

    boolean isConnected(final ConnectedClient client) {
        return connections.containsKey(client);
    }

    /** Returns the open connections to the selected services. */
    Stream<ConnectedClient> clientsOf(final Predicate<Service> selected) {
        return connections.keySet().stream()
                .filter(client -> selected.test(services[connections.get(client).serviceId].service));
    }

    /** Rejects a request or dispatches it to its handler. The bytes must be a copy that the client cannot modify. */
    public void request(
            final int serviceId,
            final ConnectedClient client,
            final MemorySegment request,
            final long offset,
            final int length) {
        final ServiceContext context = service(serviceId);
        if (context == null) {
            return;
        }
        if (length < RequestHeader.LENGTH) {
            reject(null, client, CsError.INVALID_PARAM);
            return;
        }
        reader.wrap(request, offset, length);
        final ClientRequestType entry = context.requestType(reader.getInt(RequestHeader.ID));
        final int reserved = groups.reserve(length);
        try {
            flowControl.evaluate();
            if (reserved < 0 || entry == null || length < entry.minimumLength()) {
                reject(entry, client, CsError.INVALID_PARAM);
            } else if (entry.flowControlled()
                    && ((reserved == 0 && entry.hasResponse()) || synchroniser.inProgress())) {
                reject(entry, client, CsError.TRY_AGAIN);
            } else {
                // A request without a response cannot be retried, so it is queued beyond the send queue's capacity.
                if (!entry.hasResponse()) {
                    flowControl.throttleNewClients();
                }
                entry.handler().accept(client, reader);
            }
        } finally {
            // Release the reserved send queue capacity even if the handler throws, or it would be lost to all clients.
            if (reserved > 0) {
                groups.release(reserved);
            }
        }
    }

    /**
     * Treats all clients of a service as disconnected now, without waiting for the IPC server to close their
     * connections.
     */
    void disconnectAll(final int serviceId) {
        for (final Map.Entry<ConnectedClient, ConnectionStatistics> entry : List.copyOf(connections.entrySet())) {
            if (entry.getValue().serviceId == serviceId) {
                disconnected(serviceId, entry.getKey());
            }
        }
    }

    void allowConnections() {
        ready = true;
    }

    private ServiceContext service(final int serviceId) {
        return serviceId >= 0 && serviceId < services.length ? services[serviceId] : null;
    }

    /** Counts a rejected request, and responds unless its entry, which is null if unknown, has no response. */
    private void reject(final ClientRequestType entry, final ConnectedClient client, final CsError error) {
        final ConnectionStatistics connection = connections.get(client);
        if (connection != null && error == CsError.INVALID_PARAM) {
            connection.invalidRequests++;
        } else if (connection != null) {
            connection.overloads++;
        }
        if (entry == null || entry.hasResponse()) {
            rejection.replyStatus(client, 0, error);
        }
    }

    private void clearStatistics() {
        connectionsClosed = 0;
        connections.values().forEach(ConnectionStatistics::clear);
    }

    private boolean isAllowed(final String kind, final int id) {
        final String name = kind + '.' + Integer.toUnsignedString(id);
        return config.getU8("uidgid." + name, 0) == 1 || config.getU8("uidgid.config." + name, 0) == 1;
    }
}
