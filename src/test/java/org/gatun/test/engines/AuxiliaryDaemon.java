package org.gatun.test.engines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.test.hosts.CommandRunner;

/**
 * A C daemon on an engine's host that uses or serves the engine. It has a private, initially empty /run. Its standard
 * output and error go to a file in the work directory. Not thread-safe.
 */
public final class AuxiliaryDaemon implements AutoCloseable {
    private final EngineUnderTest engine;
    private final Process process;

    /**
     * Starts the daemon in a separate session, as {@link EngineUnderTest#start} does.
     *
     * @param setUp shell commands to run first, in the daemon's mount namespace
     */
    public AuxiliaryDaemon(final EngineUnderTest engine, final String setUp, final String... command) {
        this.engine = engine;
        final List<String> all = new ArrayList<>(List.of(
                "setsid",
                "unshare",
                "-m",
                "sh",
                "-c",
                "mount -t tmpfs tmpfs /run && " + setUp + " && exec \"$@\"",
                "daemon"));
        all.addAll(List.of(command));
        final Path log = engine.configuration().resolveSibling(command[0] + ".log");
        try {
            process = new ProcessBuilder(engine.onHost(all))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command in the daemon's mount namespace. */
    public CommandRunner.Result run(final String... command) {
        return run(EngineUnderTest.TOOL_TIMEOUT, command);
    }

    /** Like {@link #run(String...)}, with another time after which the command is stopped. */
    public CommandRunner.Result run(final Duration timeout, final String... command) {
        final List<String> all = new ArrayList<>(List.of("nsenter", "-m", "-t", Long.toString(process.pid())));
        all.addAll(EngineUnderTest.asTool(timeout, command));
        return CommandRunner.run(engine.onHost(all), "");
    }

    /** Sends SIGTERM, on which the daemon stops its children and exits. Fails if that exceeds the timeout. */
    public void stop(final Duration timeout) {
        process.destroy();
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError("a daemon did not exit on SIGTERM: pid=" + process.pid() + ", " + engine);
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } finally {
            close();
        }
    }

    /** Returns the daemon and its descendants. After its exit, its pid may be the parent of unrelated processes. */
    public List<ProcessHandle> processes() {
        return Stream.concat(Stream.of(process.toHandle()), process.isAlive() ? process.descendants() : Stream.empty())
                .toList();
    }

    /** Sends SIGKILL to the daemon and its descendants, and removes their shared memory files. */
    @Override
    public void close() {
        final List<ProcessHandle> all = processes();
        all.forEach(ProcessHandle::destroyForcibly);
        for (final ProcessHandle handle : all) {
            handle.onExit().join();
            engine.removeSharedMemory(handle.pid());
        }
    }
}
