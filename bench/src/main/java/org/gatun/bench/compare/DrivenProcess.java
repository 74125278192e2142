package org.gatun.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;

/** A program that a benchmark drives by lines of text: {@code cpgload.c}, a Java member or perf. Not thread-safe. */
final class DrivenProcess implements AutoCloseable {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /** The command for error messages, without the class path. */
    private final List<String> command;

    private final Process process;

    DrivenProcess(final Host host, final List<String> command) {
        this(host.onHost(command));
    }

    DrivenProcess(final List<String> command) {
        this.command = command.stream().filter(word -> !word.equals(CLASS_PATH)).toList();
        try {
            process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot start " + this.command, e);
        }
    }

    /** Starts a main class of this module on a host. */
    static DrivenProcess java(
            final Host host, final List<String> jvmOptions, final Class<?> main, final List<String> arguments) {
        // Like an engine, each node has its own session, and so its own share of CPU time.
        final List<String> command = new ArrayList<>(List.of(
                "setsid",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.net.preferIPv4Stack=true",
                "-Djgroups.bind_addr=" + host.ipv4(),
                "-cp",
                CLASS_PATH));
        command.addAll(jvmOptions);
        command.add(main.getName());
        command.addAll(arguments);
        return new DrivenProcess(host, command);
    }

    /** Waits until the program has joined its group, and returns this. */
    DrivenProcess awaitReady() {
        final String line = readLine();
        if (!"ready".equals(line)) {
            close();
            throw new IllegalStateException(command + " printed unexpected output: " + line);
        }
        return this;
    }

    /** Writes a line to the program's standard input, and returns this. */
    DrivenProcess request(final String line) {
        try {
            process.outputWriter().append(line).append('\n').flush();
            return this;
        } catch (final IOException e) {
            throw new UncheckedIOException(command + " has exited", e);
        }
    }

    /** Returns the next output line, or {@code null} if the program has exited. */
    String readLine() {
        try {
            return process.inputReader().readLine();
        } catch (final IOException e) {
            throw new UncheckedIOException(command.toString(), e);
        }
    }

    /** Returns the next output line, and throws if the program has failed or exited. */
    String result() {
        return checked(readLine());
    }

    /** Parses a line of NAME=VALUE pairs, and throws if the program has failed or exited. */
    Map<String, Double> numbers(final String line) {
        return Stream.of(checked(line).split(" "))
                .map(pair -> pair.split("="))
                .collect(Collectors.toMap(pair -> pair[0], pair -> Double.valueOf(pair[1])));
    }

    private String checked(final String line) {
        if (line == null || line.startsWith("error=")) {
            throw new IllegalStateException(command + " failed: " + line);
        }
        return line;
    }

    /** Suspends the program with SIGSTOP. */
    void pause() {
        CommandRunner.signal(process, "STOP");
    }

    long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
