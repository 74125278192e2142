package org.gatun.engine.runtime.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.log.Loggers;
import org.gatun.natives.jit.Precompiled;
import org.slf4j.Logger;

/**
 * Makes C2 compile the message path from the profiles in the AOT cache, which needs no traffic. The JVM does that once
 * the classes on which those compilations depend are initialized; see {@link Precompiled}. The build lists them in a file,
 * because an engine does not use them all: it may have no client yet, or another transport than the training run.
 */
final class Precompiler {
    private static final Logger LOG = Loggers.get("MAIN");
    /** The system property with the path of the list, which has one binary class name on each line. */
    private static final String CLASS_LIST = "gatun.precompile";
    /** The wait for the formation of the ring, and again for C1, which compiles the methods of the listed classes. */
    private static final Duration DELAY = Duration.ofSeconds(5);

    private Precompiler() {}

    /** Starts a short-lived thread for the work, unless the JVM has no AOT cache. */
    static void start() {
        final String list = System.getProperty(CLASS_LIST);
        // The JVM's description ends with "sharing" if it has mapped a cache.
        if (list == null || !System.getProperty("java.vm.info").contains("sharing")) {
            LOG.info(
                    "The engine is slower because its AOT cache is missing, or does not match its jars or JVM options");
        } else {
            Thread.ofPlatform().name("precompiler").daemon().start(() -> run(Path.of(list)));
        }
    }

    private static void run(final Path list) {
        try {
            // Read first, because the disk may hang later.
            final Iterable<String> names = Files.readAllLines(list);
            Thread.sleep(DELAY);
            names.forEach(Precompiler::initialize);
            // The JVM passes a method to C2 only if C1 has already compiled it.
            Thread.sleep(DELAY);
            initialize(Precompiled.class.getName());
        } catch (final IOException e) {
            LOG.info("Cannot precompile the message path: {}: {}", list, FileErrorFormatter.reason(e));
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void initialize(final String name) {
        try {
            Class.forName(name);
        } catch (final ClassNotFoundException | LinkageError e) {
            // For example, this host lacks OpenSSL. The methods that depend on the class keep their code from C1.
            LOG.debug("Cannot initialize {} for compilation: {}", name, e.toString());
        }
        // On a shared CPU, SCHED_RR would let the whole list delay the ring.
        Thread.yield();
    }
}
