package org.gatun.engine.config.parser;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads small UTF-8 text files, replacing malformed input. Stateless and thread-safe. */
public final class TextFiles {
    private TextFiles() {}

    /** Returns the content of an optional file, such as one in {@code /proc}, or "" if it cannot be read. */
    public static String readOrEmpty(final Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (final IOException e) {
            return "";
        }
    }

    /**
     * Returns the lines of a resource, and closes its stream.
     *
     * @throws UncheckedIOException if the resource cannot be read
     */
    public static List<String> lines(final InputStream resource) {
        try (resource) {
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
