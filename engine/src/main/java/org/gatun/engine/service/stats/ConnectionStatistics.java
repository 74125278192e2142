package org.gatun.engine.service.stats;

import java.util.function.Function;
import org.gatun.engine.config.cmap.ConfigValue;

/**
 * Publishes the counters of one open client connection under {@code stats.ipcs.service<id>.<pid>.<number>.}. Not
 * thread-safe.
 */
public final class ConnectionStatistics {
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

    private final StatisticsMap map;
    private final String prefix;
    private final int serviceId;
    private final Function<String, ConfigValue> counters;
    private long invalidRequests;
    private long overloads;

    /**
     * Registers the connection's keys in the statistics map.
     *
     * @param number distinguishes connections of the same process
     */
    public ConnectionStatistics(
            final StatisticsMap map,
            final int serviceId,
            final int pid,
            final long number,
            final Function<String, ConfigValue> counters) {
        this.map = map;
        this.serviceId = serviceId;
        this.counters = counters;
        this.prefix = "stats.ipcs.service" + serviceId + '.' + pid + ".0x" + Long.toHexString(number) + '.';
        for (final String name : NAMES) {
            map.add(prefix + name, () -> value(name));
        }
    }

    /** Returns the id of the service that the client is connected to. */
    public int serviceId() {
        return serviceId;
    }

    /** Counts a request that was rejected as invalid. */
    public void invalidRequest() {
        invalidRequests++;
    }

    /** Counts a request that was rejected because the send queue was full or synchronisation was in progress. */
    public void overload() {
        overloads++;
    }

    /** Resets the counts of rejected requests to 0. */
    public void clear() {
        invalidRequests = 0;
        overloads = 0;
    }

    /** Removes the connection's keys after it has closed. */
    public void remove() {
        for (final String name : NAMES) {
            map.remove(prefix + name);
        }
    }

    private ConfigValue value(final String name) {
        return switch (name) {
            case "invalid_request" -> ConfigValue.ofU64(invalidRequests);
            case "overload" -> ConfigValue.ofU64(overloads);
            default -> counters.apply(name);
        };
    }
}
