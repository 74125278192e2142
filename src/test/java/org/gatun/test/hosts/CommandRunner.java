package org.gatun.test.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs local commands to completion. All timeouts are scaled by the {@link TimeoutFactor}. Thread-safe. */
public final class CommandRunner {
    /** The default timeout. It is long because some commands run a dozen Java tools in sequence. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private CommandRunner() {}

    /**
     * The result of a finished command.
     *
     * @param status the exit status, or 128 + the signal number as in a shell
     * @param output standard output and standard error, interleaved
     */
    public record Result(List<String> command, int status, String output) {
        public boolean isSuccess() {
            return status == 0;
        }

        /**
         * Returns this result if the command succeeded.
         *
         * @throws IllegalStateException with the command and its output, if the command failed
         */
        public Result orThrow() {
            if (status != 0) {
                throw new IllegalStateException(
                        "command failed: status=" + status + ", command=" + String.join(" ", command) + "\n" + output);
            }
            return this;
        }
    }

    public static Result run(final String... command) {
        return run(List.of(command), "");
    }

    /**
     * Runs {@code command} with {@code input} as its standard input.
     *
     * @throws IllegalStateException if the command runs for more than 90 seconds, in which case it is killed
     */
    public static Result run(final List<String> command, final String input) {
        return run(command, input, TIMEOUT);
    }

    /** Like {@link #run(List, String)}, with the given timeout. */
    public static Result run(final List<String> command, final String input, final Duration timeout) {
        Path output = null;
        Path stdin = null;
        try {
            output = Files.createTempFile("gatun-command", ".out");
            final ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
            if (input.isEmpty()) {
                builder.redirectInput(
                        ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
            } else {
                stdin = Files.createTempFile("gatun-command", ".in");
                Files.writeString(stdin, input);
                builder.redirectInput(stdin.toFile());
            }
            final Process process = builder.start();
            final Duration scaled = TimeoutFactor.scale(timeout);
            if (!process.waitFor(scaled)) {
                process.destroyForcibly();
                throw new IllegalStateException("command did not exit: timeoutS=" + scaled.toSeconds() + ", command="
                        + String.join(" ", command) + "\n" + text(output));
            }
            return new Result(command, process.exitValue(), text(output));
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot run " + String.join(" ", command), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + String.join(" ", command), e);
        } finally {
            delete(output);
            delete(stdin);
        }
    }

    /** Sends a signal to a child process. Does nothing if the process has just exited. */
    public static void signal(final Process process, final String name) {
        final Result result = run("kill", "-" + name, Long.toString(process.pid()));
        try {
            if (!result.isSuccess() && !process.waitFor(1, TimeUnit.SECONDS)) {
                result.orThrow();
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static String text(final Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    private static void delete(final Path file) {
        if (file != null) {
            try {
                Files.deleteIfExists(file);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
