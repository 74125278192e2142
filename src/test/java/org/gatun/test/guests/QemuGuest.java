package org.gatun.test.guests;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TimeoutFactor;

/**
 * One boot of a node in QEMU, with software emulation. The guest runs {@code files/init.sh}. Its console lines are
 * timestamped on this machine, so the lines of all guests share one clock. QEMU exits when the guest resets.
 *
 * <p>Not thread-safe.
 */
final class QemuGuest implements AutoCloseable {
    /** The last line of every boot. It is added when QEMU has exited. */
    static final String EXITED = "the guest has reset or was stopped";

    private static final Duration TIMEOUT = TimeoutFactor.scale(Duration.ofMinutes(10));
    /** Ctrl-A c switches QEMU's standard input between the console and the monitor. */
    private static final String TOGGLE_MONITOR = "\u0001c";

    private static final String OUTPUT = "command output: ";
    private static final String STATUS = "command status: ";

    /** A console line, with the {@link System#nanoTime()} at which it arrived. */
    record Line(long timeNs, int node, String text) {
        /** Returns the text that follows {@code marker}, which the line must contain. */
        String after(final String marker) {
            return text.substring(text.indexOf(marker) + marker.length());
        }
    }

    private final int node;
    private final Path log;
    private final long bootNs = System.nanoTime();
    private final Process qemu;
    private final Thread reader;
    private final List<Line> lines = new CopyOnWriteArrayList<>();

    /** Starts QEMU with {@code command}, and copies the console output to {@code log}. */
    QemuGuest(final int node, final ProcessBuilder command, final Path log) throws IOException {
        this.node = node;
        this.log = log;
        qemu = command.redirectErrorStream(true).start();
        reader = Thread.ofPlatform().daemon().name("console-" + node).start(this::readConsole);
    }

    private void readConsole() {
        try (BufferedReader console = qemu.inputReader();
                Writer copy = Files.newBufferedWriter(log)) {
            for (String text = console.readLine(); text != null; text = console.readLine()) {
                final long nowNs = System.nanoTime();
                lines.add(new Line(nowNs, node, text));
                copy.append("%7.2f %s%n".formatted((nowNs - bootNs) / 1e9, text))
                        .flush();
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            lines.add(new Line(System.nanoTime(), node, EXITED));
        }
    }

    /** Returns all lines that contain {@code text}. */
    List<Line> find(final String text) {
        return find(text, bootNs);
    }

    /** Returns the lines that contain {@code text} and arrived after {@code sinceNs}, a {@link System#nanoTime()}. */
    List<Line> find(final String text, final long sinceNs) {
        return lines.stream()
                .filter(line -> line.timeNs() - sinceNs > 0 && line.text().contains(text))
                .toList();
    }

    /**
     * Waits for the first line after {@code sinceNs} that contains {@code text}. Fails if this guest or one of
     * {@code others} exits first.
     */
    Line await(final String text, final long sinceNs, final QemuGuest... others) {
        final String what = "node " + node + " prints \"" + text + "\"";
        Await.until(
                what,
                TIMEOUT,
                () -> {
                    final Optional<QemuGuest> exited = Stream.concat(Stream.of(this), Stream.of(others))
                            .filter(guest -> !guest.reader.isAlive())
                            .findFirst();
                    if (!find(text, sinceNs).isEmpty()) {
                        return Optional.empty();
                    }
                    if (exited.isPresent()) {
                        throw new AssertionError("a guest exited before " + what + "; see " + exited.get().log);
                    }
                    return Optional.of("no such line");
                },
                () -> "see " + log);
        return find(text, sinceNs).getFirst();
    }

    /** Runs a one-line bash command in the guest, and returns its output. Fails unless the command succeeds. */
    String run(final String command) {
        return attempt(command).orThrow().output();
    }

    /** Runs a one-line bash command in the guest, and waits for its result. All commands share one shell. */
    CommandRunner.Result attempt(final String command) {
        return submit(command).get();
    }

    /** Runs a command that must fail, and print {@code reason}. */
    void assertFails(final String command, final String reason) {
        final CommandRunner.Result result = attempt(command);
        assertFalse(result.isSuccess(), result::toString);
        assertTrue(result.output().contains(reason), result::toString);
    }

    /** Runs a command in several guests concurrently. Fails unless it succeeds in all of them. */
    static void runOnAll(final String command, final QemuGuest... guests) {
        Stream.of(guests)
                .map(guest -> guest.submit(command))
                .toList()
                .forEach(result -> result.get().orThrow());
    }

    private Supplier<CommandRunner.Result> submit(final String command) {
        await("ready for commands", bootNs);
        final long startNs = System.nanoTime();
        type(command + "\n");
        return () -> {
            final int status = Integer.parseInt(await(STATUS, startNs).after(STATUS));
            final List<String> output = find(OUTPUT, startNs).stream()
                    .map(line -> line.after(OUTPUT))
                    .toList();
            return new CommandRunner.Result(List.of("node" + node + ":", command), status, String.join("\n", output));
        };
    }

    /** Drops all frames in both directions. The guest sees its interface lose the carrier. */
    void pullCable() {
        type(TOGGLE_MONITOR + "set_link cable off\n" + TOGGLE_MONITOR);
    }

    private void type(final String text) {
        try {
            qemu.outputWriter().append(text).flush();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        qemu.toHandle().destroyForcibly();
        qemu.onExit().join();
    }
}
