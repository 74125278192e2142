package org.gatun.tools.build;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.gatun.natives.jit.Precompiled;

/**
 * Rewrites the jars given as arguments for the image. The result is reproducible, and a jar that needs no change is not
 * modified.
 *
 * <p>Signatures, per-entry digests and native libraries are removed. The JVM excludes the classes of a signed jar from the
 * AOT cache, and verifies the signature at each start. Gatun never loads aircompressor's native libraries, which come
 * without their licences, and RocksDB's is a file of the image.
 *
 * <p>No package stays sealed. The JVM would refuse to start from a cache with its classes once the image has been moved.
 *
 * <p>The classes that the engine runs get the empty interface {@link Precompiled}.
 */
public final class ImageJars {
    private static final Pattern REMOVED =
            Pattern.compile("META-INF/[^/]+\\.(SF|RSA|DSA|EC)|aircompressor/.*|librocksdbjni-.*");
    private static final Pattern MARKED = Pattern.compile("org/gatun/(engine|ipc|natives)/.*\\.class");

    private ImageJars() {}

    public static void main(final String[] args) throws IOException {
        for (final String name : args) {
            rewrite(Path.of(name));
        }
    }

    private static boolean isRemoved(final ZipEntry entry) {
        return REMOVED.matcher(entry.getName()).matches();
    }

    private static boolean isMarked(final ZipEntry entry) {
        return MARKED.matcher(entry.getName()).matches();
    }

    private static void rewrite(final Path path) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarFile jar = new JarFile(path.toFile());
                ZipOutputStream out = new ZipOutputStream(bytes)) {
            final boolean isSealed = jar.getManifest() != null
                    && jar.getManifest().getMainAttributes().containsKey(Attributes.Name.SEALED);
            if (!isSealed && jar.stream().noneMatch(entry -> isRemoved(entry) || isMarked(entry))) {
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
                manifest.getMainAttributes().remove(Attributes.Name.SEALED);
                manifest.write(out);
            } else if (isMarked(entry)) {
                out.write(mark(in.readAllBytes()));
            } else {
                in.transferTo(out);
            }
        }
    }

    private static byte[] mark(final byte[] bytes) {
        final ClassModel model = ClassFile.of().parse(bytes);
        final Set<ClassDesc> interfaces = new LinkedHashSet<>();
        model.interfaces().forEach(entry -> interfaces.add(entry.asSymbol()));
        interfaces.add(ClassDesc.of(Precompiled.class.getName()));
        final ClassTransform addMarker =
                ClassTransform.endHandler(builder -> builder.withInterfaceSymbols(List.copyOf(interfaces)));
        return model.flags().has(AccessFlag.INTERFACE) ? bytes : ClassFile.of().transformClass(model, addMarker);
    }
}
