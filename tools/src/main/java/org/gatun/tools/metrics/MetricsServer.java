package org.gatun.tools.metrics;

import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.gatun.client.CsException;
import org.gatun.tools.metrics.ReadOnlyHttpServer.Content;
import org.gatun.tools.metrics.ReadOnlyHttpServer.Resource;
import org.gatun.tools.observe.ClusterHealth;
import org.gatun.tools.observe.EngineSnapshotReader;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.status.RecentChanges;
import org.gatun.tools.status.StatusJson;

/**
 * An HTTP server for an engine's metrics and the status page of its ring. It keeps serving while the engine is down.
 */
public final class MetricsServer implements AutoCloseable {
    /**
     * How long a reading of the engine is cached, in nanoseconds. This bounds the load that unauthenticated clients can
     * put on the engine.
     */
    private static final long CACHE_NS = 1_000_000_000;

    private final EngineSnapshotReader reader;
    private final Consumer<String> log;
    private final ReadOnlyHttpServer server;

    private final ExpositionFormatWriter openMetrics =
            OpenMetricsTextFormatWriter.builder().build();
    private final ExpositionFormatWriter plain =
            PrometheusTextFormatWriter.builder().build();
    private final EngineMetrics metrics = new EngineMetrics();
    private final RecentChanges changes = new RecentChanges();
    private volatile EngineState latest;
    private String lastLogged = "";

    /**
     * Starts the server.
     *
     * @param log receives a message when the engine becomes reachable or unreachable, or a request fails
     * @throws IOException if the address cannot be bound
     */
    public MetricsServer(final InetSocketAddress address, final EngineSnapshotReader reader, final Consumer<String> log)
            throws IOException {
        this.reader = reader;
        this.log = log;
        server = new ReadOnlyHttpServer(
                address,
                Map.of(
                        "/metrics",
                        this::exposition,
                        "/ring.json",
                        accept -> new Content("application/json", ring().getBytes(StandardCharsets.UTF_8)),
                        "/",
                        file("page.html", "text/html; charset=utf-8"),
                        "/page.css",
                        file("page.css", "text/css; charset=utf-8"),
                        "/page.js",
                        file("page.js", "text/javascript; charset=utf-8")),
                log);
    }

    /** Returns the bound address, with the actual port if port 0 was requested. */
    public InetSocketAddress address() {
        return server.address();
    }

    private static Resource file(final String name, final String type) throws IOException {
        try (InputStream file = MetricsServer.class.getResourceAsStream(name)) {
            final Content content = new Content(type, file.readAllBytes());
            return accept -> content;
        }
    }

    private Content exposition(final String accept) throws IOException {
        final ExpositionFormatWriter writer = openMetrics.accepts(accept) ? openMetrics : plain;
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        writer.write(text, metrics());
        return new Content(writer.getContentType(), text.toByteArray());
    }

    private MetricSnapshots metrics() {
        return read(metrics::of, reason -> EngineMetrics.none());
    }

    private String ring() {
        return read(
                state -> StatusJson.of(ClusterHealth.of(state), state, changes.upTo(state), Instant.now()),
                failure -> StatusJson.of(ClusterHealth.ofFailure(failure)));
    }

    private <T> T read(final Function<EngineState, T> respond, final Function<CsException, T> onEngineDown) {
        try {
            EngineState state = latest;
            if (state == null || System.nanoTime() - state.atNs() > CACHE_NS) {
                state = reader.read();
                latest = state;
            }
            synchronized (this) {
                logOnChange("connected to the engine");
                changes.observe(state, Instant.now());
                return respond.apply(state);
            }
        } catch (final CsException e) {
            logOnChange("cannot connect to the engine: " + e.getMessage());
            return onEngineDown.apply(e);
        }
    }

    private synchronized void logOnChange(final String what) {
        if (!what.equals(lastLogged)) {
            lastLogged = what;
            log.accept(what);
        }
    }

    /** Stops the server immediately. */
    @Override
    public void close() {
        server.close();
        reader.close();
    }
}
