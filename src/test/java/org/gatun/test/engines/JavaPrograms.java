package org.gatun.test.engines;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds command lines that run the project's Java programs in separate processes. */
public final class JavaPrograms {
    private JavaPrograms() {}

    /**
     * Returns a command that runs a small program with this JVM's class path, tuned for fast startup and few threads.
     */
    public static List<String> command(final Class<?> main, final String... arguments) {
        return command(System.getProperty("java.class.path"), main, arguments);
    }

    /** Like {@link #command(Class, String...)}, with another class path. */
    public static List<String> command(final String classPath, final Class<?> main, final String... arguments) {
        final List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                classPath,
                main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }
}
