package org.gatun.tools.metrics;

import static org.gatun.tools.metrics.MetricDefinition.Scale.BYTES;
import static org.gatun.tools.metrics.MetricDefinition.Scale.MICROSECONDS;
import static org.gatun.tools.metrics.MetricDefinition.Scale.MILLISECONDS;
import static org.gatun.tools.metrics.MetricDefinition.Scale.NANOSECONDS;
import static org.gatun.tools.metrics.MetricDefinition.Scale.NONE;
import static org.gatun.tools.metrics.MetricDefinition.Type.COUNTER;
import static org.gatun.tools.metrics.MetricDefinition.Type.GAUGE;
import static org.gatun.tools.metrics.MetricDefinition.Type.HISTOGRAM;
import static org.gatun.tools.metrics.MetricDefinition.Type.TEXT;
import static org.gatun.tools.metrics.StatisticsSection.CONNECTION;
import static org.gatun.tools.metrics.StatisticsSection.CONNECTIONS;
import static org.gatun.tools.metrics.StatisticsSection.ENGINE;
import static org.gatun.tools.metrics.StatisticsSection.GROUPS;
import static org.gatun.tools.metrics.StatisticsSection.KNET;
import static org.gatun.tools.metrics.StatisticsSection.LINK;
import static org.gatun.tools.metrics.StatisticsSection.PAUSE;
import static org.gatun.tools.metrics.StatisticsSection.RING;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The catalog of the engine's statistics, from which the metrics, the man page and {@code docs/METRICS.md} are
 * generated. A test compares it with the keys of Gatun and C corosync.
 */
