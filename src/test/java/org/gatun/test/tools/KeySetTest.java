package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that Gatun and C corosync have the same cmap and stats keys with the same types, and the same values unless
 * these are node-specific.
 */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KeySetTest {
    /** Matches a row of the table in docs/DEVIATIONS.md: key, when, corosync, Gatun, reason. */
    private static final Pattern ROW =
            Pattern.compile("\\| `([^`]+)` \\| after a reload \\| (absent|present) \\| (absent|present) \\| .*");

    private static final Duration PAUSE = Duration.ofMillis(1500);
    /** Matches counters and keys with node-specific values. */
    private static final String NODE_SPECIFIC =
            "(stats\\..*|runtime\\.services\\..*[rt]x|runtime\\.members\\..*\\.join_count|nodelist\\.local_node_pos"
                    + "|runtime\\.votequorum\\.this_node_id|system\\.state_dir|totem\\.interface\\.\\d\\.bindnetaddr) \\(.*";
    /** Matches the keys that only Gatun has. */
    private static final Pattern GATUN = Pattern.compile("(stats\\.engine\\.|runtime\\.safe_delivery ).*");

    /** Returns one line per key with its type and, unless it is node-specific, its value. Omits Gatun-only keys. */
    private static String keys(final EngineUnderTest engine, final int peer) {
        final TreeMap<String, String> keys = new TreeMap<>();
        for (final String[] command : new String[][] {{"corosync-cmapctl"}, {"corosync-cmapctl", "-m", "stats"}}) {
            engine.run(command)
                    .orThrow()
                    .output()
                    .lines()
                    .filter(line -> !GATUN.matcher(line).matches() && !CorosyncTools.isNewerThanPeer(line))
                    .forEach(line -> {
                        final String key = line.replaceFirst(" = .*", "")
                                .replaceFirst("(ipcs\\.service\\d+)\\.\\d+\\.0x\\p{XDigit}+", "$1.PID.CLIENT")
                                .replace("knet.node" + engine.nodeId() + ".", "knet.nodeOWN.")
                                .replace("knet.node" + peer + ".", "knet.nodePEER.");
                        keys.put(key, key.matches(NODE_SPECIFIC) ? "" : line.replaceFirst(".*? = ", " = "));
                    });
        }
        final List<String> lines = new ArrayList<>();
        keys.forEach((key, value) -> lines.add(key + value));
        assertTrue(lines.size() > 100, lines::toString);
        return String.join("\n", lines);
    }

    /**
     * Returns the lines that only one engine has. Node-specific keys are listed without their type and with N for
     * numbers.
     */
    private static Set<String> differences(final String c, final String gatun) {
        final Set<String> differences = new TreeSet<>();
        c.lines()
                .filter(line -> gatun.lines().noneMatch(line::equals))
                .forEach(line -> differences.add("corosync: " + normalize(line)));
        gatun.lines()
                .filter(line -> c.lines().noneMatch(line::equals))
                .forEach(line -> differences.add("gatun: " + normalize(line)));
        return differences;
    }

    private static String normalize(final String line) {
        return line.matches(NODE_SPECIFIC) ? line.replaceFirst(" \\(.*", "").replaceAll("\\.\\d+\\.", ".N.") : line;
    }

    /**
     * Asserts that the keys differ as expected. Ignores schedmiss keys, which exist only after a scheduling pause; see
     * {@link #shouldReportSchedulingPausesLikeCorosync}.
     */
    private static void assertDifferences(final Set<String> expected, final String what, final Cluster cluster) {
        final Set<String> differences = differences(keys(cluster.engine(1), 2), keys(cluster.engine(2), 1));
        differences.removeIf(line -> line.contains(" stats.schedmiss."));
        assertEquals(expected, differences, what);
    }

    /** Returns the table of docs/DEVIATIONS.md in the format of {@link #differences}. */
    private static Set<String> tableAfterReload() throws IOException {
        final Set<String> rows = new TreeSet<>();
        for (final String line : Files.readAllLines(CheckoutPaths.root().resolve("docs/DEVIATIONS.md"))) {
            final Matcher row = ROW.matcher(line);
            if (row.matches()) {
                rows.add((row.group(2).equals("present") ? "corosync: " : "gatun: ") + row.group(1));
            }
        }
        assertFalse(rows.isEmpty());
        return rows;
    }

    @ParameterizedTest
    @CsvSource({
        "UDPU_IPV4, ''",
        "UDP_MULTICAST_IPV4, ''",
        "KNET_TWO_LINKS, ''",
        "KNET_TWO_LINKS, 'wait_for_all: 1\nlast_man_standing: 1\nauto_tie_breaker: 1\nauto_tie_breaker_node: lowest'",
        "UDPU_IPV4, 'expected_votes_tracking: 1\nallow_downscale: 1'"
    })
    void shouldHaveTheSameKeys(final ClusterTransport transport, final String quorum) throws IOException {
        try (Cluster cluster = new Cluster(new EngineMix("CGC"), ClusterSettings.QUICK.withTransport(transport), 81)) {
            cluster.engines()
                    .forEach(
                            engine -> engine.editConfiguration(
                                    text -> text.replace(
                                                    "provider: corosync_votequorum",
                                                    "provider: corosync_votequorum\n" + quorum)
                                            + "resources {\nsystem {\nmemory_used {\nrecovery: watchdog\n}\n}\n}\npload {\ncount: 5\n}\ngatun {\nidle_strategy: block\n}\n"));
            cluster.start();
            assertDifferences(Set.of(), "new ring", cluster);
            cluster.record(1, "keys");
            cluster.record(2, "keys");
            assertDifferences(Set.of(), "with clients", cluster);
            cluster.engine(1).run("corosync-cfgtool", "-R").orThrow();
            // The tool returns as soon as the local node has replied.
            Await.untilTrue(
                    "a reload on node 2",
                    () -> keys(cluster.engine(2), 1).contains("config.reload_in_progress (u8) = 0"),
                    cluster::diagnosis);
            assertDifferences(tableAfterReload(), "after a reload", cluster);
            cluster.engine(3).kill();
            cluster.awaitRing(List.of(1, 2));
            assertDifferences(tableAfterReload(), "after the end of a node", cluster);
        }
    }

    @Test
    void shouldReportSchedulingPausesLikeCorosync() throws InterruptedException {
        try (Cluster c = new Cluster(new EngineMix("C"), ClusterSettings.QUICK, 82).start();
                Cluster gatun = new Cluster(new EngineMix("G"), ClusterSettings.QUICK, 83).start()) {
            final List<String> keys = new ArrayList<>();
            for (final Cluster cluster : List.of(c, gatun)) {
                final EngineUnderTest engine = cluster.engine(1);
                engine.pause();
                Thread.sleep(PAUSE);
                engine.resume();
                Await.until(
                        "a log line about the pause",
                        () -> engine.log().stream()
                                        .anyMatch(line -> line.matches(".*warning \\[MAIN  \\] "
                                                + "Corosync main process was not scheduled \\(@\\d+\\) for \\d+\\.\\d{4} ms \\(threshold is 800\\.0000 ms\\)\\. "
                                                + (cluster == c ? "Consider .*" : "The cause is unknown\\.")))
                                ? Optional.empty()
                                : Optional.of("none"),
                        cluster::diagnosis);
                keys.add(keys(engine, 0));
                engine.run("corosync-cmapctl", "-C", "schedmiss").orThrow();
                keys.add(keys(engine, 0));
            }
            assertEquals(Set.of(), differences(keys.get(0), keys.get(2)));
            assertTrue(keys.get(0).contains("stats.schedmiss.0.delay (flt)"), keys.get(0));
            assertEquals(Set.of(), differences(keys.get(1), keys.get(3)));
        }
    }
}
