package org.gatun.tools.metrics;

import static org.gatun.tools.metrics.Figure.Type.COUNTER;
import static org.gatun.tools.metrics.Figure.Type.GAUGE;
import static org.gatun.tools.metrics.Figure.Type.HISTOGRAM;
import static org.gatun.tools.metrics.Figure.Type.TEXT;
import static org.gatun.tools.metrics.Figure.Scale.BYTES;
import static org.gatun.tools.metrics.Figure.Scale.MICROSECONDS;
import static org.gatun.tools.metrics.Figure.Scale.MILLISECONDS;
import static org.gatun.tools.metrics.Figure.Scale.NANOSECONDS;
import static org.gatun.tools.metrics.Figure.Scale.NONE;
import static org.gatun.tools.metrics.Section.CONNECTION;
import static org.gatun.tools.metrics.Section.CONNECTIONS;
import static org.gatun.tools.metrics.Section.ENGINE;
import static org.gatun.tools.metrics.Section.GROUPS;
import static org.gatun.tools.metrics.Section.KNET;
import static org.gatun.tools.metrics.Section.LINK;
import static org.gatun.tools.metrics.Section.PAUSE;
import static org.gatun.tools.metrics.Section.RING;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The catalog of the engine's statistics, from which the metrics, the man page and {@code docs/METRICS.md} are
 * generated. A test compares it with the keys of Gatun and C corosync.
 */
