package org.gatun.test.api;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.hosts.CheckoutPaths;

/** A running API driver process on an engine's host. A background thread collects its output. Not thread-safe. */
final class ApiProcess implements AutoCloseable {
    /** The client library that a driver uses. */
    enum Library {
        C,
        JAVA
    }

    private static final String END = ".";
    private static final String EXITED = "the driver has ended";
    private static final AtomicInteger NEXT = new AtomicInteger();

    private final Process process;
    private final boolean isSupervised;
    private final BufferedWriter commands;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    /**
     * Starts a driver.
     *
     * @param isSupervised whether it can act as a SAM-supervised program, for which the Java client needs its
     *     supervisor process
     */
    ApiProcess(final Library library, final EngineUnderTest engine, final boolean isSupervised) {
        this.isSupervised = isSupervised;
        try {
            // The libraries print to standard error while they wait.
            process = new ProcessBuilder(engine.host().onHost(command(library, isSupervised)))
                    .redirectError(ProcessBuilder.Redirect.appendTo(
                            CheckoutPaths.work("api").resolve(library + ".log").toFile()))
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        commands = process.outputWriter(StandardCharsets.UTF_8);
        Thread.ofPlatform().daemon().start(this::collect);
    }

    private static List<String> command(final Library library, final boolean isSupervised) {
        if (library == Library.C) {
            return List.of(CPrograms.apiDriver().toString());
        }
        final List<String> command = new ArrayList<>();
        if (isSupervised) {
            command.addAll(List.of(CheckoutPaths.gatun().toString(), "sam", "--"));
        }
        command.addAll(JavaPrograms.command(ApiDriver.class));
        if (isSupervised) {
            command.add(CheckoutPaths.work("api")
                    .resolve("registration-" + ProcessHandle.current().pid() + "-" + NEXT.incrementAndGet())
                    .toString());
        }
        return command;
    }

    private void collect() {
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                lines.add(line);
            }
            lines.add(EXITED);
        } catch (final IOException e) {
            lines.add("unreadable: " + e.getMessage());
        }
    }

    long pid() {
        return process.pid();
    }

    boolean isSupervised() {
        return isSupervised;
    }

    /** Sends SIGKILL to the program that this process supervises. */
    void killProgram() {
        process.children().findFirst().orElseThrow().destroyForcibly();
    }

    /** Sends a command. Must be followed by {@link #readResponse}. */
    void send(final String command) {
        try {
            commands.write(command);
            commands.newLine();
            commands.flush();
        } catch (final IOException e) {
            throw new UncheckedIOException("the driver takes no command: " + command, e);
        }
    }

    /** Reads all lines of a command's response. */
    List<String> readResponse(final String command) {
        return linesUpTo(END, command);
    }

    /**
     * Waits for the process to exit. Returns its remaining output, including any incomplete response, and its exit
     * status.
     */
    List<String> readUntilExit() {
        final List<String> all = linesUpTo(EXITED, "the end");
        all.removeIf(END::equals);
        all.add("status=" + awaitExit());
        return all;
    }

    private List<String> linesUpTo(final String last, final String what) {
        final List<String> all = new ArrayList<>();
        while (true) {
            try {
                final String line = lines.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                if (last.equals(line)) {
                    return all;
                }
                if (line == null || EXITED.equals(line)) {
                    throw new AssertionError(
                            (line == null ? "no response" : line) + ": " + what + "\n" + String.join("\n", all));
                }
                all.add(line);
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    private int awaitExit() {
        try {
            if (!process.waitFor(Await.TIMEOUT)) {
                throw new AssertionError("did not exit: " + process);
            }
            return process.exitValue();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Sends SIGKILL to the process and its descendants, and waits for it to exit. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        awaitExit();
    }
}
