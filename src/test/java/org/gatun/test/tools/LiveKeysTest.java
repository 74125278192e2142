package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.LinkFaults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that counters and status keys change when the corresponding event occurs, on Gatun and C nodes. */
@Tag("full")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LiveKeysTest {
    private static final int OTHER = 3;
    private static final String LOAD = "300:100:1400 5:20000:100000";

    /**
     * The keys that must change, as lines of a prefix followed by names. Keys that change only by chance, such as
     * errors and extremes, are omitted.
     */
    private static final String LIVE = """
        resources.system.load_15min. last_updated
        resources.system.memory_used. last_updated
        runtime.config.totem. consensus token
        runtime.members.OTHER. config_version join_count status
        runtime.services. cfg.3.rx cmap.0.rx cmap.0.tx cpg.2.rx cpg.2.tx cpg.3.rx cpg.3.tx cpg.5.rx cpg.5.tx votequorum.0.rx votequorum.0.tx
        runtime.votequorum. highest_node_id
        stats.ipcs.global. closed
        stats.ipcs.service2.CLIENT. dispatched flow_control_count queued queueing requests sent
        stats.knet.handle. rx_compressed_original_bytes rx_compressed_packets rx_compressed_size_bytes rx_compress_time_ave
        stats.knet.handle. tx_compressed_original_bytes tx_compressed_packets tx_compressed_size_bytes tx_compress_time_ave
        stats.knet.handle. rx_crypt_packets rx_crypt_time_ave tx_crypt_byte_overhead tx_crypt_packets tx_crypt_time_ave tx_uncompressed_packets
        stats.knet.nodePEER.link0. connected down_count latency_ave latency_samples up_count rx_data_bytes rx_data_packets rx_ping_bytes
        stats.knet.nodePEER.link0. rx_ping_packets
        stats.knet.nodePEER.link0. rx_pmtu_bytes rx_pmtu_packets rx_pong_bytes rx_pong_packets rx_total_bytes rx_total_packets tx_data_bytes
        stats.knet.nodePEER.link0. tx_data_packets tx_ping_bytes tx_ping_packets tx_pmtu_bytes tx_pmtu_packets tx_pong_bytes tx_pong_packets
        stats.knet.nodePEER.link0. tx_total_bytes tx_total_packets
        stats.knet.nodeOTHER.link1. connected down_count latency_ave latency_samples up_count rx_ping_packets rx_pong_packets tx_ping_packets
        stats.knet.nodeOWN.link0. tx_data_bytes tx_data_packets tx_total_bytes tx_total_packets
        stats.srp. commit_entered consensus_timeouts gather_entered mcast_retx mcast_rx mcast_tx memb_commit_token_rx
        stats.srp. memb_commit_token_tx memb_join_rx memb_join_tx memb_merge_detect_rx memb_merge_detect_tx mtt_rx_token operational_entered
        stats.srp. operational_token_lost orf_token_rx orf_token_tx recovery_entered time_since_token_last_received token_hold_cancel_rx
        totem. token
        """;

    private static final String COUNTER =
            "stats\\.(srp\\.(?!token_hold_cancel_tx).*_(rx|tx|entered)|knet\\.(?!.*pmtu).*_(packets|bytes|count)|ipcs\\.global\\.closed)";

    private final Map<Integer, Map<String, String>> last = new HashMap<>();
    private final Map<Integer, Set<String>> changedKeys = new HashMap<>();

    /**
     * Reads all keys and records those that changed since the last sample. Node and client ids in the names are
     * replaced by their roles.
     */
    private void sample(final EngineUnderTest engine) {
        final Map<String, String> now = new HashMap<>();
        for (final String[] command : new String[][] {{"corosync-cmapctl"}, {"corosync-cmapctl", "-m", "stats"}}) {
            engine.run(command)
                    .orThrow()
                    .output()
                    .lines()
                    .filter(line -> line.contains(" = "))
                    .forEach(line -> now.put(line.replaceFirst(" .*", ""), line.replaceFirst(".*? = ", "")));
        }
        final Map<String, String> before = last.put(engine.nodeId(), now);
        if (before != null) {
            final Set<String> keys = changedKeys.computeIfAbsent(engine.nodeId(), id -> new TreeSet<>());
            now.forEach((key, value) -> {
                if (before.containsKey(key) && !before.get(key).equals(value)) {
                    keys.add(normalize(key, engine.nodeId()));
                }
            });
        }
    }

    private static String normalize(final String key, final int ownId) {
        return key.replaceFirst("(ipcs\\.service\\d+)\\.\\d+\\.0x\\p{XDigit}+", "$1.CLIENT")
                .replace("node" + ownId + ".", "nodeOWN.")
                .replace("node" + OTHER + ".", "nodeOTHER.")
                .replaceFirst("node\\d+\\.", "nodePEER.")
                .replace("members." + OTHER + ".", "members.OTHER.");
    }

    private void sample(final Cluster cluster) {
        sample(cluster.engine(1));
        sample(cluster.engine(2));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @ValueSource(strings = {"CGC", "GCG"})
    void shouldUpdateKeysWhenEventsOccur(final String mix) {
        final ClusterSettings settings = ClusterSettings.QUICK
                .withTransport(ClusterTransport.KNET_TWO_LINKS)
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"))
                .with(List.of("knet_compression_model: zlib", "knet_compression_threshold: 200"));
        try (Cluster cluster = new Cluster(new EngineMix(mix), settings, 84)) {
            // An exit notice would exclude the member before any timeout is counted.
            cluster.engines()
                    .forEach(engine -> engine.editConfiguration(text -> text
                            + "gatun {\nfailure_detection: timeout\n}\nresources {\nsystem {\nmemory_used {\nmax: 100\n"
                            + "poll_period: 500\n}\nload_15min {\nmax: 1000\npoll_period: 500\n}\n}\n}\n"));
            cluster.start();
            try (CpgRecorderGroup group = new CpgRecorderGroup(cluster, "live").join(List.of(1, 2))) {
                sample(cluster);
                load(group, 1);
                sample(cluster);
                cluster.network().setFaults(faults -> faults.withLoss(0.05));
                load(group, 2);
                cluster.network().setFaults(faults -> LinkFaults.NONE);
                sample(cluster);
                backlog(cluster, group);
                sample(cluster);
                changes(cluster);
            }
            assertEquals(cleared(cluster, 1), cleared(cluster, 2));
            for (final int id : List.of(1, 2)) {
                final Set<String> missing = live();
                missing.removeAll(changedKeys.get(id));
                assertEquals(Set.of(), missing, () -> "did not change on " + cluster.engine(id));
            }
        }
    }

    private static Set<String> live() {
        final Set<String> keys = new TreeSet<>();
        for (final String line : LIVE.lines().toList()) {
            final String[] words = line.split(" ");
            Stream.of(words).skip(1).forEach(name -> keys.add(words[0] + name));
        }
        return keys;
    }

    private static void load(final CpgRecorderGroup group, final int times) {
        group.send(List.of(1, 2), times, LOAD);
        group.awaitSent(List.of(1, 2), times);
    }

    /** On each node, pauses a client and sends it more data than its ring buffer holds. */
    private void backlog(final Cluster cluster, final CpgRecorderGroup group) {
        for (final int id : List.of(1, 2)) {
            group.recorder(id).pause();
            group.send(List.of(3 - id), 3, "20:1000000:1000000");
            final EngineUnderTest engine = cluster.engine(id);
            Await.untilTrue(
                    "a backlog on " + engine,
                    () -> engine.run("corosync-cmapctl", "-m", "stats", "stats.ipcs.service2.")
                            .orThrow()
                            .output()
                            .lines()
                            .anyMatch(line -> line.contains(".queueing ") && line.endsWith("= 1")),
                    cluster::diagnosis);
            sample(cluster);
            group.recorder(id).resume();
            group.awaitSent(List.of(3 - id), 3);
        }
    }

    private void changes(final Cluster cluster) {
        cluster.engine(OTHER).pause();
        sampleInRing(cluster, List.of(1, 2));
        cluster.engine(OTHER).resume();
        sampleInRing(cluster, List.of(1, 2, OTHER));
        cluster.engine(OTHER).kill();
        sampleInRing(cluster, List.of(1, 2));
        cluster.engine(OTHER).start();
        sampleInRing(cluster, List.of(1, 2, OTHER));
        cluster.network().partition(List.of(List.of(1), List.of(2), List.of(OTHER)));
        for (final int id : List.of(1, 2)) {
            // The token may be lost before the links are.
            final CorosyncTools tools = new CorosyncTools(cluster.engine(id));
            Await.untilTrue(
                    "node " + id + " alone",
                    () -> cluster.status(id)
                                    .filter(status -> status.members().size() == 1)
                                    .isPresent()
                            && tools.counter("stats.knet.node" + (OTHER - id) + ".link0.connected") == 0
                            && tools.counter("stats.knet.node" + OTHER + ".link1.connected") == 0,
                    cluster::diagnosis);
        }
        sample(cluster);
        cluster.network().heal();
        sampleInRing(cluster, List.of(1, 2, OTHER));
        cluster.engines()
                .forEach(engine -> engine.editConfiguration(
                        text -> text.replace("    token: 1000", "    config_version: 2\n    token: 1500")));
        cluster.engine(1).run("corosync-cfgtool", "-R").orThrow();
        sample(cluster);
        // A C engine computes the link timers from the token timeout before the reload, so reload twice.
        cluster.engine(1).run("corosync-cfgtool", "-R").orThrow();
        Await.until(
                "the same timers of links",
                () -> {
                    sample(cluster);
                    return timers(1).equals(timers(2)) && timers(1).contains("knet_ping_timeout=750")
                            ? Optional.empty()
                            : Optional.of(timers(1) + "\n" + timers(2));
                },
                cluster::diagnosis);
    }

    /** Waits for a ring of the given nodes, then samples the keys. */
    private void sampleInRing(final Cluster cluster, final List<Integer> nodeIds) {
        cluster.awaitRing(nodeIds);
        sample(cluster);
    }

    /** Clears each statistics group and returns the counters that decreased. Gauges are excluded. */
    private Map<String, Set<String>> cleared(final Cluster cluster, final int id) {
        final Map<String, Set<String>> all = new TreeMap<>();
        final Set<String> live = live();
        final EngineUnderTest engine = cluster.engine(id);
        // Clearing knet statistics in C corosync also clears those of the ring, so compare by prefix.
        final Map<String, String> prefixes = Map.of("totem", "stats.srp.", "knet", "stats.knet.", "ipc", "stats.ipcs.");
        for (final String what : List.of("totem", "knet", "ipc")) {
            sample(engine);
            final Map<String, String> before = last.get(id);
            engine.run("corosync-cmapctl", "-C", what).orThrow();
            sample(engine);
            final Set<String> decreased = new TreeSet<>();
            last.get(id).forEach((key, value) -> {
                if (key.startsWith(prefixes.get(what))
                        && key.matches(COUNTER)
                        && live.contains(normalize(key, id))
                        && new BigInteger(value).compareTo(new BigInteger(before.getOrDefault(key, "0"))) < 0) {
                    decreased.add(normalize(key, id));
                }
            });
            all.put(what, decreased);
        }
        assertTrue(
                all.get("totem").contains("stats.srp.mcast_tx")
                        && all.get("knet").contains("stats.knet.handle.tx_crypt_packets"),
                all::toString);
        return all;
    }

    private String timers(final int nodeId) {
        return last.get(nodeId).entrySet().stream()
                .filter(entry -> entry.getKey().contains(".knet_ping_"))
                .map(Map.Entry::toString)
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
