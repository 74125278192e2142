package org.gatun.natives.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.GroupLayout;
import java.lang.foreign.MemoryLayout;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.gatun.natives.abi.generated.Linux_aarch64;
import org.gatun.natives.abi.generated.Linux_x86_64;
import org.gatun.natives.knet.generated.LibKnet;
import org.gatun.natives.nozzle.generated.LibNozzle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks every constant, struct size and offset that jextract generated against the C headers installed on this
 * machine.
 */
class GeneratedBindingsTest {
    private static final Path SOURCES = Path.of("src/main/java");

    @TempDir
    Path directory;

    @Test
    @Tag("interop")
    void shouldMatchHeadersOfThisArchitecture() throws Exception {
        compareAll("gcc", System.getProperty("os.arch").equals("aarch64") ? Linux_aarch64.class : Linux_x86_64.class);
    }

    /** The bindings of libknet and libnozzle are generated once, so they must be valid for both architectures. */
    @Test
    @Tag("full")
    void shouldMatchHeadersOfAarch64() throws Exception {
        compareAll("aarch64-linux-gnu-gcc", Linux_aarch64.class);
    }

    private void compareAll(final String compiler, final Class<?> linux) throws Exception {
        assertTrue(compare(compiler, "linux.h", linux, List.of()) > 300);
        assertTrue(compare(compiler, "libknet.h", LibKnet.class, structs(LibKnet.class)) > 200);
        assertTrue(compare(compiler, "nozzle.h", LibNozzle.class, structs(LibNozzle.class)) > 3);
    }

    /** Compiles a static assertion for each generated value, and returns their number. */
    private int compare(final String compiler, final String header, final Class<?> bindings, final List<String> structs)
            throws Exception {
        final Map<String, Object> values = new TreeMap<>();
        for (final Method method : bindings.getDeclaredMethods()) {
            if (method.getParameterCount() == 0 && method.getReturnType().isPrimitive()) {
                values.put("(" + method.getReturnType() + ") " + method.getName(), method.invoke(null));
            }
        }
        for (final String struct : structs) {
            final Class<?> type = Class.forName(bindings.getPackageName() + "." + struct);
            final GroupLayout layout = (GroupLayout) type.getMethod("layout").invoke(null);
            values.put("sizeof(struct " + struct + ")", layout.byteSize());
            for (final MemoryLayout member : layout.memberLayouts()) {
                if (member.name().isPresent()) {
                    final String field = member.name().get();
                    values.put(
                            "offsetof(struct " + struct + ", " + field + ")",
                            layout.byteOffset(MemoryLayout.PathElement.groupElement(field)));
                    values.put("sizeof(((struct " + struct + " *) 0)->" + field + ")", member.byteSize());
                }
            }
        }
        final StringBuilder probe = new StringBuilder("#include <" + header + ">\n#include <stddef.h>\n");
        values.forEach(
                (expression, value) -> probe.append("_Static_assert((%s) == %sL);%n".formatted(expression, value)));
        final Path source = Files.writeString(directory.resolve("probe.c"), probe);
        final Process gcc = new ProcessBuilder(compiler, "-fsyntax-only", "-Isrc/jextract", source.toString())
                .redirectErrorStream(true)
                .start();
        final String output = gcc.inputReader().readAllAsString();
        assertEquals(0, gcc.waitFor(), output);
        return values.size();
    }

    private static List<String> structs(final Class<?> bindings) throws IOException {
        final List<String> structs = new ArrayList<>();
        try (Stream<Path> files =
                Files.list(SOURCES.resolve(bindings.getPackageName().replace('.', '/')))) {
            for (final Path file : files.sorted().toList()) {
                final String name = file.getFileName().toString().replace(".java", "");
                if (!name.contains("$") && !name.equals(bindings.getSimpleName())) {
                    structs.add(name);
                }
            }
        }
        return structs;
    }
}
