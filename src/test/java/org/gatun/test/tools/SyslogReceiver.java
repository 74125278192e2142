package org.gatun.test.tools;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Captures the syslog messages of one process through a socket that replaces /dev/log. Reads on background threads. */
final class SyslogReceiver implements AutoCloseable {
    /** Script that runs a command with a minimal private /dev that contains the socket. */
    private static final String SET_UP = """
        mkdir -p "$0/dev" && mount -t tmpfs tmpfs "$0/dev" && mkdir "$0/dev/shm" && mount --bind /dev/shm "$0/dev/shm"
        for name in null zero random urandom; do
          : >"$0/dev/$name" && mount --bind "/dev/$name" "$0/dev/$name"
        done
        ln -s "$0/devlog" "$0/dev/log" && mount --rbind "$0/dev" /dev && exec "$@"
        """;

    private final Path directory;
    private final ServerSocketChannel server;
    private final List<String> lines = new ArrayList<>();

    /** Creates the socket in the given directory. */
    SyslogReceiver(final Path directory) {
        this.directory = directory;
        final Path socket = directory.resolve("devlog");
        try {
            Files.deleteIfExists(socket);
            // A stream socket, not a datagram socket: the C library supports both.
            server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().start(this::accept);
    }

    /** Wraps a command so that it logs to this receiver. */
    List<String> wrap(final List<String> command) {
        final List<String> all = new ArrayList<>(List.of("unshare", "-m", "sh", "-c", SET_UP, directory.toString()));
        all.addAll(command);
        return all;
    }

    private void accept() {
        try {
            while (true) {
                final SocketChannel channel = server.accept();
                Thread.ofPlatform().daemon().start(() -> read(channel));
            }
        } catch (final IOException e) {
            // Closed.
        }
    }

    /** Reads NUL-terminated messages until the connection closes. */
    private void read(final SocketChannel channel) {
        try (BufferedReader reader = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8))) {
            final StringBuilder line = new StringBuilder();
            for (int c = reader.read(); c >= 0; c = reader.read()) {
                if (c != 0) {
                    line.append((char) c);
                } else {
                    synchronized (lines) {
                        lines.add(line.toString());
                    }
                    line.setLength(0);
                }
            }
        } catch (final IOException e) {
            // The writer has been killed.
        }
    }

    /** Returns the messages received so far, without priority, timestamp and process name. */
    List<String> messages() {
        synchronized (lines) {
            return lines.stream()
                    .map(line -> line.replaceFirst("^<\\d+>.{15} \\S+\\[\\d+\\]: ", "")
                            .strip())
                    .toList();
        }
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
