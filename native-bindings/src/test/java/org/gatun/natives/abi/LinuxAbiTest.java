package org.gatun.natives.abi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.gatun.natives.abi.generated.Linux_aarch64;
import org.gatun.natives.abi.generated.Linux_x86_64;
import org.junit.jupiter.api.Test;

/** Checks that {@link LinuxAbi} has exactly the constants of {@code linux.args}, with jextract's values. */
class LinuxAbiTest {
    @Test
    void shouldMatchJextractOnX86() throws Exception {
        assertEquals(extracted(Linux_x86_64.class), merged("amd64"));
    }

    @Test
    void shouldMatchJextractOnAarch64() throws Exception {
        assertEquals(extracted(Linux_aarch64.class), merged("aarch64"));
    }

    private static Set<String> extracted(final Class<?> bindings) throws Exception {
        final Set<String> constants = new TreeSet<>();
        for (final String argument : Files.readAllLines(Path.of("src/jextract/linux.args"))) {
            final Method constant = bindings.getMethod(argument.replace("--include-constant ", ""));
            constants.add(constant.getName().toUpperCase(Locale.ROOT) + "=" + constant.invoke(null));
        }
        return constants;
    }

    private static Set<String> merged(final String architecture) throws Exception {
        final Process jvm = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Dos.arch=" + architecture,
                        "-cp",
                        "target/classes:target/test-classes",
                        Printer.class.getName())
                .redirectErrorStream(true)
                .start();
        final List<String> lines = jvm.inputReader().lines().toList();
        assertEquals(0, jvm.waitFor(), lines::toString);
        return new TreeSet<>(lines);
    }

    /** Prints every constant as {@code NAME=VALUE}. */
    static final class Printer {
        public static void main(final String[] arguments) throws IllegalAccessException {
            for (final Field field : LinuxAbi.class.getFields()) {
                System.out.println(field.getName() + "=" + field.get(null));
            }
        }
    }
}
