package org.gatun.test.faults;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.gatun.test.hosts.CheckoutPaths;

/**
 * Builds a copy of the runtime image with an extra jar that contains the {@code FaultInjector}. The jar is last on the
 * class path, so that the AOT cache stays valid.
 */
final class FaultInjectionImage {
    private static final String PACKAGE = "org/gatun/natives/link/";
    private static final String JAR = "faults.jar";
    private static final String MAIN_CLASS = "org.gatun.engine.runtime.daemon.Gatund";

    private FaultInjectionImage() {}

    /** Creates the image and returns the path of its {@code gatund}. */
    static Path gatund() {
        final Path image = CheckoutPaths.gatund().getParent().getParent();
        final Path faulty =
                CheckoutPaths.work("faults/image-" + ProcessHandle.current().pid());
        try {
            final Path libraries = Files.createDirectories(faulty.resolve("lib"));
            try (DirectoryStream<Path> files = Files.newDirectoryStream(image.resolve("lib"))) {
                for (final Path file : files) {
                    final Path link = libraries.resolve(file.getFileName());
                    Files.deleteIfExists(link);
                    Files.createSymbolicLink(link, file);
                }
            }
            jar(libraries.resolve(JAR));
            final Path classPath = libraries.resolve("classpath");
            final String jars = Files.readString(classPath);
            Files.delete(classPath);
            Files.writeString(classPath, jars + JAR + "\n");
            final Path gatund = Files.createDirectories(faulty.resolve("sbin")).resolve("gatund");
            Files.copy(
                    CheckoutPaths.gatund(),
                    gatund,
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
            return Files.writeString(
                    gatund, Files.readString(gatund).replace(MAIN_CLASS, "-Dgatun.injectFaults=true " + MAIN_CLASS));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void jar(final Path file) throws IOException {
        final Path classes =
                CheckoutPaths.root().resolve("src/test/target/test-classes").resolve(PACKAGE);
        try (OutputStream out = Files.newOutputStream(file);
                JarOutputStream jar = new JarOutputStream(out);
                DirectoryStream<Path> files = Files.newDirectoryStream(classes, "*.class")) {
            for (final Path type : files) {
                jar.putNextEntry(new JarEntry(PACKAGE + type.getFileName()));
                Files.copy(type, jar);
                jar.closeEntry();
            }
        }
    }
}
