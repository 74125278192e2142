package org.gatun.tools.build;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Removes the signatures and per-entry digests from the jars given as arguments. The JVM excludes the classes of a
 * signed jar from the AOT cache, and verifies the signature at each start. The other entries keep their contents, order
 * and times, so the result is reproducible. Unsigned jars are not modified.
 */
public final class UnsignedJars {
    private static final Pattern SIGNATURE = Pattern.compile("META-INF/[^/]+\\.(SF|RSA|DSA|EC)");

    private UnsignedJars() {}

    public static void main(final String[] args) throws IOException {
        for (final String name : args) {
            unsign(Path.of(name));
        }
    }

    private static boolean isSignature(final ZipEntry entry) {
        return SIGNATURE.matcher(entry.getName()).matches();
    }

    private static void unsign(final Path path) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarFile jar = new JarFile(path.toFile());
                ZipOutputStream out = new ZipOutputStream(bytes)) {
            if (jar.stream().noneMatch(UnsignedJars::isSignature)) {
                return;
            }
            for (final ZipEntry entry : Collections.list(jar.entries())) {
                if (!isSignature(entry)) {
                    copy(jar, entry, out);
                }
            }
        }
        // The copy of a jar from a read-only repository is read-only too.
        Files.delete(path);
        Files.write(path, bytes.toByteArray());
    }

    /** Throws {@link SecurityException} if the entry does not match its signed digest. */
    private static void copy(final JarFile jar, final ZipEntry entry, final ZipOutputStream out) throws IOException {
        final ZipEntry copy = new ZipEntry(entry.getName());
        copy.setTimeLocal(entry.getTimeLocal());
        out.putNextEntry(copy);
        try (InputStream in = jar.getInputStream(entry)) {
            if (entry.getName().equals(JarFile.MANIFEST_NAME)) {
                final Manifest manifest = new Manifest(in);
                manifest.getEntries().clear();
                manifest.write(out);
            } else {
                in.transferTo(out);
            }
        }
    }
}
