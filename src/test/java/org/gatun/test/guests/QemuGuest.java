package org.gatun.test.guests;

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
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.Host;

/**
 * One boot of node 1 or 2 in QEMU, with software emulation. The guest runs {@code files/init.sh}. Its console lines are
 * timestamped on this machine, so the lines of both guests share one clock. QEMU exits when the guest resets.
 *
 * <p>Not thread-safe.
 */
final class QemuGuest implements AutoCloseable {
    static final String GATUN = "/opt/gatun/sbin/gatund";
    static final String C_COROSYNC = "/usr/sbin/corosync";
    /** The last line of every boot. It is added when QEMU has exited. */
    static final String EXITED = "the guest has reset or was stopped";

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /** Ctrl-A c switches QEMU's standard input between the console and the monitor. */
    private static final String TOGGLE_MONITOR = "\u0001c";

    private static final int CABLE_PORT = 7000;

    /** A console line, with the {@link System#nanoTime()} at which it arrived. */
    record Line(long timeNs, int node, String text) {}

    private final int node;
    private final Path log;
    private final Process qemu;
    private final Thread reader;
    private final List<Line> lines = new CopyOnWriteArrayList<>();

    /**
     * Boots a guest. Its Ethernet frames are tunneled over UDP between {@code host} and {@code peer}.
     *
     * @param engine {@link #GATUN} or {@link #C_COROSYNC}
     * @param log    receives a copy of the console output
     */
    QemuGuest(final Host host, final Host peer, final String engine, final Path log) throws IOException {
        this.node = host.index();
        this.log = log;
        qemu = new ProcessBuilder(host.onHost(List.of(
                        "qemu-system-x86_64",
                        "-accel",
                        "tcg",
                        "-cpu",
                        "Haswell",
                        "-m",
                        "1024",
                        "-nodefaults",
                        "-no-reboot",
                        "-display",
                        "none",
                        "-serial",
                        "mon:stdio",
                        "-kernel",
                        "vmlinuz",
                        "-initrd",
                        "initrd",
                        "-append",
                        "console=ttyS0 quiet panic=-1 mitigations=off no_timer_check cryptomgr.notests"
                                + " transparent_hugepage=never node=" + node + " engine=" + engine,
                        "-drive",
                        "file=root.img,format=raw,if=virtio,snapshot=on",
                        "-drive",
                        "file=gatun.img,format=raw,if=virtio,readonly=on",
                        "-netdev",
                        "socket,id=cable,localaddr=%s:%d,udp=%s:%2$d".formatted(host.ipv4(), CABLE_PORT, peer.ipv4()),
                        "-device",
                        "virtio-net-pci,netdev=cable,romfile=,mac=02:00:00:00:00:0" + node)))
                .directory(disks().toFile())
                .redirectErrorStream(true)
                .start();
        reader = Thread.ofPlatform().daemon().name("console-" + node).start(this::readConsole);
    }

    private static Path disks() {
        return CheckoutPaths.root().resolve("target/guests");
    }

    /** Builds the disks that all guests boot from. The first call in a checkout downloads Debian packages. */
    static void buildDisks(final Path log) throws IOException, InterruptedException {
        final Path script = CheckoutPaths.root().resolve("src/test/resources/org/gatun/test/guests/build-disks.sh");
        final Path image = CheckoutPaths.gatund().getParent().getParent();
        final Process build = new ProcessBuilder(script.toString(), disks().toString(), image.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (build.waitFor() != 0) {
            throw new IllegalStateException("cannot build the guests' disks:\n" + Files.readString(log));
        }
    }

    private void readConsole() {
        try (BufferedReader console = qemu.inputReader();
                Writer copy = Files.newBufferedWriter(log)) {
            final long bootNs = System.nanoTime();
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

    /** Runs a one-line bash command in the guest, and waits until it has succeeded. */
    void run(final String command) {
        final long startNs = System.nanoTime();
        type(command + "\n");
        await("command succeeded", startNs);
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
