package org.gatun.test.engines;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.gatun.test.hosts.CommandRunner;

/**
 * A client process on an engine's host that reads commands and prints reports, one per line. A background thread
 * collects the reports. Not thread-safe.
 */
public abstract class ClientProgram implements AutoCloseable {
    /** How long the last reports of a process that has exited are waited for. */
    private static final Duration LAST_REPORTS_WAIT = Duration.ofSeconds(5);

    private final EngineUnderTest engine;
    private final Process process;
    private final BufferedWriter commands;
    private final Thread reader;
    private final List<String> reports = new ArrayList<>();
    private final Supplier<String> diagnosis;

    protected ClientProgram(
            final EngineUnderTest engine, final List<String> command, final Supplier<String> diagnosis) {
        this.engine = engine;
        this.diagnosis = diagnosis;
        try {
            // The libraries print to standard error while they wait.
            process = new ProcessBuilder(engine.onHost(command))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        commands = process.outputWriter();
        reader = new Thread(this::collect, "client-" + engine.nodeId());
        reader.setDaemon(true);
        reader.start();
    }

    private void collect() {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                synchronized (reports) {
                    reports.add(line);
                }
            }
        } catch (final IOException e) {
            // The process was killed in the middle of a line, so the reports end here.
            synchronized (reports) {
                reports.add("unreadable: " + e.getMessage());
            }
        }
    }

    public final EngineUnderTest engine() {
        return engine;
    }

    /** Returns all reports so far. */
    public final List<String> reports() {
        synchronized (reports) {
            return List.copyOf(reports);
        }
    }

    /** Returns the reports so far that start with {@code prefix}. */
    public final List<String> reports(final String prefix) {
        return reports().stream().filter(line -> line.startsWith(prefix)).toList();
    }

    /** Removes and returns all reports so far. */
    public final List<String> takeReports() {
        synchronized (reports) {
            final List<String> taken = List.copyOf(reports);
            reports.clear();
            return taken;
        }
    }

    /** Sends a command to the process. */
    public final void command(final String line) {
        try {
            write(line);
        } catch (final IOException e) {
            throw new UncheckedIOException(this + " takes no command: " + line + "\n" + lastReports(), e);
        }
    }

    /** Sends a command, or does nothing if the process has exited. */
    public final void offer(final String line) {
        try {
            write(line);
        } catch (final IOException e) {
            awaitExit();
        }
    }

    private void write(final String line) throws IOException {
        commands.write(line);
        commands.newLine();
        commands.flush();
    }

    /** Waits for the first report that begins with {@code prefix}, and returns it. */
    public final String await(final String prefix) {
        return await(prefix, Await.TIMEOUT);
    }

    /** Like {@link #await(String)}, with another timeout. */
    public final String await(final String prefix, final Duration timeout) {
        awaitReports(prefix, 1, timeout);
        return reports(prefix).getFirst();
    }

    /** Waits for {@code count} reports that start with {@code prefix}. */
    final void awaitReports(final String prefix, final int count, final Duration timeout) {
        Await.until(
                this + " reports \"" + prefix + "\"",
                timeout,
                () -> reports(prefix).size() < count
                        ? Optional.of("last reports:\n" + lastReports())
                        : Optional.empty(),
                diagnosis);
    }

    /**
     * Waits for {@code count} reports that start with {@code prefix}, or for the process to exit.
     *
     * @return true if the reports arrived
     */
    final boolean awaitReportsOrExit(final String prefix, final int count) {
        Await.until(
                this + " reports \"" + prefix + "\" or ends",
                () -> reports(prefix).size() < count && process.isAlive()
                        ? Optional.of("last reports:\n" + lastReports())
                        : Optional.empty(),
                diagnosis);
        return reports(prefix).size() >= count;
    }

    /** Returns the last reports, for a failure message. */
    public final String lastReports() {
        final List<String> lines = reports();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()));
    }

    /** Waits for the process to exit on its own, as it does when its engine stops, and for its last reports. */
    public final void awaitExit() {
        awaitExit(Await.TIMEOUT);
    }

    /** Like {@link #awaitExit()}, with another timeout. */
    public final void awaitExit(final Duration timeout) {
        Await.until(
                this + " ends",
                timeout,
                () -> process.isAlive() ? Optional.of("last reports:\n" + lastReports()) : Optional.empty(),
                diagnosis);
        try {
            // A child that outlives the process can keep the pipe open.
            reader.join(LAST_REPORTS_WAIT);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Suspends the process with SIGSTOP, unless it has already exited. */
    public final void pause() {
        CommandRunner.signal(process, "STOP");
    }

    /** Resumes the process with SIGCONT, unless it has already exited. */
    public final void resume() {
        CommandRunner.signal(process, "CONT");
    }

    public final long pid() {
        return process.pid();
    }

    public final boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public final void close() {
        process.destroyForcibly();
        try {
            process.waitFor(5, TimeUnit.SECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
