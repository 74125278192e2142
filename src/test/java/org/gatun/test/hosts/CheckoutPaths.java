package org.gatun.test.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Paths in the source checkout. The root is taken from {@code -Dgatun.root}, which the build sets, or found by
 * searching the parent directories.
 */
public final class CheckoutPaths {
    private CheckoutPaths() {}

    public static Path root() {
        final String given = System.getProperty("gatun.root");
        Path directory = Path.of(given == null ? "" : given).toAbsolutePath().normalize();
        while (directory != null && !Files.isRegularFile(directory.resolve("bin/gatun"))) {
            directory = directory.getParent();
        }
        if (directory == null) {
            throw new IllegalStateException(
                    "no checkout of Gatun around " + Path.of("").toAbsolutePath() + ": set -Dgatun.root");
        }
        return directory;
    }

    /** Returns the directory of the built runtime image. */
    public static Path image() {
        return root().resolve("target/image");
    }

    /** Returns the path of the built daemon. */
    public static Path gatund() {
        return image().resolve("sbin/gatund");
    }

    /** Returns the path of the built {@code gatun} command. */
    public static Path gatun() {
        return image().resolve("bin/gatun");
    }

    /** Returns the source directory of the C programs that tests compile. */
    public static Path cSources() {
        return root().resolve("src/test/c");
    }

    /** Returns a work directory for test output under the module's build directory, creating it if necessary. */
    public static Path work(final String name) {
        try {
            return Files.createDirectories(
                    root().resolve("src/test/target/work").resolve(name));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
