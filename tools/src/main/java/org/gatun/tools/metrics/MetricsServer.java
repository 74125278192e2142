package org.gatun.tools.metrics;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.gatun.client.CsException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.observe.EngineSnapshotReader;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.status.HostIdentity;
import org.gatun.tools.status.ProblemOnsets;
import org.gatun.tools.status.RecentChanges;
import org.gatun.tools.status.StatusJson;

/**
 * An HTTP server for an engine's metrics, and the health and status page of its ring. It keeps serving while the engine
 * is down.
 */
public final class MetricsServer implements AutoCloseable {
    private static final int BACKLOG = 128;
    private static final Duration OBSERVATION_INTERVAL = Duration.ofSeconds(15);
    private static final String JSON = "application/json";
    /** The number of requests in progress whose buffers fit into this process's small heap. */
    private static final int MAX_EXCHANGES = 64;
    /**
     * How long a reading of the engine is cached, in nanoseconds. This bounds the load that unauthenticated clients can
     * put on the engine.
     */
    private static final long CACHE_NS = 1_000_000_000;
    /**
     * The Content-Security-Policy. The page loads no external resources and runs only its own script, even if a node
     * name contains markup.
     */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:";

    private final CachedReader<Scrape> scrapes;
    /** Separate from the scrapes, which read many more statistics. */
    private final CachedReader<Status> statuses;

    private final Consumer<String> log;
    private final HttpServer server;
    private final EvictingExecutor threads = new EvictingExecutor(MAX_EXCHANGES);

    private final ExpositionFormatWriter openMetrics =
            OpenMetricsTextFormatWriter.builder().build();
    private final ExpositionFormatWriter plain =
            PrometheusTextFormatWriter.builder().build();
    private final EngineMetrics metrics = new EngineMetrics();
    private final RecentChanges changes = new RecentChanges();
    private final ProblemOnsets onsets = new ProblemOnsets();
    private final Thread observer =
            Thread.ofPlatform().daemon().name("observer").unstarted(this::observe);
    private String cluster = "";
    private String lastLogged = "";

    static {
        // Timeouts for receiving a request and sending a response, in seconds. The second includes reading a slow
        // engine.
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        System.setProperty("sun.net.httpserver.maxRspTime", "600");
        // A connection that has sent nothing needs neither a thread nor buffers.
        System.setProperty("jdk.httpserver.maxConnections", "4096");
        // Limit request headers, so that those of all requests in progress fit into the heap.
        System.setProperty("sun.net.httpserver.maxReqHeaderSize", "16384");
    }

    /**
     * Starts the server.
     *
     * @param timeout the time that the engine may take for each response
     * @param log receives a message when the engine becomes reachable or unreachable, or a request fails
     * @throws IOException if the address cannot be bound
     */
    public MetricsServer(
            final InetSocketAddress address,
            final IpcEndpoint endpoint,
            final Duration timeout,
            final Consumer<String> log)
            throws IOException {
        scrapes = new CachedReader<>(
                new EngineSnapshotReader(endpoint, timeout, EngineSnapshotReader.Extra.NONE),
                state -> new Scrape(metrics.of(state), Optional.empty()),
                failure -> new Scrape(EngineMetrics.none(), Optional.of(failure)));
        statuses = new CachedReader<>(
                new EngineSnapshotReader(endpoint, timeout, EngineSnapshotReader.Extra.CLUSTER),
                this::status,
                this::status);
        this.log = log;
        server = HttpServer.create(address, BACKLOG);
        server.setExecutor(threads);
        serve("/metrics", this::serveMetrics);
        serve("/ring.json", exchange -> respond(exchange, HTTP_OK, JSON, statuses.read().json));
        serve("/health", this::serveHealth);
        serveFile("/", "page.html", "text/html; charset=utf-8");
        serveFile("/page.css", "page.css", "text/css; charset=utf-8");
        serveFile("/page.js", "page.js", "text/javascript; charset=utf-8");
        server.start();
        observer.start();
    }

