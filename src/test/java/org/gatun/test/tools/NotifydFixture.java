package org.gatun.test.tools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;

/**
 * Runs one corosync-notifyd, C or Gatun, on an engine's host and captures its output with a private SNMP manager, D-Bus
 * system bus and syslog. Not thread-safe.
 */
final class NotifydFixture implements AutoCloseable {
    private static final String SIGNAL = "signal ";
    private static final String COMMUNITY = "ring watch";
    private static final String BUS = """
        <busconfig>
          <type>system</type>
          <listen>unix:path=%s</listen>
          <policy context="default">
            <allow user="*"/>
            <allow send_destination="*" eavesdrop="true"/>
            <allow receive_sender="*" eavesdrop="true"/>
            <allow send_type="signal"/>
            <allow own="*"/>
          </policy>
        </busconfig>
        """;

    private final TrapReceiver receiver;
    private final SyslogReceiver log;
    private final List<Process> processes = new ArrayList<>();
    private final Path seen;

    NotifydFixture(final EngineUnderTest engine, final ToolRunner.Kind kind) {
        receiver = new TrapReceiver(engine.host());
        final Path directory = CheckoutPaths.work(
                "bus-" + ProcessHandle.current().pid() + "-" + engine.nodeId() + "-" + engine.kind() + "-" + kind);
        final Path socket = directory.resolve("bus");
        log = new SyslogReceiver(directory);
        seen = directory.resolve("seen");
        try {
            final Path configuration = Files.writeString(directory.resolve("bus.conf"), BUS.formatted(socket));
            start(
                    engine,
                    directory,
                    List.of("dbus-daemon", "--nofork", "--nopidfile", "--config-file=" + configuration));
            await("the bus", () -> Files.exists(socket));
            processes.add(new ProcessBuilder(
                            engine.host().onHost(List.of("dbus-monitor", "--address", "unix:path=" + socket)))
                    .redirectErrorStream(true)
                    .redirectOutput(seen.toFile())
                    .start());
            // The monitor's first output is NameAcquired, or NameLost once it has become a monitor.
            await("the monitor", () -> lines().stream().anyMatch(line -> line.contains("member=Name")));
            final List<String> notifier =
                    new ArrayList<>(List.of("env", "DBUS_SYSTEM_BUS_ADDRESS=unix:path=" + socket));
            notifier.addAll(ToolRunner.ToolProcess.command(
                    kind, "notifyd", "-f", "-n", "-l", "-s", "-d", "-m", receiver.manager(), "-c", COMMUNITY));
            start(engine, directory, log.wrap(notifier));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void start(final EngineUnderTest engine, final Path directory, final List<String> command)
            throws IOException {
        processes.add(new ProcessBuilder(engine.host().onHost(command))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()))
                .start());
    }

    private void await(final String what, final Callable<Boolean> condition) {
        Await.untilTrue(what, condition, () -> "in " + seen);
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(seen);
    }

    List<String> traps() {
        return receiver.traps();
    }

    /** Returns the syslog messages about nodes, quorum and links. */
    List<String> logged() {
        return log.messages().stream()
                .filter(line -> line.matches(".*( joined| left|quorate|quorum| link .*)"))
                .toList();
    }

    /**
     * Returns corosync's D-Bus signals, one line each with path, interface, name and arguments. Connection signals are
     * included only for the given client.
     */
    List<String> signals(final String client) {
        final List<String> signals = new ArrayList<>();
        boolean isOurs = false;
        try {
            for (final String line : lines()) {
                if (!line.startsWith(" ")) {
                    isOurs = line.startsWith(SIGNAL) && line.contains("path=/org/corosync");
                    if (isOurs) {
                        signals.add(line.replaceFirst(".* path=", "path="));
                    }
                } else if (isOurs) {
                    signals.add(signals.removeLast() + line.replaceAll(" +", " "));
                }
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        signals.removeIf(signal -> signal.contains("member=Connection") && !signal.contains(client));
        return signals;
    }

    @Override
    public void close() {
        receiver.close();
        log.close();
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