final class Figures {
    /** All definitions, in documentation order. */
    static final List<Figure> ALL = List.of(
        new Figure(RING, "orf_token_tx", COUNTER, NONE, "Tokens forwarded to the next node"),
        new Figure(RING, "orf_token_rx", COUNTER, NONE, "Tokens received"),
        new Figure(RING, "mtt_rx_token", GAUGE, MILLISECONDS, "Mean token rotation time, over the last 100 tokens"),
        new Figure(RING, "time_since_token_last_received", GAUGE, MILLISECONDS, "Time since the last token was received"),
        new Figure(RING, "avg_token_workload", GAUGE, MILLISECONDS,
        "Mean time this node held the token, over the last 100 tokens"),
        new Figure(RING, "avg_backlog_calc", GAUGE, NONE,
        "Mean number of messages waiting to be sent in the whole ring, over the last 100 tokens"),
        new Figure(RING, "mcast_tx", COUNTER, NONE, "Message frames multicast"),
        new Figure(RING, "mcast_rx", COUNTER, NONE, "Message frames received"),
        new Figure(RING, "mcast_retx", COUNTER, NONE,
        "Message frames retransmitted because another node did not receive them"),
        new Figure(RING, "rx_msg_dropped", COUNTER, NONE,
        "Frames dropped because they were malformed or belonged to another ring"),
        new Figure(RING, "token_hold_cancel_tx", COUNTER, NONE,
        "Requests sent to release the held token because this node had a message to send"),
        new Figure(RING, "token_hold_cancel_rx", COUNTER, NONE, "Requests received to release the held token"),
        new Figure(RING, "memb_merge_detect_tx", COUNTER, NONE, "Merge detect messages sent, by which other rings discover this one"),
        new Figure(RING, "memb_merge_detect_rx", COUNTER, NONE, "Merge detect messages received"),
        new Figure(RING, "memb_join_tx", COUNTER, NONE, "Join messages sent to agree on a new membership"),
        new Figure(RING, "memb_join_rx", COUNTER, NONE, "Join messages received"),
        new Figure(RING, "memb_commit_token_tx", COUNTER, NONE, "Commit tokens sent to confirm a new membership"),
        new Figure(RING, "memb_commit_token_rx", COUNTER, NONE,
        "Commit tokens received"),
        new Figure(RING, "operational_entered", COUNTER, NONE, "Transitions to the operational state: new rings that this node joined"),
        new Figure(RING, "operational_token_lost", COUNTER, NONE, "Token timeouts in the operational state"),
        new Figure(RING, "gather_entered", COUNTER, NONE,
        "Transitions to the gather state, in which nodes discover the members of a new ring"),
        new Figure(RING, "gather_token_lost", COUNTER, NONE, "Token timeouts in the gather state"),
        new Figure(RING, "commit_entered", COUNTER, NONE, "Transitions to the commit state, in which nodes confirm the agreed membership"),
        new Figure(RING, "commit_token_lost", COUNTER, NONE,
        "Token timeouts in the commit state"),
        new Figure(RING, "recovery_entered", COUNTER, NONE,
        "Transitions to the recovery state, in which members exchange missing messages"),
        new Figure(RING, "recovery_token_lost", COUNTER, NONE,
        "Token timeouts in the recovery state"),
        new Figure(RING, "consensus_timeouts", COUNTER, NONE,
        "Consensus timeouts: the nodes did not agree on a membership in time"),
        new Figure(RING, "continuous_gather", GAUGE, NONE, "Consecutive failed attempts to form a ring"),
        new Figure(RING, "continuous_sendmsg_failures", GAUGE, NONE, "Consecutive frames that could not be sent"),
        new Figure(RING, "firewall_enabled_or_nic_failure", GAUGE, NONE,
        "1 if this node cannot form a ring, probably because of a firewall or a NIC failure"),
        new Figure(GROUPS, "msg_reserved", GAUGE, NONE,
        "Send queue capacity reserved for messages, in frames"),
        new Figure(GROUPS, "msg_queue_avail", GAUGE, NONE, "Free send queue capacity, in frames"),

        new Figure(ENGINE, "cycle_time", HISTOGRAM, MICROSECONDS,
            "Duration of the ring thread's duty cycles, excluding idle time"),
        new Figure(ENGINE, "token_rotations", HISTOGRAM, MICROSECONDS, "Token rotation time"),
        new Figure(ENGINE, "deliveries", HISTOGRAM, MICROSECONDS,
        "Latency from a client's send to delivery on this node, sampled for at most one message in eight"),
        new Figure(ENGINE, "max_cycle_time_us", GAUGE, MICROSECONDS,
        "Longest duty cycle of the ring thread"),
        new Figure(ENGINE, "slow_cycles", COUNTER, NONE, "Duty cycles of the ring thread that took longer than 10 ms"),
        new Figure(ENGINE, "token_lingers", COUNTER, NONE,
        "Token lingers: short waits with the token because a client was expected to send more"),
        new Figure(ENGINE, "token_linger_misses", COUNTER, NONE, "Token lingers during which no client sent a message"),
        new Figure(ENGINE, "token_linger_us", COUNTER, MICROSECONDS, "Total time spent in token lingers"),
        new Figure(ENGINE, "rx_dropped", COUNTER, NONE,
        "Received datagrams dropped because they failed authentication or came from an unknown sender"),
        new Figure(ENGINE, "tx_dropped", COUNTER, NONE, "Outgoing datagrams dropped because the kernel did not accept them"),
        new Figure(ENGINE, "key_fingerprint", TEXT, NONE,
        "First digits of the SHA-256 hash of the active encryption key"),

        new Figure(PAUSE, "timestamp", GAUGE, MILLISECONDS,
            "Unix time of a pause in which the engine was not scheduled for most of a token timeout; number 0 is the latest"),
        new Figure(PAUSE, "delay", GAUGE, MILLISECONDS, "Duration of the scheduling pause"),

        new Figure(LINK, "enabled", GAUGE, NONE, "1 if the link is configured"),
        new Figure(LINK, "connected", GAUGE, NONE, "1 if the node is reachable over the link"),
        new Figure(LINK, "mtu", GAUGE, BYTES, "Path MTU of the link for data"),
        new Figure(LINK, "up_count", COUNTER, NONE, "Times the link came up"),
        new Figure(LINK, "down_count", COUNTER, NONE, "Times the link went down"),
        new Figure(LINK, "latency_ave", GAUGE, MICROSECONDS, "Mean ping round-trip time"),
        new Figure(LINK, "latency_min", GAUGE, MICROSECONDS, "Minimum ping round-trip time"),
        new Figure(LINK, "latency_max", GAUGE, MICROSECONDS, "Maximum ping round-trip time"),
        new Figure(LINK, "latency_samples", GAUGE, NONE, "Number of samples in the mean round-trip time"),
        new Figure(LINK, "tx_data_packets", COUNTER, NONE, "Data packets sent"),
        new Figure(LINK, "tx_data_bytes", COUNTER, BYTES, "Bytes sent in data packets"),
        new Figure(LINK, "tx_data_errors", COUNTER, NONE, "Data packets that could not be sent"),
        new Figure(LINK, "tx_data_retries", COUNTER, NONE, "Send retries for data packets"),
        new Figure(LINK, "rx_data_packets", COUNTER, NONE, "Data packets received"),
        new Figure(LINK, "rx_data_bytes", COUNTER, BYTES, "Bytes received in data packets"),
        new Figure(LINK, "tx_ping_packets", COUNTER, NONE, "Pings sent"),
        new Figure(LINK, "tx_ping_bytes", COUNTER, BYTES, "Bytes sent in pings"),
        new Figure(LINK, "tx_ping_errors", COUNTER, NONE, "Pings that could not be sent"),
        new Figure(LINK, "tx_ping_retries", COUNTER, NONE, "Send retries for pings"),
        new Figure(LINK, "rx_ping_packets", COUNTER, NONE, "Pings received"),
        new Figure(LINK, "rx_ping_bytes", COUNTER, BYTES, "Bytes received in pings"),
        new Figure(LINK, "tx_pong_packets", COUNTER, NONE, "Pongs (ping replies) sent"),
        new Figure(LINK, "tx_pong_bytes", COUNTER, BYTES, "Bytes sent in pongs (ping replies)"),
        new Figure(LINK, "tx_pong_errors", COUNTER, NONE, "Pongs (ping replies) that could not be sent"),
        new Figure(LINK, "tx_pong_retries", COUNTER, NONE, "Send retries for pongs (ping replies)"),
        new Figure(LINK, "rx_pong_packets", COUNTER, NONE, "Pongs (ping replies) received"),
        new Figure(LINK, "rx_pong_bytes", COUNTER, BYTES, "Bytes received in pongs (ping replies)"),
        new Figure(LINK, "tx_pmtu_packets", COUNTER, NONE, "Path MTU discovery packets sent"),
        new Figure(LINK, "tx_pmtu_bytes", COUNTER, BYTES, "Bytes sent in path MTU discovery packets"),
        new Figure(LINK, "tx_pmtu_errors", COUNTER, NONE, "Path MTU discovery packets that could not be sent"),
        new Figure(LINK, "tx_pmtu_retries", COUNTER, NONE, "Send retries for path MTU discovery packets"),
        new Figure(LINK, "rx_pmtu_packets", COUNTER, NONE,
        "Path MTU discovery packets received"),
        new Figure(LINK, "rx_pmtu_bytes", COUNTER, BYTES, "Bytes received in path MTU discovery packets"),
        new Figure(LINK, "tx_total_packets", COUNTER, NONE, "Total packets sent"),
        new Figure(LINK, "tx_total_bytes", COUNTER, BYTES, "Total bytes sent"),
        new Figure(LINK, "tx_total_errors", COUNTER, NONE, "Total packets that could not be sent"),
        new Figure(LINK, "rx_total_packets", COUNTER, NONE, "Total packets received"),
        new Figure(LINK, "rx_total_bytes", COUNTER, BYTES, "Total bytes received"),
        new Figure(LINK, "rx_total_retries", COUNTER, NONE,
        "Total send retries; despite the name, this counts outgoing packets"),

        new Figure(KNET, "tx_crypt_packets", COUNTER, NONE, "Frames encrypted"),
        new Figure(KNET, "tx_crypt_byte_overhead", COUNTER, BYTES, "Bytes added by encryption"),
        new Figure(KNET, "tx_crypt_time_ave", GAUGE, NANOSECONDS, "Mean time to encrypt a frame"),
        new Figure(KNET, "tx_crypt_time_min", GAUGE, NANOSECONDS, "Minimum time to encrypt a frame"),
        new Figure(KNET, "tx_crypt_time_max", GAUGE, NANOSECONDS, "Maximum time to encrypt a frame"),
        new Figure(KNET, "rx_crypt_packets", COUNTER, NONE, "Frames decrypted"),
        new Figure(KNET, "rx_crypt_time_ave", GAUGE, NANOSECONDS, "Mean time to decrypt a frame"),
        new Figure(KNET, "rx_crypt_time_min", GAUGE, NANOSECONDS, "Minimum time to decrypt a frame"),
        new Figure(KNET, "rx_crypt_time_max", GAUGE, NANOSECONDS, "Maximum time to decrypt a frame"),
        new Figure(KNET, "tx_uncompressed_packets", COUNTER, NONE, "Frames sent uncompressed"),
        new Figure(KNET, "tx_compressed_packets", COUNTER, NONE, "Frames compressed"),
        new Figure(KNET, "tx_compressed_original_bytes", COUNTER, BYTES, "Size of sent frames before compression"),
        new Figure(KNET, "tx_compressed_size_bytes", COUNTER, BYTES, "Size of sent frames after compression"),
        new Figure(KNET, "tx_compress_time_ave", GAUGE, NANOSECONDS, "Mean time to compress a frame"),
        new Figure(KNET, "tx_compress_time_min", GAUGE, NANOSECONDS, "Minimum time to compress a frame"),
        new Figure(KNET, "tx_compress_time_max", GAUGE, NANOSECONDS, "Maximum time to compress a frame"),
        new Figure(KNET, "rx_compressed_packets", COUNTER, NONE, "Compressed frames received"),
        new Figure(KNET, "rx_compressed_original_bytes", COUNTER, BYTES, "Size of received frames after decompression"),
        new Figure(KNET, "rx_compressed_size_bytes", COUNTER, BYTES, "Size of received frames before decompression"),
        new Figure(KNET, "rx_compress_time_ave", GAUGE, NANOSECONDS, "Mean time to decompress a frame"),
        new Figure(KNET, "rx_compress_time_min", GAUGE, NANOSECONDS, "Minimum time to decompress a frame"),
        new Figure(KNET, "rx_compress_time_max", GAUGE, NANOSECONDS, "Maximum time to decompress a frame"),

        new Figure(CONNECTIONS, "active", GAUGE, NONE, "Open client connections"),
        new Figure(CONNECTIONS, "closed", COUNTER, NONE, "Closed client connections"),
        new Figure(CONNECTION, "procname", TEXT, NONE, "Process name of the client"),
        new Figure(CONNECTION, "requests", COUNTER, NONE, "Requests received from clients"),
        new Figure(CONNECTION, "responses", COUNTER, NONE, "Responses sent to clients"),
        new Figure(CONNECTION, "dispatched", COUNTER, NONE, "Events dispatched to clients"),
        new Figure(CONNECTION, "sent", COUNTER, NONE, "Events written to the clients' shared memory"),
        new Figure(CONNECTION, "queued", GAUGE, NONE, "Events queued in the engine for slow clients"),
        new Figure(CONNECTION, "queueing", GAUGE, NONE, "Clients that have events queued in the engine"),
        new Figure(CONNECTION, "send_retries", COUNTER, NONE, "Event sends retried because the client's buffer was full"),
        new Figure(CONNECTION, "recv_retries", COUNTER, NONE, "Request reads that had to be retried"),
        new Figure(CONNECTION, "invalid_request", COUNTER, NONE, "Requests rejected as invalid"),
        new Figure(CONNECTION, "overload", COUNTER, NONE,
        "Requests rejected because the send queue was full or the membership was changing"),
        new Figure(CONNECTION, "flow_control", GAUGE, NONE,
        "Sum of the clients' flow control (backpressure) levels, each 0 to 2"),
        new Figure(CONNECTION, "flow_control_count", COUNTER, NONE, "Changes of the flow control level"));

    private static final Map<Section, Map<String, Figure>> BY_PLACE = ALL.stream()
        .collect(Collectors.groupingBy(Figure::section, Collectors.toMap(Figure::name, Function.identity())));

    private Figures() {
    }

    /** Returns the definition for a parsed key, or empty if there is none. */
    static Optional<Figure> find(final Section.Place place) {
        return Optional.ofNullable(BY_PLACE.get(place.section()).get(place.name()));
    }
}
