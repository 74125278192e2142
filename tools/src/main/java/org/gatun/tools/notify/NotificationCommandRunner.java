package org.gatun.tools.notify;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the external programs that send notifications. Thread-safe. */
public final class NotificationCommandRunner {
    private static final int TIMEOUT_S = 10;

    private NotificationCommandRunner() {}

    /** Returns true if a program of this name is on the {@code PATH}. */
    public static boolean isInstalled(final String name) {
        final String path = System.getenv("PATH");
        return path != null
                && Stream.of(path.split(":")).anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
    }

    /**
     * Runs a program for at most ten seconds.
     *
     * @return an error message, or empty on success
     */
    public static Optional<String> run(final List<String> command) {
        final String name = command.getFirst();
        try {
            final Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(new File("/dev/null"))
                    .start();
            // These programs print too little to fill the pipe, so their output can be read afterwards.
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return Optional.of(name + ": timed out after " + TIMEOUT_S + " s");
            }
            if (process.exitValue() == 0) {
                return Optional.empty();
            }
            final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return Optional.of(name + ": exit status " + process.exitValue()
                    + output.lines().findFirst().map(line -> ": " + line).orElse(""));
        } catch (final IOException e) {
            return Optional.of(name + ": " + e.getMessage());
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(name + ": interrupted");
        }
    }
}
