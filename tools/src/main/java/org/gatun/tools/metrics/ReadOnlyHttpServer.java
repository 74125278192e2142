package org.gatun.tools.metrics;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves one GET or HEAD request per connection. At its connection limits it closes the oldest connection. The JDK's
 * HTTP server refuses the newest instead, which lets idle connections lock every other client out. Thread-safe.
 */
final class ReadOnlyHttpServer implements AutoCloseable {
    /** The limit on connections that have sent nothing. They have no buffers, and cannot evict a request. */
    private static final int MAX_IDLE = 512;
    /** The number of requests in progress whose buffers fit into this process's small heap. */
    private static final int MAX_EXCHANGES = 64;

    private static final int BACKLOG = 4096;
    private static final int MAX_HEAD_BYTES = 16_384;
    private static final int READ_TIMEOUT_MS = 10_000;
    private static final long ACCEPT_RETRY_NS = 1_000_000_000;
    private static final Pattern REQUEST_LINE =
            Pattern.compile("(\\S++) (?:http://[^/\\s]++)?([^?\\s]++)\\S*+ HTTP/1\\.\\d\n");
    private static final Pattern ACCEPT = Pattern.compile("\nAccept:(.*)", Pattern.CASE_INSENSITIVE);
    /** The policy lets a page run only its own script, even if a node name contains markup. */
    private static final String RESPONSE_HEAD = """
        HTTP/1.1 %s\r
        Content-Type: %s\r
        Content-Length: %s\r
        Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; \
        img-src data:\r
        X-Content-Type-Options: nosniff\r
        Cache-Control: no-cache\r
        Allow: GET, HEAD\r
        Connection: close\r
        \r
        """;

    /** The body of a response, and its media type. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
    record Content(String type, byte[] bytes) {
        static final Content EMPTY = new Content("text/plain", new byte[0]);
    }

    /** Produces the content of one path. Called concurrently. */
    interface Resource {
        /** Returns the content for the value of the request's Accept header, which is empty if there is none. */
        Content get(String accept) throws IOException;
    }

    private final ServerSocket listener;
    private final Map<String, Resource> resources;
    private final Consumer<String> log;
    private final EvictingExecutor idle = new EvictingExecutor(MAX_IDLE);
    private final EvictingExecutor exchanges = new EvictingExecutor(MAX_EXCHANGES);

    /**
     * Starts serving the resources by path.
     *
     * @throws IOException if the address cannot be bound
     */
    ReadOnlyHttpServer(
            final InetSocketAddress address, final Map<String, Resource> resources, final Consumer<String> log)
            throws IOException {
        this.resources = resources;
        this.log = log;
        listener = new ServerSocket(address.getPort(), BACKLOG, address.getAddress());
        Thread.ofVirtual().name("http-acceptor").start(this::accept);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                final Socket socket = listener.accept();
                idle.execute(() -> awaitRequest(socket));
            } catch (final IOException e) {
                if (!listener.isClosed()) {
                    log.accept("cannot accept a connection: " + e.getMessage());
                    LockSupport.parkNanos(ACCEPT_RETRY_NS);
                }
            }
        }
    }

    private void awaitRequest(final Socket socket) {
        try {
            socket.setSoTimeout(READ_TIMEOUT_MS);
            final int first = socket.getInputStream().read();
            if (first >= 0) {
                exchanges.execute(() -> exchange(socket, (char) first));
                return;
            }
        } catch (final IOException e) {
            // The connection was reset, timed out or was evicted.
        }
        close(socket);
    }

    private void exchange(final Socket socket, final char first) {
        try (socket) {
            socket.setTcpNoDelay(true);
            respond(socket, readHead(new BufferedInputStream(socket.getInputStream()), first));
        } catch (final IOException e) {
            // The connection was reset, timed out or was evicted, or its request is too long.
        } catch (final RuntimeException e) {
            log.accept("cannot serve a request: " + e);
        }
    }

    /** Reads the request line and the headers, without carriage returns. */
    private static String readHead(final InputStream in, final char first) throws IOException {
        final StringBuilder head = new StringBuilder().append(first);
        for (int count = 1; count < MAX_HEAD_BYTES; count++) {
            final int next = in.read();
            if (next < 0) {
                break;
            }
            if (next == '\n' && head.charAt(head.length() - 1) == '\n') {
                return head.toString();
            }
            if (next != '\r') {
                head.append((char) next);
            }
        }
        throw new IOException("the request headers are incomplete or too long");
    }

    private void respond(final Socket socket, final String head) throws IOException {
        final Matcher request = REQUEST_LINE.matcher(head);
        if (!request.lookingAt()) {
            writeHead(socket, "400 Bad Request", Content.EMPTY);
            return;
        }
        final boolean isGet = "GET".equals(request.group(1));
        final Resource resource = resources.get(request.group(2));
        if (resource == null) {
            writeHead(socket, "404 Not Found", Content.EMPTY);
        } else if (!isGet && !"HEAD".equals(request.group(1))) {
            writeHead(socket, "405 Method Not Allowed", Content.EMPTY);
        } else {
            final Matcher accept = ACCEPT.matcher(head);
            final Content content = resource.get(accept.find() ? accept.group(1).strip() : "");
            writeHead(socket, "200 OK", content);
            if (isGet) {
                socket.getOutputStream().write(content.bytes());
            }
        }
    }

    private static void writeHead(final Socket socket, final String status, final Content content) throws IOException {
        socket.getOutputStream()
                .write(RESPONSE_HEAD
                        .formatted(status, content.type(), content.bytes().length)
                        .getBytes(StandardCharsets.US_ASCII));
    }

    private void close(final Closeable socket) {
        try {
            socket.close();
        } catch (final IOException e) {
            log.accept("cannot close a socket: " + e.getMessage());
        }
    }

    /** Stops listening, and closes the connections. */
    @Override
    public void close() {
        close(listener);
        idle.close();
        exchanges.close();
    }
}
