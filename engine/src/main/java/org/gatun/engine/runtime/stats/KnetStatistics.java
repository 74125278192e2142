package org.gatun.engine.runtime.stats;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.runtime.loop.Agent;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.transport.KnetLink;
import org.gatun.engine.transport.KnetLinkStatusSource;

/**
 * Publishes knet's statistics under {@code stats.knet.}: the totals, and those of each link while it exists. Confined
 * to the service thread.
 */
public final class KnetStatistics implements Agent {
    private static final String PREFIX = "stats.knet.";
    private static final List<String> HANDLE = List.of(
            "tx_uncompressed_packets",
            "tx_compressed_packets",
            "tx_compressed_original_bytes",
            "tx_compressed_size_bytes",
            "tx_compress_time_min",
            "tx_compress_time_max",
            "tx_compress_time_ave",
            "rx_compressed_packets",
            "rx_compressed_original_bytes",
            "rx_compressed_size_bytes",
            "rx_compress_time_min",
            "rx_compress_time_max",
            "rx_compress_time_ave",
            "tx_crypt_time_min",
            "tx_crypt_time_max",
            "tx_crypt_time_ave",
            "tx_crypt_byte_overhead",
            "tx_crypt_packets",
            "rx_crypt_time_min",
            "rx_crypt_time_max",
            "rx_crypt_time_ave",
            "rx_crypt_packets");
    private static final List<String> LINK_U8 = List.of("enabled", "connected");
    private static final List<String> LINK_U32 = List.of(
            "mtu",
            "tx_pmtu_errors",
            "tx_pmtu_retries",
            "tx_ping_errors",
            "tx_ping_retries",
            "tx_pong_errors",
            "tx_pong_retries",
            "tx_data_errors",
            "tx_data_retries",
            "latency_min",
            "latency_max",
            "latency_ave",
            "latency_samples",
            "down_count",
            "up_count");
    private static final List<String> LINK_U64 = List.of(
            "tx_data_packets",
            "rx_data_packets",
            "tx_data_bytes",
            "rx_data_bytes",
            "rx_ping_packets",
            "tx_ping_packets",
            "rx_ping_bytes",
            "tx_ping_bytes",
            "rx_pong_packets",
            "tx_pong_packets",
            "rx_pong_bytes",
            "tx_pong_bytes",
            "rx_pmtu_packets",
            "tx_pmtu_packets",
            "rx_pmtu_bytes",
            "tx_pmtu_bytes",
            "tx_total_packets",
            "rx_total_packets",
            "tx_total_bytes",
            "rx_total_bytes",
            "tx_total_errors");
    /** The statistics that C corosync lacks, which are published under {@code stats.engine.}. */
    private static final List<String> LINK_QUALITY = List.of(
            "in_use",
            "degraded",
            "degraded_count",
            "degraded_pings",
            "degraded_unanswered",
            "degraded_lost_outbound",
            "degraded_lost_inbound",
            "degraded_rtt_us",
            "degraded_min_rtt_us",
            "black_holes");

    private static final List<String> SESSIONS = List.of(
            "session_handshakes",
            "session_handshake_failures",
            "session_rekeys",
            "session_duplicates",
            "session_legacy_dropped");
    /** The name of the statistic that counts transmit retries. C corosync publishes them under this "rx" name. */
    private static final String RETRIES = "rx_total_retries";

    private final StatisticsMap map;
    private final KnetLinkStatusSource links;
    private final Map<KnetLink, List<String>> keysOfLink = new TreeMap<>();
    private List<Integer> publishedPeers = List.of();
    private List<KnetLink> published = List.of();

    /** Registers the handle statistics. */
    public KnetStatistics(final StatisticsMap map, final KnetLinkStatusSource links) {
        this.map = map;
        this.links = links;
        for (final String name : HANDLE) {
            map.add(PREFIX + "handle." + name, () -> ConfigValue.ofU64(links.statistic(name)));
        }
        for (final String name : SESSIONS) {
            map.add("stats.engine." + name, () -> ConfigValue.ofU64(links.statistic(name)));
        }
        map.onClear("knet", links::clear);
    }

    @Override
    public int doWork(final long nowNs) {
        final List<KnetLink> all = links.all();
        if (all == published) {
            return 0;
        }
        published = all;
        for (final KnetLink removed :
                keysOfLink.keySet().stream().filter(key -> !all.contains(key)).toList()) {
            keysOfLink.remove(removed).forEach(map::remove);
        }
        all.stream().filter(key -> !keysOfLink.containsKey(key)).forEach(this::add);
        publishPeers(all.stream()
                .filter(links::isRated)
                .map(KnetLink::nodeId)
                .distinct()
                .toList());
        return 1;
    }

    private void publishPeers(final List<Integer> peers) {
        publishedPeers.stream().filter(id -> !peers.contains(id)).forEach(id -> map.remove(sessionKey(id)));
        peers.stream()
                .filter(id -> !publishedPeers.contains(id))
                .forEach(id -> map.add(sessionKey(id), () -> ConfigValue.ofU64(links.hasSession(id) ? 1 : 0)));
        publishedPeers = peers;
    }

    private static String sessionKey(final int nodeId) {
        return "stats.engine.node" + nodeId + ".session";
    }

    private void add(final KnetLink added) {
        final String prefix = PREFIX + "node" + added.nodeId() + ".link" + added.link() + ".";
        final List<String> keys = new ArrayList<>();
        keysOfLink.put(added, keys);
        LINK_U8.forEach(name -> add(keys, prefix + name, name, added, value -> ConfigValue.ofU8((int) value)));
        LINK_U32.forEach(name -> add(keys, prefix + name, name, added, ConfigValue::ofU32));
        LINK_U64.forEach(name -> add(keys, prefix + name, name, added, ConfigValue::ofU64));
        add(keys, prefix + RETRIES, "tx_total_retries", added, ConfigValue::ofU64);
        if (links.isRated(added)) {
            final String quality = "stats.engine.node" + added.nodeId() + ".link" + added.link() + ".";
            LINK_QUALITY.forEach(name -> add(keys, quality + name, name, added, ConfigValue::ofU64));
        }
    }

    private void add(
            final List<String> keys,
            final String key,
            final String name,
            final KnetLink of,
            final LongFunction<ConfigValue> type) {
        keys.add(key);
        map.add(key, () -> type.apply(links.statistic(of, name)));
    }
}
