package org.gatun.tools.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.gatun.engine.config.HostResolver;
import org.gatun.ipc.api.IpcEndpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetricsServerTest {
    private static final Path DOCS = Path.of("..", "docs", "METRICS.md");

    private static HttpURLConnection request(final MetricsServer server, final String method, final String path)
            throws IOException {
        final HttpURLConnection connection = (HttpURLConnection)
                URI.create("http:/" + server.address() + path).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setRequestProperty("Accept", "application/openmetrics-text; version=1.0.0");
        return connection;
    }

    private static MetricsServer serverWithoutEngine(final Consumer<String> log) throws IOException {
        final IpcEndpoint nobody = IpcEndpoint.standard()
                .withNames("", "-nobody-" + ProcessHandle.current().pid());
        return new MetricsServer(
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), nobody, Duration.ofSeconds(5), log);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GET /metr"})
    void shouldServeBesideConnectionsThatStall(final String sent) throws IOException {
        final List<Socket> stalled = new ArrayList<>();
        try (MetricsServer server = serverWithoutEngine(line -> {})) {
            for (int i = 0; i < 100; i++) {
                stalled.add(new Socket(
                        server.address().getAddress(), server.address().getPort()));
                stalled.getLast().getOutputStream().write(sent.getBytes(StandardCharsets.UTF_8));
            }
            assertEquals(200, request(server, "GET", "/metrics").getResponseCode());
        } finally {
            for (final Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void shouldServeWithoutAnEngine() throws IOException {
        final BlockingQueue<String> log = new LinkedBlockingQueue<>();
        try (MetricsServer server = serverWithoutEngine(log::add)) {
            final HttpURLConnection metrics = request(server, "GET", "/metrics");
            assertTrue(metrics.getContentType().startsWith("application/openmetrics-text"), metrics::getContentType);
            final String text = new String(metrics.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(text.contains("\ncorosync_up 0.0\n") && text.endsWith("# EOF\n"), text);
            assertTrue(
                    text.contains(
                            "\ncorosync_health_problem{id=\"engine-down\",nodes=\"\",severity=\"critical\"} 1.0\n"),
                    text);
            final String page = new String(
                    request(server, "GET", "/ring.json").getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(page.contains("\"host\":\"" + HostResolver.ofSystem().nodeName() + '"'), page);
            assertTrue(log.remove().startsWith("cannot connect to the engine: "));
            assertEquals(200, request(server, "HEAD", "/metrics").getResponseCode());
            final HttpURLConnection health = request(server, "GET", "/health");
            assertEquals(503, health.getResponseCode());
            assertTrue(new String(health.getErrorStream().readAllBytes(), StandardCharsets.UTF_8)
                    .contains("\"engine-down\""));
            assertEquals(503, request(server, "HEAD", "/health").getResponseCode());
            assertEquals(405, request(server, "POST", "/metrics").getResponseCode());
            assertEquals(404, request(server, "GET", "/metrics/more").getResponseCode());
            final HttpURLConnection large = request(server, "GET", "/metrics");
            large.setRequestProperty("Large", "x".repeat(100_000));
            assertThrows(IOException.class, large::getInputStream, "oversized request headers must be rejected");
            assertTrue(log.isEmpty(), "the unreachable engine is logged only once");
        }
    }

    /** To update the documentation, paste the output of {@code bin/gatun metrics --list}. */
    @Test
    void shouldMatchMetricsDocumentation() throws IOException {
        final String docs = Files.readString(DOCS);
        assertEquals(MetricsDocGenerator.markdown(), docs.substring(docs.indexOf("- `corosync_up`")));
    }
}
