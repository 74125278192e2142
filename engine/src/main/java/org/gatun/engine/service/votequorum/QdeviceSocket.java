package org.gatun.engine.service.votequorum;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.engine.config.parser.TextFiles;

/** Queries the local corosync-qdevice, as {@code corosync-qdevice-tool -sv} does. Stateless. */
public final class QdeviceSocket {
    /** The daemon confirms a connection to its arbiter. */
    public static final String CONNECTED = "connected";
    /** The daemon has not answered. */
    public static final String SILENT = "silent";

    /** The last word of a summary if the heuristics of the node have failed. */
    public static final String HEURISTICS_FAILED = "heuristics-failed";

    private static final String DEFAULT_PATH = "/var/run/corosync-qdevice/corosync-qdevice.sock";
    private static final Pattern PATH_OPTION = Pattern.compile("local_socket_file=([^,\0]+)");
    private static final long TIME_RESOLUTION_MS = 1000;

    private static final int MAX_RESPONSE_BYTES = 16_000;
    private static final long POLL_NS = 5_000_000;
    private static final int MAX_POLLS = 200;

    private QdeviceSocket() {}

    /**
     * Queries a daemon, whose command line may override the socket's default path. Blocks for up to a second.
     *
     * @param pid the daemon's process id, or 0 if it is unknown
     * @param onWait called repeatedly while the response is incomplete
     * @return the {@linkplain #summarise summary}, or an empty string if the socket cannot be used
     */
    public static String connection(final int pid, final Runnable onWait) {
        final Matcher option = PATH_OPTION.matcher(TextFiles.readOrEmpty(Path.of("/proc/" + pid, "cmdline")));
        return status(option.find() ? option.group(1) : DEFAULT_PATH, onWait)
                .map(QdeviceSocket::summarise)
                .orElse("");
    }

    /** Returns up to three words: {@link #CONNECTED}, {@code disconnected} or {@link #SILENT}, the arbiter, and {@link #HEURISTICS_FAILED}. */
    public static String summarise(final String status) {
        return field(status, "State")
                        .map(state ->
                                state.equals("Connected") && !isArbiterSilent(status) ? CONNECTED : "disconnected")
                        .orElse(SILENT)
                + field(status, "QNetd host").map(host -> ' ' + host).orElse("")
                + (field(status, "Heuristics result").orElse("").startsWith("Fail") ? ' ' + HEURISTICS_FAILED : "");
    }

    /**
     * With {@code lms} and {@code wait_for_all}, the daemon also keeps a connection whose heartbeats are unanswered. Its last poll
     * of the engine serves as the present time, because this process may have another time zone.
     */
    private static boolean isArbiterSilent(final String status) {
        try {
            final LocalDateTime heard = Stream.of("Connected since", "Echo reply received")
                    .flatMap(name -> time(status, name).stream())
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            final long intervalMs =
                    Long.parseLong(field(status, "HB interval").orElse("").replace("ms", ""));
            final long silentMs = Duration.between(
                            heard, time(status, "Last poll call").orElse(heard))
                    .toMillis();
            return silentMs > 2 * intervalMs + TIME_RESOLUTION_MS;
        } catch (final DateTimeParseException | NumberFormatException | NoSuchElementException e) {
            // Another version of the daemon may have another format.
            return false;
        }
    }

    private static Optional<LocalDateTime> time(final String status, final String name) {
        return field(status, name).map(text -> LocalDateTime.parse(text.replaceFirst(" .*", "")));
    }

    /** Returns the last field with a name, since the section about the arbiter follows the general one. */
    private static Optional<String> field(final String status, final String name) {
        return Pattern.compile("(?m)^" + name + ":\\h+(.+)$")
                .matcher(status)
                .results()
                .map(found -> found.group(1))
                .reduce((_, later) -> later);
    }

    /**
     * Requests the daemon's status.
     *
     * @param onWait called repeatedly while the response is incomplete
     * @return the text received within a second, which is blank while the daemon sleeps between two attempts to reach its
     *     arbiter; or empty if the socket does not exist, or this user may not use it
     */
    public static Optional<String> status(final String path, final Runnable onWait) {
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
