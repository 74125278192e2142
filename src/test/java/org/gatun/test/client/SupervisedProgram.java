package org.gatun.test.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.client.Cmap;
import org.gatun.client.CsException;
import org.gatun.ipc.message.SamMessages;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;

/**
 * A running SAM supervisor and its program on an engine's host. See {@link SamProgram} for commands and output. Not
 * thread-safe.
 */
final class SupervisedProgram implements AutoCloseable {
    private static final String END = "the end";

    private final Process process;
    private final BufferedWriter commands;
    private final BlockingQueue<String> reports = new LinkedBlockingQueue<>();

    /** Starts the supervisor and the test program, whose first output line reports its registration. */
    SupervisedProgram(final EngineUnderTest engine, final int intervalMs, final int policy) {
        this(engine, command("" + intervalMs, "" + policy));
    }

    /** Starts the given supervisor command line. */
    SupervisedProgram(final EngineUnderTest engine, final List<String> command) {
        try {
            process = new ProcessBuilder(engine.host().onHost(command))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        commands = process.outputWriter();
        Thread.ofPlatform().daemon().start(this::collect);
    }

    /** Returns the command line that runs the test program under a supervisor with these arguments. */
    static List<String> command(final String... arguments) {
        final List<String> command =
                new ArrayList<>(List.of(CheckoutPaths.gatun().toString(), "sam", "--"));
        command.addAll(javaProgram());
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns the command line of the test program without a supervisor. */
    static List<String> javaProgram() {
        return JavaPrograms.command(SamProgram.class);
    }

    private void collect() {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                reports.add(line);
            }
            reports.add(END);
        } catch (final IOException e) {
            reports.add("unreadable: " + e.getMessage());
        }
    }

    /** Sends a command. */
    void send(final String command) {
        try {
            commands.write(command);
            commands.newLine();
            commands.flush();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the next output line and asserts that it equals the given one. */
    void expect(final String report) {
        try {
            assertEquals(report, reports.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sends a command and asserts that it succeeds. */
    void call(final String command) {
        send(command);
        expect(command.replaceAll(" .*", "") + " 1");
    }

    /** Waits for the program and its supervisor to exit without further output. Returns the exit status. */
    int awaitExit() {
        expect(END);
        try {
            if (!process.waitFor(Await.TIMEOUT)) {
                throw new AssertionError("did not exit: " + process);
            }
            return process.exitValue();
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sends SIGTERM to the supervisor. {@code Process.destroy()} would also close the program's standard input. */
    void terminate() {
        CommandRunner.run("kill", "-TERM", Long.toString(process.pid())).orThrow();
    }

    /** Sends SIGKILL to the program. */
    void killProgram() {
        program().destroyForcibly();
    }

    private ProcessHandle program() {
        return process.children().findFirst().orElseThrow();
    }

    /** Returns the environment variable, as {@code NAME=VALUE}, that gives the program its supervisor's socket. */
    String socketVariable() {
        try {
            return Stream.of(Files.readString(Path.of("/proc", "" + program().pid(), "environ"))
                            .split("\0"))
                    .filter(variable -> variable.startsWith(SamMessages.SOCKET_VARIABLE + "="))
                    .findFirst()
                    .orElseThrow();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the cmap keys that show the program's state, without their common prefix. */
    Map<String, String> keys(final Cmap cmap) throws CsException {
        final String prefix = "resources.process." + process.pid() + ".";
        final Map<String, String> keys = new TreeMap<>();
        for (final String key : cmap.keys(prefix)) {
            keys.put(key.substring(prefix.length()), cmap.get(key).toString());
        }
        return keys;
    }

    /** Sends SIGKILL to the supervisor and the program. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
