package org.gatun.test.tools;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.HostThread;

/** Runs {@code gatun metrics} on an engine's host, with an HTTP client in the same network namespace. */
public final class MetricsServerFixture implements AutoCloseable {
    static final String ADDRESS = "http://127.0.0.1:19405";

    private final ToolRunner.ToolProcess server;
    private final HostThread client;

    public MetricsServerFixture(final EngineUnderTest engine) {
        server =
                new ToolRunner.ToolProcess(engine, List.of(CheckoutPaths.gatun().toString(), "metrics"));
        server.await("gatun metrics: serving " + ADDRESS);
        client = new HostThread(engine.host());
    }

    /** Returns the response body for a path of the metrics server. */
    public String text(final String path) {
        return textAt(ADDRESS + path);
    }

    /** Returns the response body for any URL on the host. */
    String textAt(final String address) {
        return client.call(() -> read(address));
    }

    static String read(final String address) throws IOException {
        final URLConnection connection = URI.create(address).toURL().openConnection();
        connection.setReadTimeout((int) Await.TIMEOUT.toMillis());
        try (InputStream content = connection.getInputStream()) {
            return new String(content.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Stops the metrics server. */
    void stopServer() {
        server.close();
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