    /** Assesses the cluster without any request too, so that a problem is not dated by the first visit to the page. */
    private void observe() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                Thread.sleep(OBSERVATION_INTERVAL);
                statuses.read();
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (final RuntimeException e) {
                logOnChange("cannot assess the cluster: " + e);
            }
        }
    }

    /** Returns the bound address, with the actual port if port 0 was requested. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    private void serveFile(final String path, final String name, final String type) throws IOException {
        try (InputStream file = MetricsServer.class.getResourceAsStream(name)) {
            final byte[] content = file.readAllBytes();
            serve(path, exchange -> respond(exchange, HTTP_OK, type, content));
        }
    }

    private void serve(final String path, final HttpHandler handler) {
        server.createContext(path, exchange -> {
            // The server accepts a response only after the request body, which should be empty, has been consumed.
            exchange.getRequestBody().close();
            // A context matches every path with its prefix.
            if (!exchange.getRequestURI().getPath().equals(path)) {
                exchange.sendResponseHeaders(HTTP_NOT_FOUND, -1);
            } else if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
                exchange.sendResponseHeaders(HTTP_BAD_METHOD, -1);
            } else {
                try {
                    handler.handle(exchange);
                } catch (final RuntimeException e) {
                    // Log the exception here, because the JDK's HTTP server would swallow it silently.
                    log.accept(path + ": " + e);
                    throw e;
                }
            }
        });
    }

    private static void respond(final HttpExchange exchange, final int status, final String type, final byte[] content)
            throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.getResponseHeaders().set("Cache-Control", "no-cache");
        if ("HEAD".equals(exchange.getRequestMethod())) {
            exchange.sendResponseHeaders(status, -1);
        } else {
            exchange.sendResponseHeaders(status, content.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(content);
            }
        }
    }

    private void serveMetrics(final HttpExchange exchange) throws IOException {
        final ExpositionFormatWriter writer =
                openMetrics.accepts(exchange.getRequestHeaders().getFirst("Accept")) ? openMetrics : plain;
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        final Scrape scrape = scrapes.read();
        // A second wait for a hung engine would exceed Prometheus's default timeout.
        final Status status = scrape.failure().map(this::status).orElseGet(statuses::read);
        writer.write(text, EngineMetrics.withHealth(scrape.metrics(), status.health));
        respond(exchange, HTTP_OK, writer.getContentType(), text.toByteArray());
    }

    /** A warning is no reason to take a node out of service, so only worse states fail. */
    private void serveHealth(final HttpExchange exchange) throws IOException {
        final ClusterHealth health = statuses.read().health;
        final int status = switch (health.severity()) {
            case OK, WARNING -> HTTP_OK;
            case CRITICAL, UNKNOWN -> HTTP_UNAVAILABLE;
        };
        respond(exchange, status, JSON, StatusJson.of(health).getBytes(StandardCharsets.UTF_8));
    }

    private synchronized Status status(final EngineState state) {
        cluster = state.text("totem.cluster_name");
        final ClusterHealth health = ClusterHealth.of(state);
        final Instant now = Instant.now();
        return new Status(health, StatusJson.of(health, state, changes.upTo(state), onsets.observe(health, now), now));
    }

    private synchronized Status status(final CsException failure) {
        final ClusterHealth health = ClusterHealth.ofFailure(failure);
        final Instant now = Instant.now();
        return new Status(health, StatusJson.of(health, HostIdentity.read(cluster), onsets.observe(health, now), now));
    }

    private record Scrape(MetricSnapshots metrics, Optional<CsException> failure) {}

    /**
     * The health and the page's document. Concurrent responses share the bytes, which grow with the square of the ring.
     */
    private static final class Status {
        private final ClusterHealth health;
        private final byte[] json;

        Status(final ClusterHealth health, final String json) {
            this.health = health;
            this.json = json.getBytes(StandardCharsets.UTF_8);
        }
    }

    /** Reads the engine at most once in {@link #CACHE_NS}, and converts each snapshot once. Thread-safe. */
    private final class CachedReader<T> {
        private final EngineSnapshotReader reader;
        private final Function<EngineState, T> convert;
        private final Function<CsException, T> onEngineDown;
        private T latest;
        private long latestNs;

        CachedReader(
                final EngineSnapshotReader reader,
                final Function<EngineState, T> convert,
                final Function<CsException, T> onEngineDown) {
            this.reader = reader;
            this.convert = convert;
            this.onEngineDown = onEngineDown;
        }

        T read() {
            synchronized (MetricsServer.this) {
                if (latest != null && System.nanoTime() - latestNs <= CACHE_NS) {
                    return latest;
                }
            }
            try {
                final EngineState state = reader.read();
                synchronized (MetricsServer.this) {
                    if (latest == null || state.atNs() - latestNs > 0) {
                        logOnChange("connected to the engine");
                        changes.observe(state, Instant.now());
                        latest = convert.apply(state);
                        latestNs = state.atNs();
                    }
                    return latest;
                }
            } catch (final CsException e) {
                logOnChange("cannot connect to the engine: " + e.getMessage());
                return onEngineDown.apply(e);
            }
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
        observer.interrupt();
        server.stop(0);
        threads.close();
        scrapes.reader.close();
        statuses.reader.close();
    }
}
