package org.gatun.tools;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Starts an AOT training run in a separate class loader. An AOT cache is valid only for the class path that it was
 * trained with, so the training classes cannot be on that path unless they are shipped.
 *
 * <p>Arguments: a directory of classes, the name of the main class, and its arguments.
 */
final class TrainingLauncher {
    private TrainingLauncher() {}

    public static void main(final String[] args) throws IOException, ReflectiveOperationException {
        final URL[] classes = {Path.of(args[0]).toUri().toURL()};
        // Never closed, because the training may continue on other threads after main returns.
        new URLClassLoader(classes)
                .loadClass(args[1])
                .getMethod("main", String[].class)
                .invoke(null, (Object) Arrays.copyOfRange(args, 2, args.length));
    }
}
