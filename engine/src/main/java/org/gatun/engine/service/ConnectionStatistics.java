package org.gatun.engine.service;

import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.stats.StatisticsMap;

/**
 * Publishes the counters of one open client connection under {@code stats.ipcs.service<id>.<pid>.<number>.}. Not
 * thread-safe.
 */
final class ConnectionStatistics {
    private static final String[] NAMES = {
        "queueing",
        "queued",
        "invalid_request",
        "overload",
        "sent",
        "procname",
        "requests",
        "responses",
        "dispatched",
        "send_retries",
        "recv_retries",
        "flow_control",
        "flow_control_count"
    };

    final int serviceId;
    long invalidRequests;
    /** Requests that were rejected because the send queue was full or synchronisation was in progress. */
    long overloads;

    private final StatisticsMap map;
    private final String prefix;

    /** Adds the connection's keys to the map. The number distinguishes connections of the same process. */
    ConnectionStatistics(final StatisticsMap map, final int serviceId, final ClientSession session, final long number) {
        this.map = map;
        this.serviceId = serviceId;
        this.prefix = "stats.ipcs.service" + serviceId + '.' + session.pid() + ".0x" + Long.toHexString(number) + '.';
        for (final String name : NAMES) {
            map.add(prefix + name, () -> switch (name) {
                case "invalid_request" -> ConfigValue.ofU64(invalidRequests);
                case "overload" -> ConfigValue.ofU64(overloads);
                default -> session.statistic(name);
            });
        }
    }

    /** Removes the connection's keys after it has closed. */
    void remove() {
        for (final String name : NAMES) {
            map.remove(prefix + name);
        }
    }
}
