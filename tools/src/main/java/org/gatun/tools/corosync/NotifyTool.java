package org.gatun.tools.corosync;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.client.Cfg;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumModel;
import org.gatun.client.Tracking;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Signals;
import org.gatun.natives.linux.Syslog;
import org.gatun.natives.linux.SystemdNotify;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.notify.ClusterEvent;
import org.gatun.tools.notify.ClusterEventMonitor;
import picocli.CommandLine.Command;

/** The {@code corosync-notifyd} command, which reports cluster events until the engine or this process exits. */
@Command(
        name = "notifyd",
        aliases = "corosync-notifyd",
        description =
                "Reports membership, quorum, client connection and link events to syslog, as SNMP traps or as D-Bus "
                        + "signals.")
public final class NotifyTool extends Tool {

    private static final int PROGRAM_TIMEOUT_S = 10;

    private boolean isForeground;
    private boolean isLogged;
    private boolean isPrinted;
    private boolean hasTraps;
    private boolean hasSignals;
    private boolean isNumeric;
    private String manager = "localhost";
    private String community = "";

    @Override
    protected void declare(final OptionTable options) {
        options.flag("-f", "Stay in the foreground.", () -> isForeground = true);
        options.flag("-l", "Log all events to syslog.", () -> isLogged = true);
        options.flag(
                "-o", "Also print all events to standard output. Implies -l, requires -f.", () -> isPrinted = true);
        options.flag(
                "-s",
                "Send an SNMP trap for each event except client connections. Requires snmptrap.",
                () -> hasTraps = true);
        options.flag("-d", "Send a D-Bus signal for each event. Requires dbus-send.", () -> hasSignals = true);
        options.flag("-n", "Do not resolve node addresses to names.", () -> isNumeric = true);
        options.value(
                "-m", "<host>", "SNMP manager that receives the traps. Default: localhost.", host -> manager = host);
        options.value("-c", "<name>", "SNMP community.", name -> community = name);
        // The C tool exits with status 1 after its help.
        options.flag("-h", "Show this help.", () -> {
            usage();
            throw ToolFailure.silent(1);
        });
    }

    @Override
    protected void reportUsageError(final String message) {
        super.reportUsageError(message);
        usage();
    }

    @Override
    protected int run() {
        Syslog.openlog("notifyd", LinuxAbi.LOG_PID, LinuxAbi.LOG_DAEMON);
        try {
            check();
            return isForeground ? runInForeground() : startInBackground();
        } catch (final ToolFailure e) {
            error(e.getMessage());
            return e.status();
        }
    }

    private void check() {
        if (!isLogged && !isPrinted && !hasTraps && !hasSignals) {
            throw new ToolFailure("nothing to report to: give at least one of -l, -o, -s and -d");
        }
        if (isPrinted && !isForeground) {
            throw new ToolFailure("-o needs -f, because a background process has no standard output");
        }
        isLogged |= isPrinted;
        if (hasTraps) {
            require("snmptrap", "-s", "Net-SNMP");
        }
        if (hasSignals) {
            require("dbus-send", "-d", "D-Bus");
        }
        if (hasTraps && hasSignals && isForeground) {
            error("with both -s and -d, events are reported twice");
        }
    }

    private static void require(final String program, final String option, final String software) {
        final String path = System.getenv("PATH");
        if (path == null
                || Stream.of(path.split(":")).noneMatch(entry -> Files.isExecutable(Path.of(entry, program)))) {
            throw new ToolFailure(option + " needs the program " + program
                    + ", which is not installed (it is part of "
                    + software + "), exiting");
        }
    }

    /** Starts a copy of this tool in a new session, because a JVM cannot fork. */
    private int startInBackground() {
        final String home = System.getenv(HOME_VARIABLE);
        if (home == null) {
            throw new ToolFailure("running in the background requires the corosync-notifyd launcher script, use -f");
        }
        final List<String> command = new ArrayList<>(List.of("setsid"));
        if (name().startsWith(C_PREFIX)) {
            command.add(Path.of(home, "bin", name()).toString());
        } else {
            command.addAll(List.of(Path.of(home, "bin", "gatun").toString(), "notifyd"));
        }
        command.addAll(List.of("-f", "-m", manager, "-c", community));
        command.addAll(isLogged ? List.of("-l") : List.of());
        command.addAll(hasTraps ? List.of("-s") : List.of());
        command.addAll(hasSignals ? List.of("-d") : List.of());
        command.addAll(isNumeric ? List.of("-n") : List.of());
        try {
            new ProcessBuilder(command)
                    .directory(Path.of("/").toFile())
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new ToolFailure("cannot start " + command + ": " + ToolFailure.reason(e));
        }
        return 0;
    }

    private int runInForeground() {
        for (final int signal : new int[] {LinuxAbi.SIGTERM, LinuxAbi.SIGINT}) {
            Signals.handle(signal, number -> Runtime.getRuntime().halt(0));
        }
        try (Cmap settings = connect(
                        "cannot open the configuration map: error=", () -> Cmap.open(endpoint(), CmapMap.ICMAP));
                Cmap statistics =
                        connect("cannot open the statistics map: error=", () -> Cmap.open(endpoint(), CmapMap.STATS))) {
            final ClusterEventMonitor watch =
                    new ClusterEventMonitor(settings, statistics, localNodeId(), !isNumeric, this::report);
            try {
                watch.track();
            } catch (final CsException e) {
                throw new ToolFailure("cannot subscribe to changes: " + e.getMessage());
            }
            try (Quorum quorum = connect(
                    "cannot open the quorum service: error=", () -> Quorum.open(endpoint(), QuorumModel.V0, watch))) {
                quorum.trackStart(Tracking.CHANGES);
                SystemdNotify.fromEnvironment().ready();
                throw new ToolFailure(watch.run(quorum));
            }
        }
    }

    private static <T> T connect(final String failure, final Attempt<T> attempt) {
        return connect(attempt, e -> ToolFailure.withCode(failure, e));
    }

    private static int localNodeId() {
        return connect("cannot query the local node id: error=", () -> {
            try (Cfg cfg = Cfg.open(endpoint(), (kind, error) -> {})) {
                return cfg.localNodeId();
            }
        });
    }

    private void report(final ClusterEvent event) {
        if (isLogged) {
            log(LinuxAbi.LOG_NOTICE, "[notice] " + event.text());
        }
        if (hasTraps && event.trap() != 0) {
            send(event.snmpCommand(manager, community));
        }
        if (hasSignals) {
            send(event.dbusCommand());
        }
    }

    /** Runs the program that sends a notification, and reports its failure. */
    private void send(final List<String> command) {
        final String program = command.getFirst();
        try {
            final Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(new File("/dev/null"))
                    .start();
            // These programs print too little to fill the pipe, so their output can be read afterwards.
            if (!process.waitFor(PROGRAM_TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                error(program + ": timed out after " + PROGRAM_TIMEOUT_S + " s");
            } else if (process.exitValue() != 0) {
                final String line = process.inputReader(StandardCharsets.UTF_8).readLine();
                error(program + ": exit status " + process.exitValue() + (line == null ? "" : ": " + line));
            }
        } catch (final IOException e) {
            error(program + ": " + e.getMessage());
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            error(program + ": interrupted");
        }
    }

    private void error(final String message) {
        log(LinuxAbi.LOG_ERR, "[error] " + message);
        if (!isPrinted) {
            output().error(message);
        }
    }

    private void log(final int priority, final String line) {
        Syslog.syslog(priority, line);
        if (isPrinted) {
            output().line(line).flush();
        }
    }
}
