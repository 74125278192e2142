package org.gatun.tools.check;

import java.nio.file.Files;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.engine.config.parser.TextFiles;

/**
 * The longest failure detection timeouts that this host's watchdog fencing allows. Immutable.
 *
 * @param maxTokenMs the longest token timeout
 * @param maxDetectionMs the longest sum of the token and consensus timeouts
 * @param description the limit and its origin, for the user
 */
public record WatchdogLimit(long maxTokenMs, long maxDetectionMs, String description) {
    /**
     * pmxcfs blocks while a ring forms, so no node can renew its HA lock and feed its 60 s watchdog. The last renewal
     * may be 10 s old, and 5 s remain for synchronisation.
     */
    static final WatchdogLimit PROXMOX = new WatchdogLimit(
            Long.MAX_VALUE, 45_000, "Proxmox VE HA has a 60 s watchdog, so token + consensus must not exceed 45 s");

    private static final long SBD_DEFAULT_S = 5;

    /** Returns the limit of a running sbd or of Proxmox VE, if any. Blocks for up to ten seconds for each sbd disk. */
    public static Optional<WatchdogLimit> detect() {
        return detect(HostPlatform.LOCAL, device -> MigrationHostState.output("sbd", "-d", device, "dump"));
    }

    /** See {@link #detect()}. {@code headerDump} returns the output of {@code sbd dump} for a device. */
    static Optional<WatchdogLimit> detect(final HostPlatform host, final UnaryOperator<String> headerDump) {
        if (!Files.exists(host.root().resolve("run/sbd.pid"))) {
            return host.isProxmox() ? Optional.of(PROXMOX) : Optional.empty();
        }
        final String settings = TextFiles.readOrEmpty(host.root().resolve("etc/sysconfig/sbd"))
                + '\n'
                + TextFiles.readOrEmpty(host.root().resolve("etc/default/sbd"));
        final String devices = variable(settings, "SBD_DEVICE");
        // A disk's header overrides the command line, which overrides the variable.
        final Optional<String> seconds = devices.isEmpty()
                ? lastMatch("(?:^| )-1 *(\\d{1,9})", variable(settings, "SBD_OPTS"))
                        .or(() -> lastMatch("^(\\d{1,9}) *(?:s|sec)?$", variable(settings, "SBD_WATCHDOG_TIMEOUT")))
                : Stream.of(devices.split(" *; *"))
                        .flatMap(device ->
                                lastMatch("^Timeout \\(watchdog\\) *: *(\\d{1,9})", headerDump.apply(device)).stream())
                        .findFirst();
        return Optional.of(sbd(seconds.map(Long::parseLong).orElse(SBD_DEFAULT_S), seconds.isEmpty()));
    }

    /**
     * The survivors usually wait two watchdog timeouts for a lost node, of which its reset takes one. The other must
     * cover its delay in noticing the loss of quorum, which grows with the token timeout. Also, a host that pauses for
     * the watchdog timeout is reset whether or not the ring tolerates the pause.
     */
    static WatchdogLimit sbd(final long seconds, final boolean isAssumed) {
        return new WatchdogLimit(
                seconds * 1000 - 1,
                Long.MAX_VALUE,
                "sbd has a " + seconds + " s watchdog" + (isAssumed ? " (assuming its default)" : "")
                        + ", so the token timeout must be shorter");
    }

    /** Returns whether the timeouts are within this limit. */
    boolean allows(final FailureDetectionTimeouts timeouts) {
        return timeouts.token() <= maxTokenMs && timeouts.failoverMs() <= maxDetectionMs;
    }

    private static String variable(final String settings, final String name) {
        return lastMatch("^\\h*" + name + "=[\"']?([^\"'\\n]*)", settings)
                .orElse("")
                .strip();
    }

    private static Optional<String> lastMatch(final String regex, final String text) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .reduce((first, second) -> second);
    }
}
