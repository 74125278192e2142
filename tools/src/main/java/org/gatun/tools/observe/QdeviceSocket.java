package org.gatun.tools.observe;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.client.Cmap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.engine.config.parser.TextFiles;

/** Queries the local corosync-qdevice, as {@code corosync-qdevice-tool -sv} does. Stateless. */
final class QdeviceSocket {
    private static final String DEFAULT_PATH = "/var/run/corosync-qdevice/corosync-qdevice.sock";
    private static final Pattern PATH_OPTION = Pattern.compile("local_socket_file=([^,\0]+)");
    private static final String VOTEQUORUM_CLIENTS = "stats.ipcs.service5.";
    /** The kernel keeps 15 characters of a process name. */
    private static final String PROCESS_NAME = "corosync-qdevic";

    private static final int MAX_RESPONSE_BYTES = 16_000;
    private static final long POLL_NS = 5_000_000;
    private static final int MAX_POLLS = 200;

    private QdeviceSocket() {}

    /** Returns the socket of the daemon that is connected to an engine. Its command line may override the default. */
    static String path(final Cmap statistics) throws CsException {
        for (final String key : statistics.keys(VOTEQUORUM_CLIENTS)) {
            if (key.endsWith(".procname")
                    && statistics.find(key).map(CmapValue::toString).orElse("").startsWith(PROCESS_NAME)) {
                final String pid = key.substring(VOTEQUORUM_CLIENTS.length()).replaceFirst("\\..*", "");
                final Matcher option = PATH_OPTION.matcher(TextFiles.readOrEmpty(Path.of("/proc", pid, "cmdline")));
                if (option.find()) {
                    return option.group(1);
                }
            }
        }
        return DEFAULT_PATH;
    }

    /**
     * Requests the daemon's status.
     *
     * @param onWait called repeatedly while the response is incomplete
     * @return the text received within a second, which is blank while the daemon sleeps between two attempts to reach its
     *     arbiter; or empty if the socket does not exist, or this user may not use it
     */
    static Optional<String> status(final String path, final Runnable onWait) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            if (!channel.connect(UnixDomainSocketAddress.of(path))) {
                return Optional.empty();
            }
            channel.write(StandardCharsets.US_ASCII.encode("status verbose\n"));
            final ByteBuffer response = ByteBuffer.allocate(MAX_RESPONSE_BYTES);
            for (int i = 0; i < MAX_POLLS && channel.read(response) >= 0; i++) {
                onWait.run();
                LockSupport.parkNanos(POLL_NS);
            }
            return Optional.of(
                    StandardCharsets.US_ASCII.decode(response.flip()).toString().replaceAll("[^\\s!-~]", "?"));
        } catch (final IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }
}
