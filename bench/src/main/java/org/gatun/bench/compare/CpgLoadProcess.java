package org.gatun.bench.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;

/** A {@code cpgload.c} load generator process, built locally and run on an engine's host. Not thread-safe. */
final class CpgLoadProcess implements AutoCloseable {
    /** Prefix of the line printed when delivery times out, followed by the milliseconds waited. */
    private static final String STALLED = "error=no delivery within ";

    private final Process process;
    private final BufferedReader output;
    private final String name;

    CpgLoadProcess(final Path program, final EngineUnderTest engine, final List<String> arguments) {
        final List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(arguments);
        name = String.join(" ", arguments) + " on " + engine;
        try {
            process = new ProcessBuilder(engine.host().onHost(command))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot start " + name, e);
        }
        output = process.inputReader();
    }

    static Path build() {
        return CPrograms.buildLibcpgProgram(CheckoutPaths.root().resolve("bench/src/main/c/cpgload.c"));
    }

    /** Starts the program in a passive mode and waits until it has joined its group. */
    static CpgLoadProcess passive(final Path program, final EngineUnderTest engine, final String... arguments) {
        final CpgLoadProcess passive = new CpgLoadProcess(program, engine, List.of(arguments));
        final String line = passive.line();
        if (!"ready".equals(line)) {
            passive.close();
            throw new IllegalStateException(passive.name + " printed unexpected output: " + line);
        }
        return passive;
    }

    /** Starts a program that sends 64 KiB messages at the maximum rate. */
    static CpgLoadProcess saturate(final Path program, final EngineUnderTest engine, final String group) {
        return new CpgLoadProcess(program, engine, List.of("rate", group, "65536", "0", "3600"));
    }

    /** Runs a workload to completion and returns the reported metrics. */
    static Map<String, Double> measure(
            final Path program,
            final EngineUnderTest engine,
            final BenchmarkWorkload load,
            final String group,
            final double warmS,
            final double seconds) {
        try (CpgLoadProcess run = new CpgLoadProcess(
                program,
                engine,
                List.of(
                        load.mode().argument(),
                        group,
                        Integer.toString(load.bytes()),
                        Double.toString(warmS),
                        Double.toString(seconds),
                        Integer.toString(load.pause())))) {
            final String line = run.line();
            return load.state() == BenchmarkWorkload.State.BUSY && line != null && line.startsWith(STALLED)
                    ? stalled(load, line)
                    : run.report(line).orElseThrow(() -> new IllegalStateException(run.name + " has exited"));
        }
    }

    /**
     * Returns the timeout as a lower bound for every metric, when a saturated ring did not deliver a message in time.
     */
    private static Map<String, Double> stalled(final BenchmarkWorkload load, final String line) {
        final double ns = Integer.parseInt(line.substring(STALLED.length()).split(" ")[0]) * 1e6;
        return load.metrics().stream().collect(Collectors.toMap(BenchmarkWorkload.Metric::name, metric -> ns));
    }

    /** Returns the next reported metrics, or empty if the program has exited. */
    Optional<Map<String, Double>> report() {
        return report(line());
    }

    private Optional<Map<String, Double>> report(final String line) {
        if (line != null && line.startsWith("error=")) {
            throw new IllegalStateException(name + " printed unexpected output: " + line);
        }
        return Optional.ofNullable(line).map(CpgLoadProcess::numbers);
    }

    /** Returns the next output line, and throws if the program has failed or exited. */
    String result() {
        final String line = line();
        if (line == null || line.startsWith("error=")) {
            throw new IllegalStateException(name + " failed: " + line);
        }
        return line;
    }

    /** Parses a line of NAME=VALUE pairs. */
    static Map<String, Double> numbers(final String line) {
        final Map<String, Double> numbers = new HashMap<>();
        for (final String part : line.split(" ")) {
            final int equals = part.indexOf('=');
            numbers.put(part.substring(0, equals), Double.valueOf(part.substring(equals + 1)));
        }
        return numbers;
    }

    private String line() {
        try {
            return output.readLine();
        } catch (final IOException e) {
            throw new UncheckedIOException(name, e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
