package org.gatun.engine.runtime.stats;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkReport;
import org.gatun.engine.worker.Agent;

/**
 * Publishes knet's statistics under {@code stats.knet.}: the totals, and those of each link while it exists. Confined
 * to the ring thread.
 */
public final class KnetStatistics implements Agent {
    private static final String PREFIX = "stats.knet.";
    private static final List<String> HANDLE_TX = List.of("tx_uncompressed_packets", "tx_crypt_byte_overhead");
    /** The handle statistics that exist for both directions, without the prefix {@code tx_} or {@code rx_}. */
    private static final List<String> HANDLE_BOTH = List.of(
            "compressed_packets",
            "compressed_original_bytes",
            "compressed_size_bytes",
            "compress_time_min",
            "compress_time_max",
            "compress_time_ave",
            "crypt_time_min",
            "crypt_time_max",
            "crypt_time_ave",
            "crypt_packets");

    private static final List<String> DIRECTIONS = List.of("tx_", "rx_");
    /** The packet types of a link. Each has packets and bytes in both directions, and transmit errors and retries. */
    private static final List<String> PACKET_TYPES = List.of("data", "ping", "pong", "pmtu", "total");

    private static final List<String> LINK_U8 = List.of("enabled", "connected");
    private static final List<String> LINK_U32 =
            List.of("mtu", "latency_min", "latency_max", "latency_ave", "latency_samples", "down_count", "up_count");
    /** The statistics that C corosync lacks, which are published under {@code stats.engine.}. */
    private static final List<String> LINK_QUALITY = List.of(
            "in_use",
            "degraded",
            "degraded_count",
            "degraded_pings",
            "degraded_unanswered",
            "degraded_lost_outbound",
            "degraded_lost_inbound",
            "degraded_packet_bytes",
            "degraded_rtt_us",
            "degraded_min_rtt_us",
            "black_holes");

    private static final List<String> SESSIONS = List.of(
            "session_handshakes",
            "session_handshake_failures",
            "session_rekeys",
            "session_duplicates",
            "session_legacy_dropped");

    private final StatisticsMap map;
    private final KnetLinkStatusSource links;
    private final Map<KnetLink, List<String>> keysOfLink = new TreeMap<>();
    private List<Integer> publishedPeers = List.of();
    private List<KnetLink> published = List.of();

    /** Registers the handle statistics. */
    public KnetStatistics(final StatisticsMap map, final KnetLinkStatusSource links) {
        this.map = map;
        this.links = links;
        final Consumer<String> handle =
                name -> map.add(PREFIX + "handle." + name, () -> ConfigValue.ofU64(links.statistic(name)));
        HANDLE_TX.forEach(handle);
        DIRECTIONS.forEach(direction -> HANDLE_BOTH.forEach(name -> handle.accept(direction + name)));
        SESSIONS.forEach(name -> map.add("stats.engine." + name, () -> ConfigValue.ofU64(links.statistic(name))));
        map.onClear("knet", links::clear);
    }

    /** Returns a node's links to other nodes, in the format of {@link LinkReport#parseAll}. */
    public static String report(final KnetLinkStatusSource links, final int localNodeId) {
        return StatisticsMap.join(links.all().stream()
                .filter(link -> link.nodeId() != localNodeId)
                .map(link -> LinkReport.of(link, links.isRated(link), name -> links.statistic(link, name))));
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

    private void add(final KnetLink link) {
        keysOfLink.put(link, new ArrayList<>());
        LINK_U8.forEach(name -> add(PREFIX, link, name, ConfigValueType.U8));
        LINK_U32.forEach(name -> add(PREFIX, link, name, ConfigValueType.U32));
        for (final String packets : PACKET_TYPES) {
            for (final String direction : DIRECTIONS) {
                add(PREFIX, link, direction + packets + "_packets", ConfigValueType.U64);
                add(PREFIX, link, direction + packets + "_bytes", ConfigValueType.U64);
            }
            final ConfigValueType type = packets.equals("total") ? ConfigValueType.U64 : ConfigValueType.U32;
            add(PREFIX, link, "tx_" + packets + "_errors", type);
            add(PREFIX, link, "tx_" + packets + "_retries", type);
        }
        if (links.isRated(link)) {
            LINK_QUALITY.forEach(name -> add("stats.engine.", link, name, ConfigValueType.U64));
        }
    }

    private void add(final String prefix, final KnetLink link, final String name, final ConfigValueType type) {
        // C corosync publishes the total of the transmit retries under an "rx" name.
        final String last = name.equals("tx_total_retries") ? "rx_total_retries" : name;
        final String key = prefix + "node" + link.nodeId() + ".link" + link.link() + '.' + last;
        keysOfLink.get(link).add(key);
        map.add(key, () -> ConfigValue.ofInteger(type, links.statistic(link, name)));
    }
}
