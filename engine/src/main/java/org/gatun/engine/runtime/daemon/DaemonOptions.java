package org.gatun.engine.runtime.daemon;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.parser.KeyTypes;
import org.gatun.engine.runtime.Installation;
import org.gatun.natives.knet.KnetSupportedAlgorithms;

/**
 * The daemon's command line, {@code gatund [-c file] [-f] [-l file] [-t] [-v]}, compatible with corosync(8).
 *
 * @param configurationFile the configuration file ({@code -c})
 * @param lockFile the lock file ({@code -l}), which overrides {@code gatun.pid_file}
 * @param foreground whether to stay in the foreground ({@code -f})
 * @param test whether only to check the configuration ({@code -t})
 */
public record DaemonOptions(Path configurationFile, Optional<Path> lockFile, boolean foreground, boolean test) {
    /** The default configuration file. */
    public static final Path DEFAULT_FILE = Path.of("/etc/corosync/corosync.conf");

    private static final String USAGE = """
        usage:
                -c     : Configuration file to use, instead of %s.
                -f     : Stay in the foreground.
                -l     : Lock file to use, instead of %s.
                -t     : Check the configuration and exit.
                -v     : Show the version and exit.
        """;

    private static final int EXIT_USAGE = 1;

    /**
     * Parses the command line like getopt(3), printing the version or a usage error if applicable. Like corosync,
     * ignores arguments that are not options.
     *
     * @return the options, and whether the process should exit now
     */
    public static Parsed parse(final String[] arguments, final PrintStream out, final StartupErrorReporter errors) {
        final Map<Character, String> given = new HashMap<>();
        for (int i = 0; i < arguments.length && !"--".equals(arguments[i]); i++) {
            final String argument = arguments[i];
            for (int k = 1; k < argument.length() && argument.startsWith("-"); k++) {
                final char option = argument.charAt(k);
                if (option == 'v') {
                    showVersion(out);
                    return new Parsed(null, 0);
                } else if (option == 'f' || option == 't') {
                    given.put(option, "");
                } else if (option != 'c' && option != 'l') {
                    return usageError("invalid option -- '" + option + "'", errors);
                } else if (k + 1 < argument.length()) {
                    given.put(option, argument.substring(k + 1));
                    break;
                } else if (++i < arguments.length) {
                    given.put(option, arguments[i]);
                } else {
                    return usageError("option requires an argument -- '" + option + "'", errors);
                }
            }
        }
        final DaemonOptions options = new DaemonOptions(
                given.containsKey('c') ? Path.of(given.get('c')) : DEFAULT_FILE,
                Optional.ofNullable(given.get('l')).map(Path::of),
                given.containsKey('f'),
                given.containsKey('t'));
        return new Parsed(options, Parsed.RUN);
    }

    private static Parsed usageError(final String message, final StartupErrorReporter errors) {
        errors.report("gatund: " + message);
        errors.err().print(USAGE.formatted(DEFAULT_FILE, GatunSettings.DEFAULT_PID_FILE));
        return new Parsed(null, EXIT_USAGE);
    }

    /**
     * The result of parsing a command line.
     *
     * @param options the options, or {@code null} if the process should exit
     * @param exitStatus the status to exit with immediately, or {@link #RUN}
     */
    public record Parsed(DaemonOptions options, int exitStatus) {
        /** Not an exit status: the daemon should start, or check its configuration. */
        public static final int RUN = -1;
    }

    /** Returns the version that the build wrote into the resources. */
    public static String version() {
        return Installation.runningVersion();
    }

    private static void showVersion(final PrintStream out) {
        // pcs and crmsh parse the first version number that they find as corosync's.
        out.println("Corosync Cluster Engine, version '3.1.7' (Gatun '" + version() + "')");
        out.println("Copyright (c) 2026, the Gatun developers");
        out.println();
        out.println("Built-in features: dbus monitoring watchdog systemd xmlconf nozzle snmp");
        out.println("Available transports: knet udpu udp");
        try {
            out.println("Available crypto models: " + String.join(" ", KnetSupportedAlgorithms.crypto()));
            out.println("Available compression models: " + String.join(" ", KnetSupportedAlgorithms.compression()));
        } catch (final LinkageError e) {
            out.println("No knet: " + e.getMessage());
        }
        out.println("Available crypto ciphers: " + String.join(" ", KeyTypes.allowedValues("totem.crypto_cipher")));
        out.println("Available crypto hashes: " + String.join(" ", KeyTypes.allowedValues("totem.crypto_hash")));
    }
}
