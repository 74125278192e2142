package org.gatun.tools.build;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Prints the classes of some jars that the JVM may load for a set of root classes, one binary name on each line. Those are all
 * that a constant pool names, directly or in a descriptor, and so on. The engine loads them before its ring starts.
 *
 * <p>The arguments are a regular expression for the roots, one for classes that are left out with all that only they need,
 * and the jars. The expressions match internal names, such as {@code org/gatun/Gatun}.
 */
public final class ClassClosure {
    private static final String SUFFIX = ".class";
    /** A class in a descriptor or signature. */
    private static final Pattern TYPE = Pattern.compile("L([a-z][\\w/$]*)[;<]");

    private ClassClosure() {}

    public static void main(final String[] args) throws IOException {
        final Map<String, byte[]> classes = new HashMap<>();
        for (int i = 2; i < args.length; i++) {
            read(args[i], classes);
        }
        classes.keySet().removeIf(Pattern.compile(args[1]).asMatchPredicate());
        final Queue<String> pending = new ArrayDeque<>(classes.keySet());
        pending.removeIf(Pattern.compile(args[0]).asMatchPredicate().negate());
        final SortedSet<String> closure = new TreeSet<>();
        for (String name = pending.poll(); name != null; name = pending.poll()) {
            if (classes.containsKey(name) && closure.add(name)) {
                addReferences(classes.get(name), pending);
            }
        }
        closure.forEach(name -> System.out.println(name.replace('/', '.')));
    }

    /** Adds the classes of a jar, in the versions that this JDK would load. */
    private static void read(final String path, final Map<String, byte[]> classes) throws IOException {
        try (JarFile jar = new JarFile(new File(path), /* verify= */ false, JarFile.OPEN_READ, Runtime.version())) {
            for (final JarEntry entry : jar.versionedStream().toList()) {
                final String name = entry.getName();
                if (name.endsWith(SUFFIX) && !name.endsWith("-info" + SUFFIX)) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        classes.putIfAbsent(name.substring(0, name.length() - SUFFIX.length()), in.readAllBytes());
                    }
                }
            }
        }
    }

    private static void addReferences(final byte[] bytes, final Queue<String> names) {
        for (final PoolEntry entry : ClassFile.of().parse(bytes).constantPool()) {
            if (entry instanceof final Utf8Entry text) {
                // A string may name a class for reflection.
                names.add(text.stringValue().replace('.', '/'));
                TYPE.matcher(text.stringValue()).results().forEach(type -> names.add(type.group(1)));
            }
        }
    }
}
