package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code gatun metrics} against Gatun and C corosync. */
@Tag("interop")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MetricsTest {
    /** Matches the reports of the members, which are for the tools and are not metrics. */
    private static final String NON_METRIC_KEYS = "stats\\.engine\\.(health|journal|links)\\..*";

    /** Matches a line of {@code gatun metrics --list}. The groups are the metric and the key, and either may be absent. */
    private static final Pattern ROW =
            Pattern.compile("- (?:`(\\w+)(?:\\{[^}]*})?` ?)?(?:\\(?`(stats\\.[^`]+)`\\)?)?: .*");

    private static Set<String> keys(final EngineUnderTest engine) {
        final Set<String> keys = new TreeSet<>();
        engine.run("corosync-cmapctl", "-m", "stats")
                .orThrow()
                .output()
                .lines()
                .map(line -> line.replaceFirst(" .*", ""))
                .filter(key -> !key.matches(NON_METRIC_KEYS))
                .forEach(keys::add);
        return keys;
    }

    private static void awaitUp(
            final MetricsServerFixture page, final EngineUnderTest engine, final int up, final Cluster cluster) {
        awaitSample(page, engine, "corosync_up " + up + ".0", cluster);
    }

    private static void awaitSample(
            final MetricsServerFixture page, final EngineUnderTest engine, final String sample, final Cluster cluster) {
        Await.until(
                sample + " beside " + engine,
                () -> {
                    final String text = page.text("/metrics");
                    return text.contains("\n" + sample + "\n") ? Optional.empty() : Optional.of(text);
                },
                cluster::diagnosis);
    }

    /** Asserts that two responses are identical, which shows caching: each query to the engine changes its counters. */
    private static void assertResponsesAreCached(final MetricsServerFixture page, final Cluster cluster) {
        Await.until(
                "two responses from one cached reading",
                () -> {
                    final String text = page.text("/metrics");
                    return text.equals(page.text("/metrics")) ? Optional.empty() : Optional.of(text);
                },
                cluster::diagnosis);
    }

    @Test
    void shouldExportAllStatisticsOfBothEngines() {
        TestPrerequisite.require(TestPrerequisite.PROMETHEUS);
        final Set<String> described = new TreeSet<>();
        final Set<String> metrics = new TreeSet<>();
        CommandRunner.run(CheckoutPaths.gatun().toString(), "metrics", "--list")
                .orThrow()
                .output()
                .lines()
                .map(ROW::matcher)
                .filter(row -> row.matches())
                .forEach(row -> {
                    Optional.ofNullable(row.group(1)).ifPresent(metrics::add);
                    Optional.ofNullable(row.group(2)).ifPresent(described::add);
                });
        final Set<String> unseen = new TreeSet<>(described);
        try (Cluster cluster = new Cluster(
                        new EngineMix("GC"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS), 101)
                .start()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                try (MetricsServerFixture page = new MetricsServerFixture(engine)) {
                    awaitUp(page, engine, 1, cluster);
                    assertResponsesAreCached(page, cluster);
                    engine.pause();
                    awaitUp(page, engine, 0, cluster);
                    engine.resume();
                    awaitUp(page, engine, 1, cluster);
                    cluster.awaitRing(List.of(1, 2));
                    final Set<String> undescribed = new TreeSet<>();
                    for (final String key : keys(engine)) {
                        final List<String> found = described.stream()
                                .filter(one ->
                                        key.matches(one.replace(".", "\\.").replaceAll("\\{\\w+}", "[^.]+")))
                                .toList();
                        unseen.removeAll(found);
                        if (found.isEmpty()) {
                            undescribed.add(key);
                        }
                    }
                    assertEquals(Set.of(), undescribed, () -> "keys without a definition on " + engine);
                    // The exporter may still have a reading cached from before the ring formed again.
                    awaitSample(page, engine, "ha_cluster_corosync_quorate 1.0", cluster);
                    final String text = page.text("/metrics");
                    assertTrue(
                            text.contains("\nha_cluster_corosync_quorate 1.0\n")
                                    && text.contains("\nha_cluster_corosync_quorum_votes{type=\"quorum\"} 2.0\n"),
                            text);
                    final CommandRunner.Result check = CommandRunner.run(List.of("promtool", "check", "metrics"), text);
                    assertTrue(check.isSuccess(), () -> check.output() + text);
                    if (engine.nodeId() == 1) {
                        metrics.removeIf(name -> Pattern.compile("\n" + name + "(_count)?[ {]")
                                .matcher(text)
                                .find());
                        // This ring neither encrypts nor compresses, and a minimum needs a sample.
                        metrics.removeIf(name -> name.contains("_time_min"));
                        // It has no problems either; StatusTest causes some.
                        metrics.remove("corosync_health_problem");
                        assertEquals(Set.of(), metrics, "not there");
                    }
                    engine.kill();
                    awaitUp(page, engine, 0, cluster);
                    engine.start();
                    awaitUp(page, engine, 1, cluster);
                    cluster.awaitRing(List.of(1, 2));
                }
            }
        }
        assertEquals(Set.of(), unseen, "described, but no engine has it");
    }
}
