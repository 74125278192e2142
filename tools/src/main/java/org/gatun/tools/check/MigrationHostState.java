package org.gatun.tools.check;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.parser.TextFiles;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.observe.EngineActivity;

/**
 * The state of this host that matters for a migration. Immutable.
 *
 * @param unit the systemd state of {@code corosync.service}, such as active or inactive; empty without systemd
 * @param isEnabled whether that unit starts at boot
 * @param pacemaker pacemaker's state, or empty if it is not running
 * @param udpPorts the UDP ports in use
 * @param corosyncDefault how the running C corosync, or else the installed one, encrypts if its file says nothing; empty if that is unknown
 */
public record MigrationHostState(
        String unit,
        boolean isEnabled,
        Optional<PacemakerState> pacemaker,
        Set<Integer> udpPorts,
        Optional<CryptoAlgorithms> corosyncDefault) {
    private static final int HEXADECIMAL = 16;

    /** Inspects the local host. */
    public static MigrationHostState inspect(final IpcEndpoint endpoint) {
        final Set<Integer> ports = new HashSet<>();
        for (final String table : List.of("/proc/net/udp", "/proc/net/udp6")) {
            // Each line of the kernel's socket table starts with "sl local_address:port".
            TextFiles.readOrEmpty(Path.of(table))
                    .lines()
                    .skip(1)
                    .map(line -> line.strip().split("\\s+")[1])
                    .forEach(local ->
                            ports.add(Integer.parseInt(local, local.indexOf(':') + 1, local.length(), HEXADECIMAL)));
        }
        return new MigrationHostState(
                output("systemctl", "is-active", "corosync.service"),
                output("systemctl", "is-enabled", "corosync.service").equals("enabled"),
                PacemakerState.parse(output("crm_mon", "--output-as=xml", "-1")),
                ports,
                corosyncDefault(new EngineActivity(endpoint).listenerPid()));
    }

    /** Reads the features that {@code corosync -v} would list. Any user can listen on the engine's socket, so its program is not run. */
    private static Optional<CryptoAlgorithms> corosyncDefault(final int enginePid) {
        final String program =
                TextFiles.readOrEmpty(Path.of(enginePid < 0 ? "/usr/sbin/corosync" : "/proc/" + enginePid + "/exe"));
        return program.contains("Built-in features")
                ? Optional.of(
                        program.contains("enforce_encryption") ? CryptoAlgorithms.STANDARD : CryptoAlgorithms.NONE)
                : Optional.empty();
    }

    /**
     * Runs a program for at most ten seconds and returns its output, which is empty if the program is not installed.
     */
    static String output(final String... command) {
        final List<String> all = new ArrayList<>(List.of("timeout", "10"));
        all.addAll(List.of(command));
        try {
            final Process process = new ProcessBuilder(all)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (final IOException e) {
            return "";
        }
    }
}
