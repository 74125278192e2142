package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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

/**
 * Has a real Prometheus scrape {@code gatun metrics}, and checks the shipped alert rules and all queries of the Grafana
 * dashboard.
 */
@Tag("full")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PrometheusTest {
    private static final String SERVER = "http://127.0.0.1:9090/api/v1/";
    private static final Path SHARE = CheckoutPaths.root().resolve("target/image/share");
    private static final Pattern QUERY = Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final String CONFIGURATION = """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: [rules.yml, replica.yml]
        scrape_configs: [{job_name: corosync, static_configs: [{targets: ['127.0.0.1:19405']}]}]
        """;
    /** Stands in for the meters of an application's replica, which {@code gatun metrics} does not export. */
    private static final String REPLICA = """
        groups:
          - name: replica
            rules:
              - {record: gatun_replica_role, expr: vector(1), labels: {replica: r, role: leader}}
              - {record: gatun_replica_role, expr: vector(0), labels: {replica: r, role: follower}}
              - {record: gatun_replica_lag, expr: vector(0), labels: {replica: r}}
              - {record: gatun_replica_stalls_total, expr: vector(0), labels: {replica: r}}
              - {record: gatun_replica_commit_seconds_bucket, expr: vector(time()), labels: {replica: r, le: '0.001'}}
              - {record: gatun_replica_commit_seconds_bucket, expr: vector(time()), labels: {replica: r, le: +Inf}}
        """;

    private static List<String> configure(final Path directory) throws IOException {
        final Path rules = SHARE.resolve("prometheus/corosync.rules.yml");
        CommandRunner.run("promtool", "check", "rules", rules.toString()).orThrow();
        Files.createDirectories(directory);
        // Makes alerts fire immediately instead of after their waiting period.
        Files.writeString(
                directory.resolve("rules.yml"), Files.readString(rules).replaceAll("for: \\w+", "for: 0s"));
        Files.writeString(directory.resolve("replica.yml"), REPLICA);
        Files.writeString(directory.resolve("prometheus.yml"), CONFIGURATION);
        return List.of(
                "prometheus",
                "--config.file=" + directory.resolve("prometheus.yml"),
                "--storage.tsdb.path=" + directory.resolve("data"),
                "--web.listen-address=127.0.0.1:9090");
    }

    /** Returns the dashboard's queries with the Grafana variables substituted. */
    private static List<String> queries() throws IOException {
        return QUERY.matcher(Files.readString(SHARE.resolve("grafana/corosync.json")))
                .results()
                .map(found -> found.group(1)
                        .replace("\\\"", "\"")
                        .replace("$instance", ".*")
                        .replace("$replica", ".*")
                        .replace("$__rate_interval", "5m"))
                .toList();
    }

    private static void awaitResult(final MetricsServerFixture page, final String query, final Cluster cluster) {
        Await.until(
                "a result for " + query,
                () -> {
                    final String response =
                            page.textAt(SERVER + "query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
                    return response.contains("\"value\":[") ? Optional.empty() : Optional.of(response);
                },
                cluster::diagnosis);
    }

    @Test
    void shouldServeDashboardQueriesAndFireAlerts() throws IOException {
        TestPrerequisite.require(TestPrerequisite.PROMETHEUS);
        try (Cluster cluster = new Cluster(
                        new EngineMix("GGC"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS), 103)
                .start()) {
            final EngineUnderTest engine = cluster.engine(1);
            try (MetricsServerFixture page = new MetricsServerFixture(engine);
                    ToolRunner.ToolProcess prometheus = new ToolRunner.ToolProcess(
                            engine, configure(engine.configuration().resolveSibling("prometheus")))) {
                prometheus.awaitMatch(".*Server is ready to receive web requests.*");
                final List<String> queries = queries();
                assertTrue(queries.size() > 10, queries::toString);
                queries.forEach(query -> awaitResult(page, query, cluster));
                assertFalse(page.textAt(SERVER + "alerts").contains("node-missing"), "too early");
                cluster.engine(3).kill();
                awaitResult(
                        page,
                        "ALERTS{alertname=\"CorosyncProblem\",alertstate=\"firing\",id=\"node-missing\"}",
                        cluster);
                final String alerts = page.textAt(SERVER + "alerts");
                assertTrue(alerts.contains("Affected nodes: 3. For details"), alerts);
                engine.kill();
                awaitResult(page, "ALERTS{id=\"engine-down\",severity=\"critical\",alertstate=\"firing\"}", cluster);
                page.stopServer();
                awaitResult(page, "ALERTS{alertname=\"CorosyncExporterDown\",alertstate=\"firing\"}", cluster);
            }
        }
    }
}
