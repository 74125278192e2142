package org.gatun.test.ipc;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.EngineUnderTest;

/**
 * A misbehaving IPC client: a process of {@code ipcabuse.c} on an engine's host. That file describes the modes. The
 * process is killed if it runs for too long. Not thread-safe.
 */
final class AbusiveClient implements AutoCloseable {

    private final Process process;
    private final BufferedReader reports;

    /** Starts the process and waits until it reports that it is ready. */
    AbusiveClient(final EngineUnderTest engine, final String mode, final String... arguments) {
        final List<String> command =
                new ArrayList<>(List.of(CPrograms.ipcAbuse().toString(), mode));
        command.addAll(List.of(arguments));
        try {
            // The libraries print to standard error while they wait.
            process = new ProcessBuilder(engine.host().onHost(command))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        CompletableFuture.delayedExecutor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .execute(process::destroyForcibly);
        reports = process.inputReader();
        await("ready");
    }

    /** Reads the next report line and asserts that it equals {@code report}. */
    void await(final String report) {
        try {
            final String line = reports.readLine();
            if (!report.equals(line)) {
                throw new AssertionError(process + ": " + line + " and not " + report);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the process's standard input. */
    void closeInput() {
        try {
            process.outputWriter().close();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Kills the process with SIGKILL and waits for it to exit. */
    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(Await.TIMEOUT);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
