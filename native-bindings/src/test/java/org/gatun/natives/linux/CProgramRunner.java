package org.gatun.natives.linux;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Compiles and runs small C programs for tests, to read values from the system headers or to act as a second process.
 */
public final class CProgramRunner {
    private CProgramRunner() {}

    static Path compile(final Path dir, final String resource) throws IOException, InterruptedException {
        final Path source = dir.resolve(resource);
        try (InputStream in = CProgramRunner.class.getResourceAsStream(resource)) {
            Files.copy(in, source);
        }
        return compile(source);
    }

    /** Compiles and runs the given C source. Returns its {@code name number} output lines as a map. */
    public static Map<String, Long> run(final Path dir, final String text) throws IOException, InterruptedException {
        return run(compile(Files.writeString(dir.resolve("probe.c"), text)));
    }

    /** Runs a program and returns its {@code name number} output lines as a map. */
    static Map<String, Long> run(final Path binary) throws IOException, InterruptedException {
        final Process probe = new ProcessBuilder(binary.toString()).start();
        final Map<String, Long> numbers = new HashMap<>();
        for (final String line :
                new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
            final int space = line.indexOf(' ');
            numbers.put(line.substring(0, space), Long.parseLong(line.substring(space + 1)));
        }
        if (probe.waitFor() != 0) {
            throw new IOException("the C probe failed: status=" + probe.exitValue());
        }
        return numbers;
    }

    private static Path compile(final Path source) throws IOException, InterruptedException {
        final Path binary = Path.of(source.toString().replace(".c", ""));
        final Process gcc;
        try {
            gcc = new ProcessBuilder(
                            "gcc", "-D_GNU_SOURCE", "-Wall", "-Werror", "-o", binary.toString(), source.toString())
                    .redirectErrorStream(true)
                    .start();
        } catch (final IOException e) {
            throw new IOException(
                    "this test compiles a C probe and needs gcc with the C library's headers: apt install gcc"
                            + " libc6-dev",
                    e);
        }
        final String output = new String(gcc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (gcc.waitFor() != 0) {
            throw new IOException("the C probe does not compile: " + output);
        }
        return binary;
    }
}
