package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.LinkFaults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the report and the exit status of {@code gatun status} under faults, against Gatun and C corosync. */
@Tag("interop")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StatusTest {

    private static CommandRunner.Result status(final EngineUnderTest engine, final String... options) {
        return engine.run(Stream.concat(Stream.of(CheckoutPaths.gatun().toString(), "status"), Stream.of(options))
                .toArray(String[]::new));
    }

    private static void await(
            final List<EngineUnderTest> engines, final int exitStatus, final String start, final String... options) {
        for (final EngineUnderTest engine : engines) {
            Await.until(
                    start + " on " + engine,
                    () -> {
                        final CommandRunner.Result result = status(engine, options);
                        return result.status() == exitStatus && result.output().startsWith(start)
                                ? Optional.empty()
                                : Optional.of(result.toString());
                    },
                    () -> engine.lastLogLines(20));
        }
    }

    @Test
    void shouldFollowAClusterFromHealthyToDown() {
        // With libknet, the load of other tests cannot make the engine report a degraded link.
        try (Cluster cluster = new Cluster(
                        new EngineMix("LCC"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS), 107)
                .start()) {
            final List<EngineUnderTest> both = cluster.engines().subList(0, 2);
            await(both, 0, "OK: 3 of 3 nodes, quorate with 3 votes of 3, 2 needed; links of 2 nodes UNKNOWN\n");
            await(both, 0, "{\"status\":\"OK\",\"problems\":[],", "--json");
            for (final String invalid : List.of("--jsn", "--timeout=0", "node1")) {
                assertEquals(3, status(cluster.engine(1), invalid).status(), invalid);
            }
            both.forEach(engine -> cluster.network()
                    .setFaults(
                            3, engine.nodeId(), faults -> faults.withCut(true).withOnly(LinkFaults.IPV6)));
            both.forEach(engine -> await(
                    List.of(engine),
                    1,
                    "WARNING: link 1 is DOWN between node%1$d (%1$d) and node3 (3). Addresses: node%1$d (%1$d) has fd77::%1$d on eth0, node3 (3) has fd77::3\n"
                            .formatted(engine.nodeId())));
            cluster.engine(3).stop();
            await(both, 1, "WARNING: the ring is missing node3 (3)\n");
            final String report = status(cluster.engine(1)).output();
            assertTrue(
                    report.matches(
                            "(?s).* 3  node3  MISSING .*\nRecent changes.*(node3 (left|exited)|lost with node3).*"),
                    report);
            cluster.network().partition(List.of(List.of(1), List.of(2), List.of(3)));
            await(both, 2, "CRITICAL: this partition has no quorum\n");
            both.forEach(EngineUnderTest::pause);
            await(both, 2, "CRITICAL: the local engine is not responding", "--timeout=1");
            both.forEach(EngineUnderTest::kill);
            await(
                    both,
                    2,
                    "{\"status\":\"CRITICAL\",\"problems\":[{\"severity\":\"CRITICAL\",\"id\":\"engine-down\"",
                    "--json");
        }
    }

    private static void awaitReport(final EngineUnderTest engine, final String pattern, final String... options) {
        Await.until(
                pattern + " on " + engine,
                () -> {
                    final String report = status(engine, options).output();
                    return report.matches("(?s)" + pattern) ? Optional.empty() : Optional.of(report);
                },
                () -> engine.lastLogLines(20));
    }

    @Test
    void shouldWarnOfTheConfigurationOfOtherMembers() {
        try (Cluster cluster = new Cluster(new EngineMix("GGC"), ClusterSettings.QUICK, 111).start();
                MetricsServerFixture exporter = new MetricsServerFixture(cluster.engine(1))) {
            final EngineUnderTest two = cluster.engine(2);
            two.editConfiguration(text -> text.replace("token: 1000", "token: 1700"));
            awaitReport(cluster.engine(1), "WARNING: corosync.conf.* differs .* on node2 \\(2\\): totem.token\\. .*");

            cluster.engine(3).editConfiguration(text -> text.replace("token: 1000", "token: 1000\nconfig_version: 7"));
            cluster.engine(3).run("corosync-cfgtool", "-R").orThrow();
            awaitReport(
                    cluster.engine(1),
                    "WARNING: [^\n]* / node3 \\(3\\) in totem.config_version \\(0 / 7\\).*"
                            + "node1 \\(1\\) / node2 \\(2\\) in totem.token \\(1000 / 1700\\).*");

            two.editConfiguration(text -> text.replace("token: 1700", "token: soon"));
            cluster.engine(3).run("corosync-cfgtool", "-R").orThrow();
            awaitReport(cluster.engine(1), "WARNING: the last reload failed on node2 \\(2\\): [^\n]*conf:\\d+.*");
            assertTrue(exporter.text("/metrics").matches("(?s).*\ncorosync_health_problem\\{[^\n]*reload-refused.*"));
            assertTrue(exporter.text("/health").contains("\"id\":\"reload-refused\""));

            two.editConfiguration(text -> text.replace("token: soon", "token: 1000"));
            for (final EngineUnderTest engine : cluster.engines().subList(0, 2)) {
                engine.editConfiguration(text -> text.replace("token: 1000", "token: 1000\nconfig_version: 7"));
            }
            cluster.engine(3).run("corosync-cfgtool", "-R").orThrow();
            await(List.of(cluster.engine(1)), 0, "OK: 3 of 3 nodes");
        }
    }

    @Test
    void shouldShowADeadLinkBetweenTwoOtherNodesAndTheGroups() {
        try (Cluster cluster = new Cluster(
                                new EngineMix("GLC"),
                                ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS),
                                110)
                        .start();
                MetricsServerFixture exporter = new MetricsServerFixture(cluster.engine(1))) {
            cluster.record(3, "orders");
            cluster.network().setFaults(3, 2, faults -> faults.withCut(true).withOnly(LinkFaults.IPV6));
            final String problem =
                    "link 1 is DOWN between node2 (2) and node3 (3). Addresses: node2 (2) has fd77::2, node3 (3) has fd77::3";
            awaitReport(
                    cluster.engine(1),
                    "WARNING: " + Pattern.quote(problem) + "\n.*; links of 1 node UNKNOWN\n.*"
                            + "\n +2  node2  member +0 [^\n]*\n +1 [^\n]* - +DOWN"
                            + "\n +3  node3  member +0  UNKNOWN  UNKNOWN +-\n.*"
                            + "\norders +0 +0 +1  3:\\d+\n.*");
            Await.until(
                    "the problem in a successful response from /health",
                    () -> Optional.of(exporter.text("/health")).filter(text -> !text.contains(problem)),
                    cluster::diagnosis);
        }
    }

    private static void awaitSamples(
            final MetricsServerFixture exporter, final Cluster cluster, final String... samples) {
        Await.until(
                String.join(", ", samples),
                () -> {
                    final String text = exporter.text("/metrics");
                    return text.lines().toList().containsAll(List.of(samples)) ? Optional.empty() : Optional.of(text);
                },
                cluster::diagnosis);
    }

    @Test
    @Tag("full")
    void shouldReportForwardSecrecyOnlyWithoutLegacyPeers() {
        final ClusterSettings settings = ClusterSettings.QUICK
                .withTransport(ClusterTransport.KNET_IPV4)
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
        try (Cluster cluster = new Cluster(new EngineMix("GGLC"), settings, 109).start();
                MetricsServerFixture exporter = new MetricsServerFixture(cluster.engine(1))) {
            final EngineUnderTest gatun = cluster.engine(1);
            final String note = "\nNo forward secrecy or replay protection.*";
            final List<EngineUnderTest> legacy = cluster.engines().subList(2, 4);
            awaitReport(gatun, ".*shared key with nodes 3 4\nProtection: session keys with node 2" + note);
            awaitReport(
                    gatun, ".*\"protection\":\"shared-key\",\"forward_secrecy\":false.*\"session-keys\".*", "--json");
            legacy.forEach(engine -> awaitReport(engine, ".*shared key with all reachable peers" + note));
            await(legacy, 0, "OK: 4 of 4 nodes");
            awaitSamples(
                    exporter,
                    cluster,
                    "corosync_forward_secrecy 0.0",
                    "corosync_peer_protection{node_id=\"2\",protection=\"session-keys\"} 1.0",
                    "corosync_peer_protection{node_id=\"4\",protection=\"shared-key\"} 1.0");
            assertTrue(exporter.text("/metrics").matches("(?s).*\ncorosync_engine_session_handshakes_total [1-9].*"));

            legacy.forEach(EngineUnderTest::stop);
            awaitSamples(exporter, cluster, "corosync_forward_secrecy 1.0");
            awaitReport(gatun, "(?!.*No forward secrecy).*node4  MISSING.*session keys with all reachable peers.*");
        }
    }

    @Test
    void shouldNameAWrongKeyAndARejectedSourceAddress() {
        final ClusterSettings settings = ClusterSettings.QUICK
                .withTransport(ClusterTransport.KNET_IPV4)
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
        try (Cluster cluster = Cluster.bridged(new EngineMix("GGC"), settings)) {
            cluster.engine(2).editConfiguration(text -> text.replace("k3y-", "key-"));
            final String second = cluster.engine(2).host().ipv4();
            final String third = misconfigureAddress(cluster, 3);
            cluster.engines().forEach(EngineUnderTest::start);
            awaitReport(
                    cluster.engine(1),
                    ".*: wrong key [^\n]* from node2 \\(2\\) at " + second
                            + "\nWARNING: rejected source address [^\n]* from node3 \\(3\\) at " + third + "\n.*");
        }
    }

    @Test
    void shouldNameARejectedSourceAddressWithUdpu() {
        try (Cluster cluster = Cluster.bridged(new EngineMix("GC"), ClusterSettings.QUICK)) {
            final String address = misconfigureAddress(cluster, 2);
            cluster.engines().forEach(EngineUnderTest::start);
            awaitReport(cluster.engine(1), ".*: rejected source address [^\n]* node2 \\(2\\) at " + address + "\n.*");
        }
    }

    /** Gives node 1 a wrong address for another node, and returns the true one. */
    private static String misconfigureAddress(final Cluster cluster, final int nodeId) {
        final String address = cluster.engine(nodeId).host().ipv4();
        cluster.engine(1).editConfiguration(text -> text.replace(address + '\n', address + "0\n"));
        return address;
    }

    private static Cluster udpuWithQuorum(final String section) {
        final Cluster cluster =
                new Cluster(new EngineMix("GC"), ClusterSettings.QUICK.withTransport(ClusterTransport.UDPU_IPV4), 108);
        cluster.engines()
                .forEach(engine ->
                        engine.editConfiguration(text -> text.replace("provider: corosync_votequorum", section)));
        return cluster;
    }

    private static void runDevice(final EngineUnderTest engine, final String commands) {
        CommandRunner.run(engine.onHost(List.of(CPrograms.voteDevice().toString())), commands)
                .orThrow();
    }

    @Test
    @Tag("full")
    void shouldWarnOfALostQuorumDevice() {
        try (Cluster cluster = udpuWithQuorum(
                        "provider: corosync_votequorum\ndevice {\nmodel: net\nvotes: 1\ntimeout: 300000\n}")
                .start()) {
            await(cluster.engines(), 1, "WARNING: the quorum device is not registered on node1 (1), node2 (2). ");
            cluster.engines().forEach(engine -> runDevice(engine, "register disk\npoll disk 1\n"));
            await(cluster.engines(), 0, "OK: 2 of 2 nodes, quorate with 3 votes of 3, 2 needed\n");
            runDevice(cluster.engine(2), "poll disk 0\n");
            await(cluster.engines(), 1, "WARNING: the quorum device does not vote for node2 (2). ");
        }
    }

    @Test
    @Tag("full")
    void shouldWarnWithoutAQuorumProvider() {
        try (Cluster cluster = udpuWithQuorum("")) {
            cluster.engines().forEach(EngineUnderTest::start);
            await(
                    cluster.engines(),
                    1,
                    "WARNING: quorum.provider is not set, so every partition is quorate\n2 of 2 nodes, no quorum provider\n");
            cluster.engines().forEach(engine -> awaitReport(engine, ".*member\n.*No encryption, authentication.*"));
        }
    }
}
