package org.gatun.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Runs a test method in a new JVM with the daemon's compiler and object layout. The method must have no parameters. Its
 * {@link TempDir} fields are set, but no lifecycle methods run in that JVM.
 */
public final class DaemonJvmExtension implements InvocationInterceptor {
    /** The options of {@code gatund} on a small host that decide what a method allocates. */
    static final List<String> OPTIONS =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseCompactObjectHeaders", "-XX:+UseSerialGC");

    @Override
    public void interceptTestMethod(
            final Invocation<Void> invocation,
            final ReflectiveInvocationContext<Method> method,
            final ExtensionContext context)
            throws Exception {
        invocation.skip();
        final Path directory = Files.createTempDirectory("gatun-test");
        final Path output = directory.resolve("output");
        final List<String> command = new ArrayList<>(OPTIONS);
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                DaemonJvmExtension.class.getName(),
                method.getTargetClass().getName(),
                method.getExecutable().getName(),
                directory.toString()));
        final Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertEquals(0, process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
            new ProcessBuilder("rm", "-r", directory.toString()).start().waitFor();
        }
    }

    /** Runs a test method, given its class, its name and a directory. Exits with status 1 if it throws. */
    public static void main(final String[] arguments) {
        try {
            final Class<?> type = Class.forName(arguments[0]);
            final Object test = ReflectionSupport.newInstance(type);
            for (final Field field : AnnotationSupport.findAnnotatedFields(type, TempDir.class)) {
                field.setAccessible(true);
                field.set(test, Path.of(arguments[2]));
            }
            ReflectionSupport.invokeMethod(type.getDeclaredMethod(arguments[1]), test);
            Runtime.getRuntime().halt(0);
        } catch (final Throwable failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }
}
