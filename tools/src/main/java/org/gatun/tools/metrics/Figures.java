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
 * The engine's statistics, described: keys, metrics and {@code docs/METRICS.md} come from this list. A test compares it
 * with what engines of both kinds have.
 */
final class Figures {
    /** In the order in which they are shown. */
    static final List<Figure> ALL = List.of(
        new Figure(RING, "orf_token_tx", COUNTER, NONE, "Tokens passed on to the next node"),
        new Figure(RING, "orf_token_rx", COUNTER, NONE, "Tokens received"),
        new Figure(RING, "mtt_rx_token", GAUGE, MILLISECONDS, "Mean time between two tokens, of the last hundred"),
        new Figure(RING, "time_since_token_last_received", GAUGE, MILLISECONDS, "Time since the last token came"),
        new Figure(RING, "avg_token_workload", GAUGE, MILLISECONDS,
        "Mean time for which this node had the token, of the last hundred"),
        new Figure(RING, "avg_backlog_calc", GAUGE, NONE,
        "Mean number of messages that waited to be sent in the whole ring, at the last hundred tokens"),
        new Figure(RING, "mcast_tx", COUNTER, NONE, "Frames with messages sent to all"),
        new Figure(RING, "mcast_rx", COUNTER, NONE, "Frames with messages received"),
        new Figure(RING, "mcast_retx", COUNTER, NONE,
        "Frames with messages sent again, as another node had not received them"),
        new Figure(RING, "rx_msg_dropped", COUNTER, NONE,
        "Frames thrown away, as they were damaged or of another ring"),
        new Figure(RING, "token_hold_cancel_tx", COUNTER, NONE,
        "Requests sent to go on with the token at once, as there was something to send in a quiet ring"),
        new Figure(RING, "token_hold_cancel_rx", COUNTER, NONE, "Requests received to go on with the token at once"),
        new Figure(RING, "memb_merge_detect_tx", COUNTER, NONE, "Frames sent by which other rings may find this one"),
        new Figure(RING, "memb_merge_detect_rx", COUNTER, NONE, "Frames received by which rings find each other"),
        new Figure(RING, "memb_join_tx", COUNTER, NONE, "Frames sent to agree on the members of a new ring"),
        new Figure(RING, "memb_join_rx", COUNTER, NONE, "Frames received to agree on the members of a new ring"),
        new Figure(RING, "memb_commit_token_tx", COUNTER, NONE, "Tokens sent that confirm the members of a new ring"),
        new Figure(RING, "memb_commit_token_rx", COUNTER, NONE,
        "Tokens received that confirm the members of a new ring"),
        new Figure(RING, "operational_entered", COUNTER, NONE, "New rings that this node got into"),
        new Figure(RING, "operational_token_lost", COUNTER, NONE, "Rings given up, as no token came in time"),
        new Figure(RING, "gather_entered", COUNTER, NONE,
        "Times when this node began to look for the members of a new ring"),
        new Figure(RING, "gather_token_lost", COUNTER, NONE, "Tokens that did not come while members were looked for"),
        new Figure(RING, "commit_entered", COUNTER, NONE, "Times when the members of a new ring were agreed on"),
        new Figure(RING, "commit_token_lost", COUNTER, NONE,
        "New rings given up, as the token that confirms the members did not come"),
        new Figure(RING, "recovery_entered", COUNTER, NONE,
        "Times when members of a new ring began to exchange what some of them lacked"),
        new Figure(RING, "recovery_token_lost", COUNTER, NONE,
        "New rings given up, as no token came during this exchange"),
        new Figure(RING, "consensus_timeouts", COUNTER, NONE,
        "Times when nodes did not agree on the members of a new ring in time"),
        new Figure(RING, "continuous_gather", GAUGE, NONE, "Attempts in a row to form a ring that came to nothing"),
        new Figure(RING, "continuous_sendmsg_failures", GAUGE, NONE, "Frames in a row that the network did not take"),
        new Figure(RING, "firewall_enabled_or_nic_failure", GAUGE, NONE,
        "1 = this node forms no ring, as a firewall or its network card seems to be in the way"),
        new Figure(GROUPS, "msg_reserved", GAUGE, NONE,
        "Room in the send queue that is promised to messages, in frames"),
        new Figure(GROUPS, "msg_queue_avail", GAUGE, NONE, "Room in the send queue, in frames"),

        new Figure(ENGINE, "cycle_time", HISTOGRAM, MICROSECONDS,
            "Turns of the thread that carries the token, without its sleep"),
        new Figure(ENGINE, "token_rotations", HISTOGRAM, MICROSECONDS, "Times from one token to the next"),
        new Figure(ENGINE, "deliveries", HISTOGRAM, MICROSECONDS,
        "Times from the sending of a message by a client to its delivery on this node, of every eighth at most"),
        new Figure(ENGINE, "max_cycle_time_us", GAUGE, MICROSECONDS,
        "The longest turn of the thread that carries the token"),
        new Figure(ENGINE, "slow_cycles", COUNTER, NONE, "Turns of that thread above 10 ms"),
        new Figure(ENGINE, "token_lingers", COUNTER, NONE,
        "Times when the token was kept for a moment, as a client was expected to send more"),
        new Figure(ENGINE, "token_linger_misses", COUNTER, NONE, "Those of them after which nothing had come"),
        new Figure(ENGINE, "token_linger_us", COUNTER, MICROSECONDS, "Time for which the token was kept so"),
        new Figure(ENGINE, "rx_dropped", COUNTER, NONE,
        "Datagrams thrown away, as they were not sealed with the ring's key or came from elsewhere"),
        new Figure(ENGINE, "tx_dropped", COUNTER, NONE, "Datagrams that the kernel did not take"),
        new Figure(ENGINE, "key_fingerprint", TEXT, NONE,
        "First digits of the SHA-256 of the key that frames are sealed with"),

        new Figure(PAUSE, "timestamp", GAUGE, MILLISECONDS,
            "When the engine had not run for most of a token timeout, since 1970; number 0 is the last time"),
        new Figure(PAUSE, "delay", GAUGE, MILLISECONDS, "For how long it had not run then"),

        new Figure(LINK, "enabled", GAUGE, NONE, "1 = the link is configured"),
        new Figure(LINK, "connected", GAUGE, NONE, "1 = the node answers over the link"),
        new Figure(LINK, "mtu", GAUGE, BYTES, "Longest datagram that gets through with its data"),
        new Figure(LINK, "up_count", COUNTER, NONE, "Times when the link came up"),
        new Figure(LINK, "down_count", COUNTER, NONE, "Times when the link went down"),
        new Figure(LINK, "latency_ave", GAUGE, MICROSECONDS, "Mean time from a ping to its answer"),
        new Figure(LINK, "latency_min", GAUGE, MICROSECONDS, "Shortest time from a ping to its answer"),
        new Figure(LINK, "latency_max", GAUGE, MICROSECONDS, "Longest time from a ping to its answer"),
        new Figure(LINK, "latency_samples", GAUGE, NONE, "Answers that the mean is made of"),
        new Figure(LINK, "tx_data_packets", COUNTER, NONE, "Datagrams with data sent"),
        new Figure(LINK, "tx_data_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_data_errors", COUNTER, NONE, "Datagrams with data that could not be sent"),
        new Figure(LINK, "tx_data_retries", COUNTER, NONE, "Datagrams with data that the kernel took later only"),
        new Figure(LINK, "rx_data_packets", COUNTER, NONE, "Datagrams with data received"),
        new Figure(LINK, "rx_data_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_ping_packets", COUNTER, NONE, "Pings sent"),
        new Figure(LINK, "tx_ping_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_ping_errors", COUNTER, NONE, "Pings that could not be sent"),
        new Figure(LINK, "tx_ping_retries", COUNTER, NONE, "Pings that the kernel took later only"),
        new Figure(LINK, "rx_ping_packets", COUNTER, NONE, "Pings received"),
        new Figure(LINK, "rx_ping_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_pong_packets", COUNTER, NONE, "Answers to pings sent"),
        new Figure(LINK, "tx_pong_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_pong_errors", COUNTER, NONE, "Answers to pings that could not be sent"),
        new Figure(LINK, "tx_pong_retries", COUNTER, NONE, "Answers to pings that the kernel took later only"),
        new Figure(LINK, "rx_pong_packets", COUNTER, NONE, "Answers to pings received"),
        new Figure(LINK, "rx_pong_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_pmtu_packets", COUNTER, NONE, "Datagrams sent to find out how long they may be"),
        new Figure(LINK, "tx_pmtu_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_pmtu_errors", COUNTER, NONE, "Datagrams of this kind that could not be sent"),
        new Figure(LINK, "tx_pmtu_retries", COUNTER, NONE, "Datagrams of this kind that the kernel took later only"),
        new Figure(LINK, "rx_pmtu_packets", COUNTER, NONE,
        "Datagrams received by which the other node finds out how long they may be"),
        new Figure(LINK, "rx_pmtu_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_total_packets", COUNTER, NONE, "All datagrams sent"),
        new Figure(LINK, "tx_total_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "tx_total_errors", COUNTER, NONE, "All datagrams that could not be sent"),
        new Figure(LINK, "rx_total_packets", COUNTER, NONE, "All datagrams received"),
        new Figure(LINK, "rx_total_bytes", COUNTER, BYTES, "Bytes of them"),
        new Figure(LINK, "rx_total_retries", COUNTER, NONE,
        "All datagrams that the kernel took later only; of sent ones, whatever the name says"),

        new Figure(KNET, "tx_crypt_packets", COUNTER, NONE, "Frames encrypted"),
        new Figure(KNET, "tx_crypt_byte_overhead", COUNTER, BYTES, "What encryption made them longer"),
        new Figure(KNET, "tx_crypt_time_ave", GAUGE, NANOSECONDS, "Mean time to encrypt a frame"),
        new Figure(KNET, "tx_crypt_time_min", GAUGE, NANOSECONDS, "Shortest time to encrypt a frame"),
        new Figure(KNET, "tx_crypt_time_max", GAUGE, NANOSECONDS, "Longest time to encrypt a frame"),
        new Figure(KNET, "rx_crypt_packets", COUNTER, NONE, "Frames decrypted"),
        new Figure(KNET, "rx_crypt_time_ave", GAUGE, NANOSECONDS, "Mean time to decrypt a frame"),
        new Figure(KNET, "rx_crypt_time_min", GAUGE, NANOSECONDS, "Shortest time to decrypt a frame"),
        new Figure(KNET, "rx_crypt_time_max", GAUGE, NANOSECONDS, "Longest time to decrypt a frame"),
        new Figure(KNET, "tx_uncompressed_packets", COUNTER, NONE, "Frames sent as they were"),
        new Figure(KNET, "tx_compressed_packets", COUNTER, NONE, "Frames compressed"),
        new Figure(KNET, "tx_compressed_original_bytes", COUNTER, BYTES, "Their length before"),
        new Figure(KNET, "tx_compressed_size_bytes", COUNTER, BYTES, "Their length after"),
        new Figure(KNET, "tx_compress_time_ave", GAUGE, NANOSECONDS, "Mean time to compress a frame"),
        new Figure(KNET, "tx_compress_time_min", GAUGE, NANOSECONDS, "Shortest time to compress a frame"),
        new Figure(KNET, "tx_compress_time_max", GAUGE, NANOSECONDS, "Longest time to compress a frame"),
        new Figure(KNET, "rx_compressed_packets", COUNTER, NONE, "Compressed frames received"),
        new Figure(KNET, "rx_compressed_original_bytes", COUNTER, BYTES, "Their length after it was undone"),
        new Figure(KNET, "rx_compressed_size_bytes", COUNTER, BYTES, "Their length before that"),
        new Figure(KNET, "rx_compress_time_ave", GAUGE, NANOSECONDS, "Mean time to undo it"),
        new Figure(KNET, "rx_compress_time_min", GAUGE, NANOSECONDS, "Shortest time to undo it"),
        new Figure(KNET, "rx_compress_time_max", GAUGE, NANOSECONDS, "Longest time to undo it"),

        new Figure(CONNECTIONS, "active", GAUGE, NONE, "Connections of clients"),
        new Figure(CONNECTIONS, "closed", COUNTER, NONE, "Connections of clients that have ended"),
        new Figure(CONNECTION, "procname", TEXT, NONE, "Name of the client's program"),
        new Figure(CONNECTION, "requests", COUNTER, NONE, "Requests of clients"),
        new Figure(CONNECTION, "responses", COUNTER, NONE, "Answers to clients"),
        new Figure(CONNECTION, "dispatched", COUNTER, NONE, "Events for clients"),
        new Figure(CONNECTION, "sent", COUNTER, NONE, "Those of them that went into the memory that the client reads"),
        new Figure(CONNECTION, "queued", GAUGE, NONE, "Events that wait in the engine for clients that do not read"),
        new Figure(CONNECTION, "queueing", GAUGE, NONE, "Clients for which events wait in the engine"),
        new Figure(CONNECTION, "send_retries", COUNTER, NONE, "Events that a client's memory had no room for at first"),
        new Figure(CONNECTION, "recv_retries", COUNTER, NONE, "Requests that could not be read at first"),
        new Figure(CONNECTION, "invalid_request", COUNTER, NONE, "Requests refused as invalid"),
        new Figure(CONNECTION, "overload", COUNTER, NONE,
        "Requests refused for want of room, or as the ring was changing"),
        new Figure(CONNECTION, "flow_control", GAUGE, NONE,
        "Sum of the levels, 0 to 2, at which clients are told to wait"),
        new Figure(CONNECTION, "flow_control_count", COUNTER, NONE, "Changes of these levels"));

    private static final Map<Section, Map<String, Figure>> BY_PLACE = ALL.stream()
        .collect(Collectors.groupingBy(Figure::section, Collectors.toMap(Figure::name, Function.identity())));

    private Figures() {
    }

    /** What a key tells; empty where it is not described. */
    static Optional<Figure> find(final Section.Place place) {
        return Optional.ofNullable(BY_PLACE.get(place.section()).get(place.name()));
    }
}
