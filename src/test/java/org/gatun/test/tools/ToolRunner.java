package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;

/**
 * Runs shell command lines with either the C tools or Gatun's tools, so that tests can compare the output. Not
 * thread-safe.
 */
final class ToolRunner implements AutoCloseable {
    /** The two implementations of the tools. */
    enum Kind {
        C,
        GATUN
    }

    /** A sed script that masks timestamps, which differ between runs. */
    private static final String MASK =
            "s/^Date: .*/Date:/; s/^\\(# Corosync configuration .*\\) at 2.*\\(Z\\|[+-][0-9:]*\\)$/\\1 \\2/";
    /**
     * Script that runs a command line and prints its standard output, its standard error and its exit status, in that
     * order.
     */
    private static final String SCRIPT = """
        run() { timeout -k 1 20 "$PREFIX$@"; }
        serve() { printf '%%s\\0' "$@" >"$W/call"; read -r status <"$W/done"; return "$status"; }
        for tool in cfgtool cmapctl cpgtool quorumtool keygen notifyd xmlproc; do
          eval "$tool() { $MANNER $tool \\"\\$@\\"; }"
        done
        : >"$W/out" && : >"$W/err"
        (eval "$1") >>"$W/out" 2>>"$W/err" </dev/null
        status=$?
        sed '%s' "$W/out"
        sed "s#^$PREFIX#corosync-#; s/^/error: /" "$W/err"
        echo "status: $status"
        """.formatted(MASK);

    private final Map<EngineUnderTest, Process> servers = new HashMap<>();

    static String prefix(final Kind kind) {
        return kind == Kind.C
                ? "corosync-"
                : CheckoutPaths.root().resolve("target/image/bin/corosync-").toString();
    }

    /** Runs a command line on a node and returns its output, with the exit status in the last line. */
    String run(final EngineUnderTest engine, final Kind kind, final String line) {
        return run(engine, kind, "run", line);
    }

    /** Like {@link #run}, but runs Gatun's tools in a long-lived {@link ToolServer} process. */
    String runInServer(final EngineUnderTest engine, final String line) {
        servers.computeIfAbsent(engine, ToolRunner::server);
        return run(engine, Kind.GATUN, "serve", line);
    }

    private static String run(final EngineUnderTest engine, final Kind kind, final String mode, final String line) {
        final List<String> command = List.of(
                "env",
                "PREFIX=" + prefix(kind),
                "MANNER=" + mode,
                "W=" + directory(engine),
                "sh",
                "-c",
                SCRIPT,
                "sh",
                line);
        return CommandRunner.run(engine.host().onHost(command), "").orThrow().output();
    }

    private static Path directory(final EngineUnderTest engine) {
        try {
            return Files.createDirectories(engine.configuration().resolveSibling("tools"));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Process server(final EngineUnderTest engine) {
        final Path directory = directory(engine);
        CommandRunner.run(
                        "sh",
                        "-c",
                        "cd \"$1\" && rm -f call done && mkfifo call done && : >out && : >err",
                        "sh",
                        directory.toString())
                .orThrow();
        final List<String> command = List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                ToolServer.class.getName(),
                directory.toString());
        try {
            return new ProcessBuilder(engine.host().onHost(command))
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            directory.resolve("out").toFile()))
                    .redirectError(ProcessBuilder.Redirect.appendTo(
                            directory.resolve("err").toFile()))
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        servers.values().forEach(Process::destroyForcibly);
    }

    /** A long-running tool process whose output is read line by line. It is killed if a wait for it takes too long. */
    static final class ToolProcess implements AutoCloseable {
        private static final long TIMEOUT_S = 2 * Await.TIMEOUT.toSeconds();

        private final Process process;
        private final BufferedReader lines;
        private final List<String> read = new ArrayList<>();

        ToolProcess(final EngineUnderTest engine, final Kind kind, final String tool, final String... options) {
            this(engine, command(kind, tool, options));
        }

        ToolProcess(final EngineUnderTest engine, final List<String> command) {
            try {
                process = new ProcessBuilder(engine.host().onHost(command))
                        .redirectErrorStream(true)
                        .start();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            lines = process.inputReader(StandardCharsets.UTF_8);
        }

        /** Kills the tool, which ends a blocked read, unless the returned future is completed in time. */
        private CompletableFuture<Void> startDeadline() {
            final CompletableFuture<Void> deadline = new CompletableFuture<>();
            deadline.orTimeout(TIMEOUT_S, TimeUnit.SECONDS).exceptionally(_ -> {
                process.destroyForcibly();
                return null;
            });
            return deadline;
        }

        /** Returns the command line for a C or Gatun tool. */
        static List<String> command(final Kind kind, final String tool, final String... options) {
            // Without stdbuf, a C tool would block-buffer its output.
            final List<String> command = new ArrayList<>(kind == Kind.C ? List.of("stdbuf", "-oL") : List.of());
            command.add(prefix(kind) + tool);
            command.addAll(List.of(options));
            return command;
        }

        /** Reads until a line starts with the given prefix. */
        void await(final String prefix) {
            awaitMatch(Pattern.quote(prefix) + ".*");
        }

        /** Reads until each regular expression has matched a whole line, in any order. */
        void awaitMatch(final String... expressions) {
            final List<String> missing = new ArrayList<>(List.of(expressions));
            final CompletableFuture<Void> deadline = startDeadline();
            try {
                String line = lines.readLine();
                while (line != null) {
                    read.add(line.replaceFirst("^Date: .*", "Date:"));
                    missing.removeIf(line::matches);
                    if (missing.isEmpty()) {
                        return;
                    }
                    line = lines.readLine();
                }
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                deadline.complete(null);
            }
            throw new AssertionError("ended before " + missing + ": " + read);
        }

        /** Writes a line to the tool's standard input. */
        void type(final String line) {
            try {
                process.outputWriter().write(line + "\n");
                process.outputWriter().flush();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Closes the tool's standard input. */
        void closeInput() {
            try {
                process.outputWriter().close();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Waits for the tool to exit, and returns all its output lines followed by its exit status. */
        List<String> awaitExit() {
            final CompletableFuture<Void> deadline = startDeadline();
            try {
                lines.lines().forEach(read::add);
                assertTrue(process.waitFor(Await.TIMEOUT));
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            } finally {
                deadline.complete(null);
            }
            read.add("status: " + process.exitValue());
            return read;
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
