package org.gatun.engine.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.stats.StatisticsMap;

/**
 * The keys that show problems which only their own node can see. With a copy of them, the tools on any member assess that
 * node as they do the local one. The text consists of {@code key=value} pairs, URL-encoded and separated by spaces.
 * Stateless.
 */
public final class HealthReport {
    /** The statistic with {@link org.gatun.engine.totem.RingProgress#lagMs}. */
    public static final String LAG = "stats.engine.delivery_lag_ms";
    /** The statistic with the name of the obstacle and its node id, and for a recovery its two counts, separated by spaces. */
    public static final String OBSTACLE = "stats.engine.delivery_obstacle";
    /** The statistic with the longest gap between tokens that the ring has survived. */
    public static final String LONGEST_GAP = "stats.engine.longest_token_gap_ms";
    /** The statistic with the longest such gap in which the token was overdue. */
    public static final String LONGEST_STALL = "stats.engine.longest_token_stall_ms";
    /** The statistic with the time for which the gaps have been measured. */
    public static final String OBSERVED = "stats.engine.token_gaps_observed_ms";
    /** The statistic with the result of {@code QdeviceSocket.connection}. */
    public static final String ARBITER = "stats.engine.arbiter_connection";
    /** The statistic with the reason why the journal cannot be saved, or an empty string. */
    public static final String JOURNAL_FAILURE = "stats.engine.journal_failure";
    /** The statistic with the result of {@code MissedMessages.report}. */
    public static final String MISSED = "stats.engine.missed_messages";
    /** The statistic that names a client which was recently dropped for not reading its events. */
    public static final String SLOW_CLIENT = "stats.engine.dropped_client";
    /** The statistic with the version of the running engine. */
    public static final String VERSION = "stats.engine.version";
    /** The prefix of the keys that replicas write to the configuration map. */
    public static final String REPLICAS = "replica.";
    /** The statistics in a report. */
    public static final List<String> STATISTICS = List.of(
            VERSION,
            LAG,
            OBSTACLE,
            LONGEST_GAP,
            LONGEST_STALL,
            OBSERVED,
            ARBITER,
            JOURNAL_FAILURE,
            MISSED,
            SLOW_CLIENT,
            "stats.engine.crypto_change_pending",
            "stats.engine.send_failures",
            "stats.engine.rejected_sources",
            "stats.engine.pending_address_changes");

    /** Clients write the replicas' keys, so the work for them is bounded. */
    private static final int MAX_REPLICAS = 128;

    private static final int MAX_VALUE_LENGTH = 1000;

    private HealthReport() {}

    /** Returns this node's report. */
    public static String of(final StatisticsMap statistics, final ConfigMap config) {
        final Stream<String> replicas = Stream.generate(config.iterate(REPLICAS)::next)
                .takeWhile(Objects::nonNull)
                .limit(MAX_REPLICAS);
        return StatisticsMap.join(
                Stream.concat(pairs(STATISTICS.stream(), statistics::get), pairs(replicas, config::get)));
    }

    private static Stream<String> pairs(final Stream<String> keys, final Function<String, ConfigValue> values) {
        return keys.map(key -> {
                    final String text = values.apply(key).plain();
                    final String start = text.substring(0, Math.min(text.length(), MAX_VALUE_LENGTH));
                    return key + '=' + URLEncoder.encode(start, UTF_8);
                })
                .filter(pair -> !pair.endsWith("="));
    }

    /** Parses the report of another node, and skips invalid pairs. Keys with an empty value are absent. */
    public static SortedMap<String, String> parse(final String text) {
        final SortedMap<String, String> values = new TreeMap<>();
        for (final String pair : text.split(" ", -1)) {
            final int at = pair.indexOf('=');
            if (at > 0 && !pair.matches(".*%(?!\\p{XDigit}{2}).*")) {
                values.put(pair.substring(0, at), URLDecoder.decode(pair.substring(at + 1), UTF_8));
            }
        }
        return values;
    }
}
