package org.gatun.bench.compare;

import java.util.List;
import org.gatun.test.engines.EngineMix;

/** The implementations being compared. */
enum Contender {
    /** C corosync, from the distribution's package. */
    COROSYNC("C corosync", "C"),
    /** The engine of this checkout. */
    GATUN("Gatun", "G"),
    /** JGroups with total ordering, embedded in the load generators. */
    JGROUPS("JGroups", ""),
    /** C corosync with {@link #LOSSY_NETWORK_TUNING}. */
    TUNED("C corosync, tuned", "C"),
    /** C corosync on the odd nodes and Gatun on the even nodes. */
    MIXED("mixed ring", "CG"),
    /** Another build of Gatun; see {@code --baseline}. */
    BASELINE("Gatun, baseline", "G"),
    /** C corosync with limits of flow control that let it send more in each rotation. */
    LARGE_WINDOW("C corosync, large window", "C"),
    /** The lower limit of {@code udporder.c}. It supports only latency loads, and no loss. */
    MINIMAL("minimal UDP ordering", ""),
    /** The engine of this checkout inside each replica's process. Only a {@link ThreeNodeComparison} supports it. */
    EMBEDDED("Gatun, embedded", "G"),
    /** ZooKeeper servers with Curator clients. Only {@link CoordinationBenchmark} supports it. */
    ZOOKEEPER("ZooKeeper", ""),
    /** etcd servers with jetcd clients. Only {@link CoordinationBenchmark} supports it. */
    ETCD("etcd", "");

    private static final List<String> LOSSY_NETWORK_TUNING =
            List.of("token_retransmit: 50", "hold: 30", "seqno_unchanged_const: 2", "netmtu: 1300");

    private final String text;
    /** The repeating pattern of {@link EngineMix} letters, or empty if the contender has no engine. */
    private final String pattern;

    Contender(final String text, final String pattern) {
        this.text = text;
        this.pattern = pattern;
    }

    boolean hasEngines() {
        return !pattern.isEmpty();
    }

    EngineMix mix(final int nodes) {
        return new EngineMix(pattern.repeat(nodes).substring(0, nodes));
    }

    /** Returns this contender's additional lines for the totem section. */
    List<String> totemLines() {
        return switch (this) {
            case TUNED -> LOSSY_NETWORK_TUNING;
            case LARGE_WINDOW -> List.of("window_size: 1000", "max_messages: 200");
            default -> List.of();
        };
    }

    String text() {
        return text;
    }
}
