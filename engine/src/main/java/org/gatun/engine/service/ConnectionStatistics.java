package org.gatun.engine.service;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.ipc.server.ConnectedClient;
import org.gatun.ipc.server.IpcConnection;

/**
 * Publishes the counters of one open client connection under {@code stats.ipcs.service<id>.<pid>.<number>.}. Not
 * thread-safe.
 */
final class ConnectionStatistics {
    final int serviceId;
    long invalidRequests;

    /** Requests that were rejected because the send queue was full or synchronisation was in progress. */
    long overloads;

    private final StatisticsMap map;
    private final ConnectedClient client;
    private final String prefix;
    private final List<String> keys = new ArrayList<>();

    /** Adds the connection's keys to the map. The number distinguishes connections of the same process. */
    ConnectionStatistics(
            final StatisticsMap map, final int serviceId, final ConnectedClient client, final long number) {
        this.map = map;
        this.serviceId = serviceId;
        this.client = client;
        this.prefix = "stats.ipcs.service" + serviceId + '.' + client.pid() + ".0x" + Long.toHexString(number) + '.';
        addFromServer("queueing", ipc -> ConfigValue.ofI32(ipc.isQueueing() ? 1 : 0));
        addFromServer("queued", ipc -> ConfigValue.ofU32(ipc.queued()));
        add("invalid_request", () -> ConfigValue.ofU64(invalidRequests));
        add("overload", () -> ConfigValue.ofU64(overloads));
        addFromServer("sent", ipc -> ConfigValue.ofU32(ipc.statistics().sent));
        addFromServer("procname", ipc -> ConfigValue.ofString(ipc.procName()));
        addFromServer("requests", ipc -> ConfigValue.ofU64(ipc.statistics().requests));
        addFromServer("responses", ipc -> ConfigValue.ofU64(ipc.statistics().responses));
        addFromServer("dispatched", ipc -> ConfigValue.ofU64(ipc.statistics().dispatched));
        addFromServer("send_retries", ipc -> ConfigValue.ofU64(ipc.statistics().sendRetries));
        addFromServer("recv_retries", ipc -> ConfigValue.ofU64(ipc.statistics().recvRetries));
        addFromServer("flow_control", ipc -> ConfigValue.ofU32(ipc.flowControl()));
        addFromServer("flow_control_count", ipc -> ConfigValue.ofU64(ipc.statistics().flowControlCount));
    }

    /** Adds a value that the IPC server keeps. A simulated client has none. */
    private void addFromServer(final String name, final Function<IpcConnection, ConfigValue> value) {
        if (client instanceof final IpcConnection connection) {
            add(name, () -> value.apply(connection));
        }
    }

    private void add(final String name, final Supplier<ConfigValue> value) {
        keys.add(prefix + name);
        map.add(keys.getLast(), value);
    }

    /** Resets the counters. */
    void clear() {
        invalidRequests = 0;
        overloads = 0;
        if (client instanceof final IpcConnection connection) {
            connection.clearStatistics();
        }
    }

    /** Removes the connection's keys after it has closed. */
    void remove() {
        keys.forEach(map::remove);
    }
}
