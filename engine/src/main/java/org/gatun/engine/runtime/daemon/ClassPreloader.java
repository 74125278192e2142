package org.gatun.engine.runtime.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/**
 * Loads every class of the jars that the engine can reach, before the ring starts. The JVM would otherwise read a jar on the
 * ring thread at the first event of each kind, when the disk may hang. The build computes the lists from the constant pools.
 * The JDK's classes need none, because its module image is mapped and locked.
 */
final class ClassPreloader {
    private static final Logger LOG = Loggers.get("MAIN");

    /** The system property with the directory of the lists, which have one binary class name on each line. */
    private static final String DIRECTORY = "gatun.preload";

    private ClassPreloader() {}

    /** Loads the classes, without initializing them. Blocks on disk I/O. */
    static void load(final GatunSettings.Crypto crypto) {
        final String directory = System.getProperty(DIRECTORY);
        if (directory == null) {
            return;
        }
        // A search that fails opens all jars, so later ones need no I/O.
        ClassLoader.getSystemResource(DIRECTORY);
        // A reload can turn on zlib, whose first use loads a native library.
        new Deflater().close();
        load(Path.of(directory, "gatund.preload"));
        if (crypto == GatunSettings.Crypto.BOUNCYCASTLE) {
            load(Path.of(directory, "bouncycastle.preload"));
        }
    }

    private static void load(final Path list) {
        try {
            Files.readAllLines(list).forEach(ClassPreloader::load);
        } catch (final IOException e) {
            LOG.warn(
                    "Cannot preload the engine's classes, so a hung disk can stop the ring: {}: {}",
                    list,
                    FileErrorFormatter.reason(e));
        }
    }

    private static void load(final String name) {
        try {
            Class.forName(name, /* initialize= */ false, ClassPreloader.class.getClassLoader());
        } catch (final ClassNotFoundException | LinkageError e) {
            // It extends a class of an optional library, which the image lacks.
            LOG.debug("Cannot preload {}: {}", name, e.toString());
        }
    }
}
