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
 * Removes the signatures, per-entry digests and native libraries from the jars given as arguments. The JVM excludes the
 * classes of a signed jar from the AOT cache, and verifies the signature at each start. Gatun never loads aircompressor's
 * native libraries, which come without their licences, and RocksDB's is a file of the image. The other entries keep their contents, order and times, so the
 * result is reproducible. A jar with nothing to remove is not modified.
 */
public final class StrippedJars {
    private static final Pattern REMOVED =
            Pattern.compile("META-INF/[^/]+\\.(SF|RSA|DSA|EC)|aircompressor/.*|librocksdbjni-.*");

    private StrippedJars() {}

    public static void main(final String[] args) throws IOException {
        for (final String name : args) {
            strip(Path.of(name));
        }
    }

    private static boolean isRemoved(final ZipEntry entry) {
        return REMOVED.matcher(entry.getName()).matches();
    }

    private static void strip(final Path path) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarFile jar = new JarFile(path.toFile());
                ZipOutputStream out = new ZipOutputStream(bytes)) {
            if (jar.stream().noneMatch(StrippedJars::isRemoved)) {
                return;
            }
            for (final ZipEntry entry : Collections.list(jar.entries())) {
                if (!isRemoved(entry)) {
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