final class MetricDefinitions {
    /** All definitions, in documentation order. */
    static final List<MetricDefinition> ALL = List.of(
            new MetricDefinition(RING, "orf_token_tx", COUNTER, NONE, "Tokens forwarded to the next node"),
            new MetricDefinition(RING, "orf_token_rx", COUNTER, NONE, "Tokens received"),
            new MetricDefinition(
                    RING, "mtt_rx_token", GAUGE, MILLISECONDS, "Mean token rotation time, over the last 100 tokens"),
            new MetricDefinition(
                    RING,
                    "time_since_token_last_received",
                    GAUGE,
                    MILLISECONDS,
                    "Time since the last token was received"),
            new MetricDefinition(
                    RING,
                    "avg_token_workload",
                    GAUGE,
                    MILLISECONDS,
                    "Mean time this node held the token, over the last 100 tokens"),
            new MetricDefinition(
                    RING,
                    "avg_backlog_calc",
                    GAUGE,
                    NONE,
                    "Mean number of messages waiting to be sent in the whole ring, over the last 100 tokens"),
            new MetricDefinition(RING, "mcast_tx", COUNTER, NONE, "Message frames multicast"),
            new MetricDefinition(RING, "mcast_rx", COUNTER, NONE, "Message frames received"),
            new MetricDefinition(
                    RING,
                    "mcast_retx",
                    COUNTER,
                    NONE,
                    "Message frames retransmitted because another node did not receive them"),
            new MetricDefinition(
                    RING,
                    "rx_msg_dropped",
                    COUNTER,
                    NONE,
                    "Frames dropped because they were malformed or belonged to another ring"),
            new MetricDefinition(
                    RING,
                    "token_hold_cancel_tx",
                    COUNTER,
                    NONE,
                    "Requests sent to release the held token because this node had a message to send"),
            new MetricDefinition(
                    RING, "token_hold_cancel_rx", COUNTER, NONE, "Requests received to release the held token"),
            new MetricDefinition(
                    RING,
                    "memb_merge_detect_tx",
                    COUNTER,
                    NONE,
                    "Merge detect messages sent, by which other rings discover this one"),
            new MetricDefinition(RING, "memb_merge_detect_rx", COUNTER, NONE, "Merge detect messages received"),
            new MetricDefinition(
                    RING, "memb_join_tx", COUNTER, NONE, "Join messages sent to agree on a new membership"),
            new MetricDefinition(RING, "memb_join_rx", COUNTER, NONE, "Join messages received"),
            new MetricDefinition(
                    RING, "memb_commit_token_tx", COUNTER, NONE, "Commit tokens sent to confirm a new membership"),
            new MetricDefinition(RING, "memb_commit_token_rx", COUNTER, NONE, "Commit tokens received"),
            new MetricDefinition(
                    RING,
                    "operational_entered",
                    COUNTER,
                    NONE,
                    "Transitions to the operational state: new rings that this node joined"),
            new MetricDefinition(
                    RING, "operational_token_lost", COUNTER, NONE, "Token timeouts in the operational state"),
            new MetricDefinition(
                    RING,
                    "gather_entered",
                    COUNTER,
                    NONE,
                    "Transitions to the gather state, in which nodes discover the members of a new ring"),
            new MetricDefinition(RING, "gather_token_lost", COUNTER, NONE, "Token timeouts in the gather state"),
            new MetricDefinition(
                    RING,
                    "commit_entered",
                    COUNTER,
                    NONE,
                    "Transitions to the commit state, in which nodes confirm the agreed membership"),
            new MetricDefinition(RING, "commit_token_lost", COUNTER, NONE, "Token timeouts in the commit state"),
            new MetricDefinition(
                    RING,
                    "recovery_entered",
                    COUNTER,
                    NONE,
                    "Transitions to the recovery state, in which members exchange missing messages"),
            new MetricDefinition(RING, "recovery_token_lost", COUNTER, NONE, "Token timeouts in the recovery state"),
            new MetricDefinition(
                    RING,
                    "consensus_timeouts",
                    COUNTER,
                    NONE,
                    "Consensus timeouts: the nodes did not agree on a membership in time"),
            new MetricDefinition(RING, "continuous_gather", GAUGE, NONE, "Consecutive failed attempts to form a ring"),
            new MetricDefinition(
                    RING, "continuous_sendmsg_failures", GAUGE, NONE, "Consecutive frames that could not be sent"),
            new MetricDefinition(
                    RING,
                    "firewall_enabled_or_nic_failure",
                    GAUGE,
                    NONE,
                    "1 if this node cannot form a ring, probably because of a firewall or a NIC failure"),
            new MetricDefinition(
                    GROUPS, "msg_reserved", GAUGE, NONE, "Send queue capacity reserved for messages, in frames"),
            new MetricDefinition(GROUPS, "msg_queue_avail", GAUGE, NONE, "Free send queue capacity, in frames"),
            new MetricDefinition(
                    ENGINE,
                    "cycle_time",
                    HISTOGRAM,
                    MICROSECONDS,
                    "Duration of the ring thread's duty cycles, excluding idle time"),
            new MetricDefinition(ENGINE, "token_rotations", HISTOGRAM, MICROSECONDS, "Token rotation time"),
            new MetricDefinition(
                    ENGINE,
                    "deliveries",
                    HISTOGRAM,
                    MICROSECONDS,
                    "Latency from a client's send to delivery on this node, sampled for at most one message in eight"),
            new MetricDefinition(
                    ENGINE, "max_cycle_time_us", GAUGE, MICROSECONDS, "Longest duty cycle of the ring thread"),
            new MetricDefinition(
                    ENGINE, "slow_cycles", COUNTER, NONE, "Duty cycles of the ring thread that took longer than 10 ms"),
            new MetricDefinition(
                    ENGINE,
                    "token_lingers",
                    COUNTER,
                    NONE,
                    "Token lingers: short waits with the token because a client was expected to send more"),
            new MetricDefinition(
                    ENGINE,
                    "token_linger_misses",
                    COUNTER,
                    NONE,
                    "Token lingers during which no client sent a message"),
            new MetricDefinition(ENGINE, "token_linger_us", COUNTER, MICROSECONDS, "Total time spent in token lingers"),
            new MetricDefinition(
                    ENGINE,
                    "rx_dropped",
                    COUNTER,
                    NONE,
                    "Received datagrams dropped because they failed authentication or came from an unknown sender"),
            new MetricDefinition(
                    ENGINE,
                    "tx_dropped",
                    COUNTER,
                    NONE,
                    "Outgoing datagrams dropped because the kernel did not accept them"),
            new MetricDefinition(
                    ENGINE,
                    "key_fingerprint",
                    TEXT,
                    NONE,
                    "First digits of the SHA-256 hash of the active encryption key"),
            new MetricDefinition(
                    PAUSE,
                    "timestamp",
                    GAUGE,
                    MILLISECONDS,
                    "Unix time of a pause in which the engine was not scheduled for most of a token timeout; number 0 is the latest"),
            new MetricDefinition(PAUSE, "delay", GAUGE, MILLISECONDS, "Duration of the scheduling pause"),
            new MetricDefinition(LINK, "enabled", GAUGE, NONE, "1 if the link is configured"),
            new MetricDefinition(LINK, "connected", GAUGE, NONE, "1 if the node is reachable over the link"),
            new MetricDefinition(LINK, "mtu", GAUGE, BYTES, "Path MTU of the link for data"),
            new MetricDefinition(LINK, "up_count", COUNTER, NONE, "Times the link came up"),
            new MetricDefinition(LINK, "down_count", COUNTER, NONE, "Times the link went down"),
            new MetricDefinition(LINK, "latency_ave", GAUGE, MICROSECONDS, "Mean ping round-trip time"),
            new MetricDefinition(LINK, "latency_min", GAUGE, MICROSECONDS, "Minimum ping round-trip time"),
            new MetricDefinition(LINK, "latency_max", GAUGE, MICROSECONDS, "Maximum ping round-trip time"),
            new MetricDefinition(LINK, "latency_samples", GAUGE, NONE, "Number of samples in the mean round-trip time"),
            new MetricDefinition(LINK, "tx_data_packets", COUNTER, NONE, "Data packets sent"),
            new MetricDefinition(LINK, "tx_data_bytes", COUNTER, BYTES, "Bytes sent in data packets"),
            new MetricDefinition(LINK, "tx_data_errors", COUNTER, NONE, "Data packets that could not be sent"),
            new MetricDefinition(LINK, "tx_data_retries", COUNTER, NONE, "Send retries for data packets"),
            new MetricDefinition(LINK, "rx_data_packets", COUNTER, NONE, "Data packets received"),
            new MetricDefinition(LINK, "rx_data_bytes", COUNTER, BYTES, "Bytes received in data packets"),
            new MetricDefinition(LINK, "tx_ping_packets", COUNTER, NONE, "Pings sent"),
            new MetricDefinition(LINK, "tx_ping_bytes", COUNTER, BYTES, "Bytes sent in pings"),
            new MetricDefinition(LINK, "tx_ping_errors", COUNTER, NONE, "Pings that could not be sent"),
            new MetricDefinition(LINK, "tx_ping_retries", COUNTER, NONE, "Send retries for pings"),
            new MetricDefinition(LINK, "rx_ping_packets", COUNTER, NONE, "Pings received"),
            new MetricDefinition(LINK, "rx_ping_bytes", COUNTER, BYTES, "Bytes received in pings"),
            new MetricDefinition(LINK, "tx_pong_packets", COUNTER, NONE, "Pongs (ping replies) sent"),
            new MetricDefinition(LINK, "tx_pong_bytes", COUNTER, BYTES, "Bytes sent in pongs (ping replies)"),
            new MetricDefinition(LINK, "tx_pong_errors", COUNTER, NONE, "Pongs (ping replies) that could not be sent"),
            new MetricDefinition(LINK, "tx_pong_retries", COUNTER, NONE, "Send retries for pongs (ping replies)"),
            new MetricDefinition(LINK, "rx_pong_packets", COUNTER, NONE, "Pongs (ping replies) received"),
            new MetricDefinition(LINK, "rx_pong_bytes", COUNTER, BYTES, "Bytes received in pongs (ping replies)"),
            new MetricDefinition(LINK, "tx_pmtu_packets", COUNTER, NONE, "Path MTU discovery packets sent"),
            new MetricDefinition(LINK, "tx_pmtu_bytes", COUNTER, BYTES, "Bytes sent in path MTU discovery packets"),
            new MetricDefinition(
                    LINK, "tx_pmtu_errors", COUNTER, NONE, "Path MTU discovery packets that could not be sent"),
            new MetricDefinition(LINK, "tx_pmtu_retries", COUNTER, NONE, "Send retries for path MTU discovery packets"),
            new MetricDefinition(LINK, "rx_pmtu_packets", COUNTER, NONE, "Path MTU discovery packets received"),
            new MetricDefinition(LINK, "rx_pmtu_bytes", COUNTER, BYTES, "Bytes received in path MTU discovery packets"),
            new MetricDefinition(LINK, "tx_total_packets", COUNTER, NONE, "Total packets sent"),
            new MetricDefinition(LINK, "tx_total_bytes", COUNTER, BYTES, "Total bytes sent"),
            new MetricDefinition(LINK, "tx_total_errors", COUNTER, NONE, "Total packets that could not be sent"),
            new MetricDefinition(LINK, "rx_total_packets", COUNTER, NONE, "Total packets received"),
            new MetricDefinition(LINK, "rx_total_bytes", COUNTER, BYTES, "Total bytes received"),
            new MetricDefinition(
                    LINK,
                    "rx_total_retries",
                    COUNTER,
                    NONE,
                    "Total send retries; despite the name, this counts outgoing packets"),
            new MetricDefinition(KNET, "tx_crypt_packets", COUNTER, NONE, "Frames encrypted"),
            new MetricDefinition(KNET, "tx_crypt_byte_overhead", COUNTER, BYTES, "Bytes added by encryption"),
            new MetricDefinition(KNET, "tx_crypt_time_ave", GAUGE, NANOSECONDS, "Mean time to encrypt a frame"),
            new MetricDefinition(KNET, "tx_crypt_time_min", GAUGE, NANOSECONDS, "Minimum time to encrypt a frame"),
            new MetricDefinition(KNET, "tx_crypt_time_max", GAUGE, NANOSECONDS, "Maximum time to encrypt a frame"),
            new MetricDefinition(KNET, "rx_crypt_packets", COUNTER, NONE, "Frames decrypted"),
            new MetricDefinition(KNET, "rx_crypt_time_ave", GAUGE, NANOSECONDS, "Mean time to decrypt a frame"),
            new MetricDefinition(KNET, "rx_crypt_time_min", GAUGE, NANOSECONDS, "Minimum time to decrypt a frame"),
            new MetricDefinition(KNET, "rx_crypt_time_max", GAUGE, NANOSECONDS, "Maximum time to decrypt a frame"),
            new MetricDefinition(KNET, "tx_uncompressed_packets", COUNTER, NONE, "Frames sent uncompressed"),
            new MetricDefinition(KNET, "tx_compressed_packets", COUNTER, NONE, "Frames compressed"),
            new MetricDefinition(
                    KNET, "tx_compressed_original_bytes", COUNTER, BYTES, "Size of sent frames before compression"),
            new MetricDefinition(
                    KNET, "tx_compressed_size_bytes", COUNTER, BYTES, "Size of sent frames after compression"),
            new MetricDefinition(KNET, "tx_compress_time_ave", GAUGE, NANOSECONDS, "Mean time to compress a frame"),
            new MetricDefinition(KNET, "tx_compress_time_min", GAUGE, NANOSECONDS, "Minimum time to compress a frame"),
            new MetricDefinition(KNET, "tx_compress_time_max", GAUGE, NANOSECONDS, "Maximum time to compress a frame"),
            new MetricDefinition(KNET, "rx_compressed_packets", COUNTER, NONE, "Compressed frames received"),
            new MetricDefinition(
                    KNET,
                    "rx_compressed_original_bytes",
                    COUNTER,
                    BYTES,
                    "Size of received frames after decompression"),
            new MetricDefinition(
                    KNET, "rx_compressed_size_bytes", COUNTER, BYTES, "Size of received frames before decompression"),
            new MetricDefinition(KNET, "rx_compress_time_ave", GAUGE, NANOSECONDS, "Mean time to decompress a frame"),
            new MetricDefinition(
                    KNET, "rx_compress_time_min", GAUGE, NANOSECONDS, "Minimum time to decompress a frame"),
            new MetricDefinition(
                    KNET, "rx_compress_time_max", GAUGE, NANOSECONDS, "Maximum time to decompress a frame"),
            new MetricDefinition(CONNECTIONS, "active", GAUGE, NONE, "Open client connections"),
            new MetricDefinition(CONNECTIONS, "closed", COUNTER, NONE, "Closed client connections"),
            new MetricDefinition(CONNECTION, "procname", TEXT, NONE, "Process name of the client"),
            new MetricDefinition(CONNECTION, "requests", COUNTER, NONE, "Requests received from clients"),
            new MetricDefinition(CONNECTION, "responses", COUNTER, NONE, "Responses sent to clients"),
            new MetricDefinition(CONNECTION, "dispatched", COUNTER, NONE, "Events dispatched to clients"),
            new MetricDefinition(CONNECTION, "sent", COUNTER, NONE, "Events written to the clients' shared memory"),
            new MetricDefinition(CONNECTION, "queued", GAUGE, NONE, "Events queued in the engine for slow clients"),
            new MetricDefinition(CONNECTION, "queueing", GAUGE, NONE, "Clients that have events queued in the engine"),
            new MetricDefinition(
                    CONNECTION,
                    "send_retries",
                    COUNTER,
                    NONE,
                    "Event sends retried because the client's buffer was full"),
            new MetricDefinition(CONNECTION, "recv_retries", COUNTER, NONE, "Request reads that had to be retried"),
            new MetricDefinition(CONNECTION, "invalid_request", COUNTER, NONE, "Requests rejected as invalid"),
            new MetricDefinition(
                    CONNECTION,
                    "overload",
                    COUNTER,
                    NONE,
                    "Requests rejected because the send queue was full or the membership was changing"),
            new MetricDefinition(
                    CONNECTION,
                    "flow_control",
                    GAUGE,
                    NONE,
                    "Sum of the clients' flow control (backpressure) levels, each 0 to 2"),
            new MetricDefinition(CONNECTION, "flow_control_count", COUNTER, NONE, "Changes of the flow control level"));

    private static final Map<StatisticsSection, Map<String, MetricDefinition>> BY_SECTION = ALL.stream()
            .collect(Collectors.groupingBy(
                    MetricDefinition::section, Collectors.toMap(MetricDefinition::name, Function.identity())));

    private MetricDefinitions() {}

    /** Returns the definition for a parsed key, or empty if there is none. */
    static Optional<MetricDefinition> find(final StatisticsSection.ParsedKey parsedKey) {
        return Optional.ofNullable(BY_SECTION.get(parsedKey.section()).get(parsedKey.name()));
    }
}
