package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares all numeric statistics and runtime keys of a Gatun ring with those of a C corosync ring, idle and busy. Each
 * must be zero, unset, constant or growing in both. Values that do not count events must also have the same magnitude.
 */
@Tag("full")
@Tag("busy")
@Timeout(value = 4, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CounterComparisonTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Pattern LINE = Pattern.compile("((?:stats|runtime)\\.\\S+) \\([ui]\\d+\\) = (\\d+)");
    /** Matches the keys whose differences are listed in docs/DEVIATIONS.md. */
    private static final String DEVIATIONS = "stats\\.engine\\..*|runtime\\.safe_delivery|.*\\.msg_queue_avail";
    /** Matches the keys that depend on the scheduler, or may be below their unit. */
    private static final String CHANCE = "stats\\.schedmiss\\..*|stats\\.srp\\.(avg_.*|time_since_.*|mcast_retx)"
            + "|stats\\.ipcs\\.(global\\.active|.*\\.(queue.*|flow_control.*|send_retries|overload))";
    /**
     * Matches the counters that depend on the order in which the nodes and links came up, of which only growth is
     * compared. The standby link carries data if it is up first, and Gatun's probes while a ring forms.
     */
    private static final String FORMATION =
            "stats\\.srp\\.(.*_[rt]x|.*_lost|consensus_timeouts|rx_msg_dropped)|runtime\\.services\\.votequorum\\..*"
                    + "|stats\\.knet\\.(.*_retries|.*link1\\.[rt]x_data_(bytes|packets))";
    /** Matches the counters of token holds and of the frames that they cause, which a busy ring may have or not. */
    private static final String HOLDS = "stats\\.srp\\.(memb_merge_detect|token_hold_cancel)_.x";
    /** Matches the measurements, which may rise or fall. */
    private static final String MEASURED = ".*(_min|_max|_ave|\\.mtu|\\.mtt_rx_token)";
    /** Units differ by a factor of 1000. Only the minimum of a time is independent of the machine's load. */
    private static final long MAX_RATIO = 100;

    /** The behaviour of each key by phase, node and name, and the last values of the idle phase. */
    private record Profile(Map<String, String> behaviour, Map<String, BigInteger> values) {}

    @ParameterizedTest
    @EnumSource(names = {"KNET_TWO_LINKS", "UDPU_IPV4", "UDP_MULTICAST_IPV4"})
    void shouldCountLikeCorosync(final ClusterTransport transport) {
        final Profile c = profile("CCC", transport);
        final Profile gatun = profile("GGG", transport);
        assertTrue(c.behaviour().size() > 300, c::toString);
        assertEquals("growing", gatun.behaviour().get("busy 1 stats.srp.mcast_tx"));
        final Map<String, String> differences = new TreeMap<>();
        c.behaviour().forEach((key, expected) -> {
            if (!expected.equals(gatun.behaviour().get(key))) {
                differences.put(
                        key, expected + " in C, but " + gatun.behaviour().get(key));
            }
        });
        c.values().forEach((key, expected) -> {
            final double ratio = gatun.values().getOrDefault(key, expected).doubleValue() / expected.doubleValue();
            if (key.matches(".*(_min|\\.mtu|\\.mtt_rx_token)") && (ratio > MAX_RATIO || ratio * MAX_RATIO < 1)) {
                differences.put(key, expected + " in C, but " + gatun.values().get(key));
            }
        });
        assertEquals(Map.of(), differences);
    }

    private static Profile profile(final String mix, final ClusterTransport transport) {
        final boolean isKnet = transport == ClusterTransport.KNET_TWO_LINKS;
        // With this timeout, the load of other tests takes no link down.
        final ClusterSettings plain = ClusterSettings.DEFAULT.withTokenMs(3000).withTransport(transport);
        final ClusterSettings settings = isKnet
                ? plain.with(ClusterSettings.crypto("openssl", "aes256", "sha256"))
                        .with(List.of("knet_pmtud_interval: 2"))
                : plain;
        final Profile profile = new Profile(new TreeMap<>(), new TreeMap<>());
        try (Cluster cluster = new Cluster(new EngineMix(mix), settings, 85).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "counters").join(NODES)) {
            awaitPeriodicWork(cluster, isKnet);
            final Map<String, BigInteger> start = sample(cluster);
            awaitPeriodicWork(cluster, isKnet);
            profile.values().putAll(sample(cluster));
            group.send(NODES, 1, "2000:100:1400");
            group.awaitSent(NODES, 1);
            awaitPeriodicWork(cluster, isKnet);
            classify(profile, "idle ", start, profile.values());
            classify(profile, "busy ", profile.values(), sample(cluster));
            profile.behaviour().keySet().removeIf(key -> key.matches("busy . " + HOLDS));
        }
        return profile;
    }

    /** Waits until each node has held the idle token several times, and has pinged and measured each link again. */
    private static void awaitPeriodicWork(final Cluster cluster, final boolean isKnet) {
        final String periodic = "1 stats\\.srp\\.memb_merge_detect_rx"
                + (isKnet ? "|(\\d) stats\\.knet\\.node(?!\\1).*\\.[rt]x_(pmtu|ping|pong)_packets" : "");
        final Map<String, BigInteger> before = sample(cluster);
        before.keySet().removeIf(key -> !key.matches(periodic));
        Await.until(
                "periodic work",
                () -> {
                    final Map<String, BigInteger> now = sample(cluster);
                    return before.keySet().stream()
                            .filter(key ->
                                    now.get(key).subtract(before.get(key)).intValue() < 4)
                            .findFirst();
                },
                cluster::diagnosis);
    }

    /** Reads the representative and one other node. The key starts with the node id. */
    private static Map<String, BigInteger> sample(final Cluster cluster) {
        final Map<String, BigInteger> values = new TreeMap<>();
        for (final EngineUnderTest engine : List.of(cluster.engine(1), cluster.engine(2))) {
            final String text = engine.run("sh", "-c", "corosync-cmapctl -m stats && corosync-cmapctl runtime.")
                    .orThrow()
                    .output();
            for (final String line : text.lines().toList()) {
                final Matcher found = LINE.matcher(line);
                if (found.matches() && !found.group(1).matches(DEVIATIONS + '|' + CHANCE)) {
                    // Only the client of the process group lives from one sample to the next.
                    final String key = found.group(1).replaceFirst("(service2)\\.\\d+\\.0x\\p{XDigit}+", "$1");
                    if (!key.contains(".0x")) {
                        values.put(engine.nodeId() + " " + key, new BigInteger(found.group(2)));
                    }
                }
            }
        }
        return values;
    }

    private static void classify(
            final Profile profile,
            final String phase,
            final Map<String, BigInteger> before,
            final Map<String, BigInteger> after) {
        after.forEach((key, value) -> {
            final String behaviour;
            if (value.bitCount() >= Integer.SIZE) {
                behaviour = "unset";
            } else if (!key.matches(MEASURED) && !value.equals(before.get(key))) {
                behaviour = "growing";
            } else {
                behaviour = value.signum() == 0 && !key.matches(". (" + FORMATION + ')') ? "zero" : "constant";
            }
            profile.behaviour().put(phase + key, behaviour);
        });
    }
}
