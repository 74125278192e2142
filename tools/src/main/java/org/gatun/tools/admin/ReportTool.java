package org.gatun.tools.admin;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.gatun.client.CsException;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.daemon.DaemonOptions;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.text.KeyRedactor;
import picocli.CommandLine.Command;

/**
 * The {@code gatun report} command. Each part is the output of a process with a time limit, so that a hung engine or disk costs only
 * that part.
 */
@Command(
        name = "report",
        description = {
            "Writes one archive for a support call: the status, history, links and versions of all members, and this node's "
                    + "configuration, settings, recent log and black box.",
            "It needs neither quorum nor an engine, and works with C corosync too. It contains no key, but names and addresses."
        })
public final class ReportTool extends AdminTool {
    private static final String CONFIGURATION = "corosync.conf";
    private static final int TIMEOUT_S = 20;
    private static final String LOG_LINES = "20000";

    private final Map<String, List<String>> commands = new LinkedHashMap<>();
    private Path configuration = DaemonOptions.DEFAULT_FILE;
    private Path archive = Path.of("gatun-report-" + Instant.now().toString().replaceAll("[-:]|\\.\\d+", "") + ".zip");

    @Override
    void declareOptions(final OptionTable options) {
        options.value(
                "-c --config", "<file>", "The corosync.conf of this node.", text -> configuration = Path.of(text));
        options.operands(
                "<archive>",
                1,
                "The zip file to create. Default: gatun-report-TIME.zip.",
                text -> archive = Path.of(text));
    }

    @Override
    protected int run() {
        final Set<StandardOpenOption> create = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (ZipOutputStream zip = new ZipOutputStream(Channels.newOutputStream(Files.newByteChannel(
                archive,
                create,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))))) {
            plan();
            final Map<String, String> parts = new LinkedHashMap<>();
            commands.forEach((name, command) -> parts.put(name, outputOf(command)));
            final KeyRedactor redactor = new KeyRedactor(parts.get(CONFIGURATION));
            for (final Map.Entry<String, String> part : parts.entrySet()) {
                zip.putNextEntry(new ZipEntry(part.getKey()));
                final String text = part.getKey().equals(CONFIGURATION)
                        ? redactor.configuration()
                        : redactor.redact(part.getValue());
                zip.write(text.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (final IOException e) {
            throw new ToolFailure(name() + ": cannot write " + archive + ": " + ToolFailure.reason(e));
        }
        output().line("Wrote " + archive + ". It has no key, but names and addresses: read it before you pass it on");
        return 0;
    }

    private void plan() {
        final String gatun = System.getenv(HOME_VARIABLE) + "/bin/gatun";
        final String file = configuration.toAbsolutePath().toString();
        ConfigMap keys;
        boolean hasEngine = false;
        try {
            keys = readEngine().keys();
            hasEngine = true;
        } catch (final CsException e) {
            keys = keysOfFile();
        }
        add("status.txt", gatun, "status");
        add("status.json", gatun, "status", "--json");
        add("why.txt", gatun, "why", "-c", file);
        add("check.txt", gatun, "check", file);
        add(
                "versions.txt",
                "sh",
                "-c",
                "\"$0\" version; uname -a; cat /etc/os-release; PATH=$PATH:/usr/sbin corosync -v",
                gatun);
        add(CONFIGURATION, "cat", file);
        add(
                "environment.txt",
                "sh",
                "-c",
                "tail -v -n 200 /etc/default/gatun /etc/default/corosync /etc/sysconfig/gatun /etc/sysconfig/corosync 2>/dev/null; true");
        add(
                "journal.log",
                "journalctl",
                "--no-pager",
                "-o",
                "short-precise",
                "-n",
                LOG_LINES,
                "-u",
                "corosync",
                "-u",
                "corosync-qdevice");
        if (keys.getString("logging.logfile") != null) {
            // The log may just have been rotated.
            add(
                    "corosync.log",
                    "sh",
                    "-c",
                    "{ cat -- \"$0.1\" 2>/dev/null; cat -- \"$0\"; } | tail -n $1",
                    keys.getString("logging.logfile"),
                    LOG_LINES);
        }
        // Before the next dump, because this one may be that of a crash.
        add(
                "blackbox-earlier.txt",
                gatun,
                "blackbox",
                keys.getString("system.state_dir", SystemSettings.DEFAULT_STATE_DIRECTORY.toString()) + "/fdata");
        if (hasEngine) {
            add("links.txt", gatun, "cfgtool", "-n");
            add("settings.txt", gatun, "cmapctl");
            add("statistics.txt", gatun, "cmapctl", "-m", "stats");
            add("blackbox.txt", gatun, "blackbox");
        }
    }

    private ConfigMap keysOfFile() {
        try {
            return ConfigFile.read(configuration).keys();
        } catch (final ConfigurationException e) {
            // check.txt has the error.
            return new ConfigMap();
        }
    }

    private void add(final String name, final String... command) {
        commands.put(name, List.of(command));
    }

    /** Returns what a command prints, with one character for each byte, or why it has failed. */
    private static String outputOf(final List<String> command) {
        try {
            final Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            final String text = CompletableFuture.supplyAsync(
                            () -> read(process), Thread.ofPlatform().daemon()::start)
                    .completeOnTimeout(
                            command + " did not end within " + TIMEOUT_S + " s\n", TIMEOUT_S, TimeUnit.SECONDS)
                    .join();
            process.destroyForcibly();
            return text;
        } catch (final IOException e) {
            return e.getMessage() + '\n';
        }
    }

    private static String read(final Process process) {
        try {
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (final IOException e) {
            return e.getMessage() + '\n';
        }
    }
}
